package dev.lockstep.client;

import dev.lockstep.network.wire.ExceptionNotice;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Counts what replicas report about commands that threw. A notice counts only with the reply that
 * follows it, so at most one is held per replica and request in flight. On the proxy's loop.
 */
@NullMarked
final class ExceptionVotes {
  private record Votes(Digest request, Map<Integer, ExceptionNotice> byReplica) {}

  private final Map<Integer, ExceptionNotice> announced = new HashMap<>();
  private final Map<Long, Votes> open = new HashMap<>();

  // The reply that the core is looking at, and the notice that came before it.
  private Digest request = Digest.ZERO;
  private @Nullable ExceptionNotice notice;

  /** Returns false if the frame is malformed. */
  boolean onNotice(int replica, byte[] frame) {
    ExceptionNotice decoded = ExceptionNotice.decode(frame);
    if (decoded != null) {
      announced.put(replica, decoded);
    }
    return decoded != null;
  }

  /** Called before the core sees the message. */
  void onMessage(int replica, Message.ToClient message) {
    notice = announced.isEmpty() ? null : announced.remove(replica);
    if (message instanceof Message.Reply reply) {
      request = reply.requestDigest();
    }
  }

  /** Likewise for a reply that came through a contact. A notice waits for the one behind it. */
  void onCarried(Message.Reply reply) {
    notice = null;
    request = reply.requestDigest();
  }

  /** The core has counted that message as a member's reply to the request with this number. */
  void onReplied(long id, int replica) {
    Votes votes = open.isEmpty() ? null : open.get(id);
    if (votes != null && !votes.request.equals(request)) {
      open.remove(id); // a read that has been ordered since
    } else if (votes != null) {
      votes.byReplica.remove(replica);
    }
    if (notice != null && notice.request().equals(request)) {
      open.computeIfAbsent(id, any -> new Votes(request, new HashMap<>()))
          .byReplica
          .put(replica, notice);
    }
  }

  /** Whether any replica has reported an exception for the request with this number. */
  boolean hasAny(long id) {
    return !open.isEmpty() && open.containsKey(id);
  }

  /**
   * Ends the count of a request.
   *
   * @param needed replicas among which one is correct
   * @return by the index of the command, the class that so many replicas name
   */
  Map<Integer, String> finish(long id, int needed) {
    Votes votes = open.isEmpty() ? null : open.remove(id);
    if (votes == null) {
      return Map.of();
    }
    List<ExceptionNotice> notices = List.copyOf(votes.byReplica.values());
    Map<Integer, String> agreed = new HashMap<>();
    for (ExceptionNotice each : notices) {
      each.thrown()
          .forEach((index, name) -> {
            if (notices.stream().filter(other -> name.equals(other.thrown().get(index))).count()
                >= needed) {
              agreed.put(index, name);
            }
          });
    }
    return agreed;
  }
}
