package dev.lockstep.apps.secret;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the service itself refuses from version 2 on, whichever release its client has. */
class SecondVersionTest {
  private final SecretService service = new SecretService(new TestHost(Map.of()));
  private final TestContexts contexts = new TestContexts();

  private byte[] order(ByteWriter command) {
    return service.executeOrdered(command.toByteArray(), contexts.ordered());
  }

  private boolean write(ByteWriter head, long version, int threshold) {
    Envelope envelope =
        new Envelope(
            threshold,
            new byte[0],
            new byte[Envelope.TAG_BYTES],
            IntStream.range(0, 4)
                .mapToObj(id -> new Envelope.Slot(id, new byte[0], new byte[0]))
                .toList());
    return Arrays.equals(
        order(envelope.writeTo(head.i64(version)).i32(0)), new byte[] {Operation.FORMAT, 0, 1});
  }

  private boolean put(long version, int threshold) {
    return write(DirectSecrets.command(Operation.PUT), version, threshold);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void writeThatBeganBeforeADeletionFails(int version) {
    contexts.upgrade(service, version);
    assertThat(put(1, 2)).isTrue();
    order(DirectSecrets.command(Operation.DELETE));
    assertThat(put(2, 2)).isEqualTo(version == 1);
  }

  @Test
  void thresholdFallsOnlyOnRequestAndEarlierClientsSeeAReshareAsAPut() throws RefusedException {
    contexts.upgrade(service, 2);
    assertThat(put(1, 1)).isFalse();
    assertThat(put(1, 3)).isTrue();
    assertThat(put(2, 2)).isFalse();
    assertThat(
            write(DirectSecrets.command(Operation.WRITE).flag(true).flag(true).flag(false), 2, 2))
        .isTrue();
    ByteReader page = new ByteReader(order(DirectSecrets.command(Operation.HISTORY).i64(1)));
    page.i32(); // the format, the status and two flags
    assertThat(Event.read(new ByteReader(page.bytes(100))).kind()).isEqualTo(Event.Kind.PUT);
  }

  @Test
  void noVersionOfADiscardedHistoryIsGivenOutAgain() {
    contexts.upgrade(service, 2);
    assertThat(put(1, 2)).isTrue();
    contexts.restored();
    assertThat(put(2, 2)).isFalse();
    long first = contexts.unordered().nextNumber(1);
    assertThat(put(first, 2)).isTrue();
    assertThat(put(first + 1, 2)).isTrue();

    contexts.restored();
    long deleted = contexts.unordered().nextNumber(first + 1);
    order(DirectSecrets.command(Operation.DELETE));
    assertThat(put(deleted, 2)).isFalse();
    assertThat(put(deleted + 1, 2)).isTrue();
  }
}
