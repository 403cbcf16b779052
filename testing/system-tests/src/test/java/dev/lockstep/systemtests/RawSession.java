package dev.lockstep.systemtests;

import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;

/** A session of a client that keeps to no rule, on a map of lists. */
final class RawSession {
  /** Requests that an attacker sends at a time. */
  static final int AT_A_TIME = 64;

  /** Half of a request timeout. */
  private static final long LATE_MILLIS = 200;

  private static final byte[] COMMAND = RecordedCommand.of(map -> map.putEntry("flood", "x"));

  private final ClientCredentials client;
  private final RawClient connections;
  private final long session;
  private long sequence;

  /** Opens it. */
  RawSession(ClientCredentials client, RawClient connections) throws IOException {
    this.client = client;
    this.connections = connections;
    connections.send(1, () -> new Message.ClientRequest(RawPeer.open(client, 1), 0));
    session = connections.peers().get(0).readOpened();
  }

  /**
   * Requests without end.
   *
   * @param commands in each of them
   * @param answered up to which sequence the client says that it has answers, when it sends one
   */
  Attack.Round flood(int commands, LongUnaryOperator answered) {
    byte[][] all = new byte[commands][];
    Arrays.fill(all, COMMAND);
    Bytes operation = commands == 1 ? new Bytes(COMMAND) : Bundle.of(all);
    return () -> connections.send(AT_A_TIME, () -> next(operation, commands, answered));
  }

  /** One request after the other, each to the leader well before the others. */
  Attack.Round late(int leader) {
    return () -> {
      Message.ClientRequest request = next(new Bytes(COMMAND), 1, next -> next - 1);
      RawPeer first = connections.peers().get(leader);
      first.send(request);
      first.out.flush();
      TimeUnit.MILLISECONDS.sleep(LATE_MILLIS);
      connections.send(1, () -> request);
    };
  }

  private Message.ClientRequest next(Bytes operation, int commands, LongUnaryOperator answered) {
    sequence++;
    Request request =
        new Request(
            Request.Kind.ORDERED, client.id(), session, sequence, operation, commands, Bytes.EMPTY);
    return new Message.ClientRequest(request, 0, answered.applyAsLong(sequence), true);
  }
}
