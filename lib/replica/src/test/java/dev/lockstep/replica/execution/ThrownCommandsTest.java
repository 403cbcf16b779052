package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ThrownCommandsTest {
  private static final Map<Integer, String> THREW = Map.of(0, "E");

  private final ThrownCommands thrown = new ThrownCommands();

  private static Request request(int client, int sequence) {
    return new Request(
        Request.Kind.UNORDERED, new ClientId(0, client), 0, sequence, Bytes.EMPTY, Bytes.EMPTY);
  }

  private void record(int client, int sequence, Map<Integer, String> threw) {
    thrown.record(new ClientId(0, client), request(client, sequence), threw);
  }

  private boolean has(int client, int sequence) {
    return thrown.noticeOf(new ClientId(0, client), request(client, sequence).digest()) != null;
  }

  @Test
  void aFloodingClientDisplacesOnlyItsOwnNotices() {
    record(1, 0, THREW);
    for (int i = 0; i <= ThrownCommands.MAX_TOTAL; i++) {
      record(2, i, THREW);
    }
    assertThat(has(1, 0)).isTrue();
    assertThat(has(2, ThrownCommands.MAX_TOTAL - ThrownCommands.MAX_PER_CLIENT)).isFalse();
    assertThat(has(2, ThrownCommands.MAX_TOTAL)).isTrue();
  }

  @Test
  void manyClientsShareOneBound() {
    for (int client = 0; client <= ThrownCommands.MAX_TOTAL; client++) {
      record(client, 0, THREW);
    }
    assertThat(has(0, 0)).isFalse();
    assertThat(has(1, 0)).isTrue();
  }

  @Test
  void theLastExecutionOfAReadCounts() {
    record(1, 0, THREW);
    record(1, 0, Map.of());
    assertThat(has(1, 0)).isFalse();
  }

  @Test
  void unverifiedStateProvesNothing() {
    thrown.setVerified(false);
    record(1, 0, THREW);
    thrown.setVerified(true);
    record(1, 1, THREW);
    assertThat(has(1, 0)).isFalse();
    assertThat(has(1, 1)).isTrue();
  }
}
