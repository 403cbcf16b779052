package dev.lockstep.replica.peers;

import dev.lockstep.network.PeerLinks;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.replica.runtime.ProtocolLoop;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** The direct queries that this replica's service sends to its peers. Any thread. */
@NullMarked
public final class PeerQueries {
  private static final int TIMEOUT_SECONDS = 10;

  private record Key(int peer, long id) {}

  private final ProtocolLoop protocol;
  private final PeerLinks links;
  private final AtomicLong nextId = new AtomicLong(new SecureRandom().nextLong());
  private final Map<Key, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();

  public PeerQueries(ProtocolLoop protocol, PeerLinks links) {
    this.protocol = protocol;
    this.links = links;
  }

  public List<Integer> peers() {
    return protocol.connected();
  }

  public CompletableFuture<byte[]> ask(int peer, byte[] query) {
    Key key = new Key(peer, nextId.getAndIncrement());
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    pending.put(key, answer);
    byte[] frame = new DirectQuery(false, key.id(), new Bytes(query)).encode();
    protocol.post(core -> links.send(peer, frame));
    return answer
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .whenCompleteAsync((bytes, failure) -> pending.remove(key));
  }

  void onAnswer(int peer, Message.Reply reply) {
    CompletableFuture<byte[]> asked = pending.get(new Key(peer, reply.sequence()));
    if (asked == null) {
      return;
    }
    DirectQuery.Answer answer = DirectQuery.Answer.of(reply);
    if (answer.status() == DirectQuery.Status.ANSWERED) {
      asked.complete(answer.payload());
    } else {
      asked.completeExceptionally(new IOException("replica " + peer + " gives no answer now"));
    }
  }
}
