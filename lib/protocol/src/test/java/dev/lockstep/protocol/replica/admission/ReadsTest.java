package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import org.junit.jupiter.api.Test;

/** A busy service must not make a replica hold whatever clients send. */
class ReadsTest {
  private static final int EACH = 2;

  private final Reads reads = new Reads(new RequestBudgets(EACH, 10_000, 1, 1));

  private static Request read(int client, int bytes) {
    return new Request(
        Request.Kind.UNORDERED,
        new ClientId(0, client),
        1,
        1,
        new Bytes(new byte[bytes]),
        Bytes.EMPTY);
  }

  @Test
  void aClientHasSoManyAndOthersHaveTheirs() {
    assertThat(reads.begin(read(1, 0))).isTrue();
    assertThat(reads.begin(read(1, 0))).isTrue();
    assertThat(reads.begin(read(1, 0))).isFalse();
    assertThat(reads.begin(read(2, 0))).isTrue();
    reads.end(read(1, 0));
    assertThat(reads.begin(read(1, 0))).isTrue();
  }

  @Test
  void bytesCountToo() {
    assertThat(reads.begin(read(1, 9_000))).isTrue();
    assertThat(reads.begin(read(1, 9_000))).isFalse();
    assertThat(reads.begin(read(1, 100))).isTrue();
  }

  @Test
  void whatIsAnsweredMakesRoomAgain() {
    for (int i = 0; i < 100; i++) {
      assertThat(reads.begin(read(i % 2, 9_000))).isTrue();
      reads.end(read(i % 2, 9_000));
    }
  }

  /** Identities are cheap where anybody may be a client. */
  @Test
  void manyClientsTogetherHaveABoundTooBeyondTheirFirstSmallRead() {
    for (int client = 0; client < Reads.CLIENTS * EACH; client++) {
      assertThat(reads.begin(read(client, 0))).isTrue();
    }
    assertThat(reads.begin(read(0, 0))).isFalse();
    assertThat(reads.begin(read(99, Reads.FIRST_BYTES))).isFalse();

    assertThat(reads.begin(read(99, 0))).isTrue();
    reads.end(read(1, 0));
    reads.end(read(2, 0));
    assertThat(reads.begin(read(0, 0))).isTrue();
  }
}
