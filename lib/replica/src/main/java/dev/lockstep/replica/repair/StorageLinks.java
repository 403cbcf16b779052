package dev.lockstep.replica.repair;

import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.storage.TaskQueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Asks and answers a replica's peers in {@link StorageFrame}s, also before its core runs. */
@NullMarked
public final class StorageLinks {
  private static final int TIMEOUT_SECONDS = 10;

  /** Questions of one peer that are worked on. More count as malformed messages. */
  private static final int SLOTS = 4;

  /**
   * An answer is held back this long, and a millisecond more for each 32 KiB, which bounds a peer's
   * cost.
   */
  private static final int PAUSE_MILLIS = 5;

  private record Key(int peer, long id) {}

  private final TaskQueue loop;
  private final Supplier<View> view;
  private final Answers answers;
  private final Links links;
  private final Set<Integer> connected = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Integer> working = new HashMap<>();
  private final Map<Key, CompletableFuture<StorageFrame>> pending = new ConcurrentHashMap<>();
  private final AtomicLong nextId;

  /** Answers questions, on another thread. */
  interface Answers {
    CompletableFuture<StorageFrame> answer(int peer, StorageFrame question);
  }

  /** Only the replicas of the view get answers. */
  StorageLinks(Links links, TaskQueue loop, long firstId, Supplier<View> view, Answers answers) {
    this.loop = loop;
    nextId = new AtomicLong(firstId);
    this.view = view;
    this.answers = answers;
    this.links = links;
  }

  View view() {
    return view.get();
  }

  /** Any thread. */
  List<Integer> connected() {
    return connected.stream().sorted().toList();
  }

  /** Any thread. */
  CompletableFuture<StorageFrame> ask(
      int peer, StorageFrame.Kind kind, long instance, byte[] payload) {
    Key key = new Key(peer, nextId.getAndIncrement());
    CompletableFuture<StorageFrame> answer = new CompletableFuture<>();
    pending.put(key, answer);
    loop.execute(() -> {
      if (!connected.contains(peer)) {
        answer.cancel(false);
      } else {
        links.sendFrame(peer, new StorageFrame(kind, key.id, instance, payload).encode());
        loop.schedule(() -> expire(key), TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
      }
    });
    return answer.whenComplete((frame, failure) -> pending.remove(key));
  }

  private void expire(Key key) {
    CompletableFuture<StorageFrame> unanswered = pending.get(key);
    if (unanswered != null) {
      unanswered.cancel(false);
    }
  }

  /** Fails the open questions, and those that follow until a peer connects. */
  public void abandon() {
    connected.clear();
    pending.values().forEach(answer -> answer.cancel(false));
  }

  /** Returns false for a message that is no frame, or one that nobody wants. */
  public boolean onMessage(int peer, byte[] message) {
    StorageFrame frame = StorageFrame.decode(message);
    return frame != null && take(peer, frame);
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
        .thenAccept(answer ->
            loop.schedule(
                () -> {
                  working.merge(peer, -1, Integer::sum);
                  links.sendFrame(peer, answer.encode());
                },
                TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS + (answer.payload().length >> 15))));
    return true;
  }

  public void onConnected(int peer) {
    connected.add(peer);
  }

  public void onDisconnected(int peer) {
    connected.remove(peer);
    pending.forEach((key, answer) -> {
      if (key.peer == peer) {
        answer.cancel(false);
      }
    });
  }
}
