package dev.lockstep.micro;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Request;
import java.util.ArrayList;
import java.util.List;

/** Requests of one client with many sessions. */
final class Requests {
  /** In a batch: what two hundred clients have under way. */
  static final int COUNT = 200;

  static final ClientId CLIENT = new ClientId(0, 1);
  static final long TIME = 1_000_000;

  private Requests() {}

  static Request request(long session, long sequence, Bytes operation) {
    return new Request(Request.Kind.ORDERED, CLIENT, session, sequence, operation, Bytes.EMPTY);
  }

  /** The next one of each session. */
  static List<Request> round(List<Long> sessions, long sequence, Bytes operation) {
    List<Request> requests = new ArrayList<>(sessions.size());
    for (long session : sessions) {
      requests.add(request(session, sequence, operation));
    }
    return requests;
  }

  static Request open(long nonce) {
    Bytes operation = new OpenSession(nonce, TIME + 30_000_000, 0).encode();
    return new Request(Request.Kind.OPEN, CLIENT, 0, 0, operation, Bytes.EMPTY);
  }

  static Batch batch(long instance, List<Request> requests) {
    return new Batch(
        new Batch.Header(0, instance, TIME + instance, Digest.ZERO, 0, Digest.ZERO),
        requests.stream().map(Request::reference).toList());
  }
}
