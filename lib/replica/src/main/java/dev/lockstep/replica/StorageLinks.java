package dev.lockstep.replica;

import dev.lockstep.network.LinkHandler;
import dev.lockstep.network.PeerLinks;
import dev.lockstep.network.wire.WireVersions;
import dev.lockstep.protocol.view.View;
import io.netty.channel.EventLoop;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the {@link StorageFrame}s out of a replica's links to its peers, and passes all else on.
 */
@NullMarked
final class StorageLinks implements LinkHandler {
  private static final int TIMEOUT_SECONDS = 10;

  /** Questions of one peer that are worked on. More count as malformed messages. */
  private static final int SLOTS = 4;

  /**
   * An answer is held back this long, and a millisecond more for each 32 KiB, which bounds a peer's
   * cost.
   */
  private static final int PAUSE_MILLIS = 5;

  private record Key(int peer, long id) {}

  private final EventLoop loop;
  private final Optional<LinkHandler> next;
  private final Supplier<View> view;
  private final Answers answers;
  private final PeerLinks links;
  private final Set<Integer> connected = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Integer> working = new HashMap<>();
  private final Map<Key, CompletableFuture<StorageFrame>> pending = new ConcurrentHashMap<>();
  private final AtomicLong nextId = new AtomicLong(new SecureRandom().nextLong());

  /** Answers questions, on another thread. */
  interface Answers {
    CompletableFuture<StorageFrame> answer(int peer, StorageFrame question);
  }

  /** Only the replicas of the view get answers. */
  StorageLinks(
      ReplicaNetwork network,
      EventLoop loop,
      Optional<LinkHandler> next,
      Supplier<View> view,
      Answers answers) {
    this.loop = loop;
    this.next = next;
    this.view = view;
    this.answers = answers;
    links = network.peers(loop, this);
  }

  PeerLinks links() {
    return links;
  }

  View view() {
    return view.get();
  }

  /** Any thread. */
  List<Integer> connected() {
    return List.copyOf(connected);
  }

  /** Any thread. A peer of an earlier release counts as one that runs and has nothing to give. */
  CompletableFuture<StorageFrame> ask(
      int peer, StorageFrame.Kind kind, long instance, byte[] payload) {
    Key key = new Key(peer, nextId.getAndIncrement());
    CompletableFuture<StorageFrame> answer = new CompletableFuture<>();
    pending.put(key, answer);
    loop.execute(
        () -> {
          if (!connected.contains(peer)) {
            answer.cancel(false);
          } else if (links.speaks(peer, WireVersions.THIRD_RULES)) {
            send(peer, new StorageFrame(kind, key.id, instance, payload));
          } else {
            answer.complete(
                new StorageFrame(StorageFrame.Kind.ANSWER, key.id, Long.MAX_VALUE, new byte[0]));
          }
        });
    return answer
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .whenComplete((frame, failure) -> pending.remove(key));
  }

  /** Fails the open questions, and those that follow. */
  void abandon() {
    connected.clear();
    pending.values().forEach(answer -> answer.cancel(false));
  }

  private void send(int peer, StorageFrame frame) {
    links.send(peer, frame.encode());
    links.flush();
  }

  @Override
  public void onMessage(int peer, byte[] message) {
    StorageFrame frame = StorageFrame.decode(message);
    if ((frame == null || !take(peer, frame)) && next.isPresent()) {
      next.get().onMessage(peer, message);
    }
  }

  private boolean take(int peer, StorageFrame frame) {
    if (frame.kind() == StorageFrame.Kind.ANSWER) {
      CompletableFuture<StorageFrame> asked = pending.get(new Key(peer, frame.id()));
      return asked != null && asked.complete(frame);
    } else if (view().anyOrNull(peer) == null || working.getOrDefault(peer, 0) == SLOTS) {
      return false;
    }
    working.merge(peer, 1, Integer::sum);
    answers
        .answer(peer, frame)
        .thenAccept(
            answer ->
                loop.schedule(
                    () -> {
                      working.merge(peer, -1, Integer::sum);
                      send(peer, answer);
                    },
                    PAUSE_MILLIS + (answer.payload().length >> 15),
                    TimeUnit.MILLISECONDS));
    return true;
  }

  @Override
  public void onReadComplete() {
    next.ifPresent(LinkHandler::onReadComplete);
  }

  @Override
  public void onConnected(int peer) {
    connected.add(peer);
    next.ifPresent(handler -> handler.onConnected(peer));
  }

  @Override
  public void onDisconnected(int peer) {
    connected.remove(peer);
    pending.forEach(
        (key, answer) -> {
          if (key.peer == peer) {
            answer.cancel(false);
          }
        });
    next.ifPresent(handler -> handler.onDisconnected(peer));
  }
}
