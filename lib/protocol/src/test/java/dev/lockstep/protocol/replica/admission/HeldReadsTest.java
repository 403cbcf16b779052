package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldReadsTest {
  private static final ServiceResult LONG =
      ServiceResult.of(new Bytes(new byte[(int) HeldReads.CLIENT_BYTES]));

  private final HeldReads held = new HeldReads();

  private boolean add(int client, ServiceResult result) {
    return held.add(
        new HeldReads.Held(
            new Request(
                Request.Kind.UNORDERED, new ClientId(0, client), 0, 1, Bytes.EMPTY, Bytes.EMPTY),
            -1,
            result,
            1,
            0));
  }

  @Test
  void longResultsAreBoundedPerClientAndInTotal() {
    assertThat(
            List.of(
                add(1, LONG), add(1, LONG), add(2, LONG), add(3, LONG), add(4, LONG), add(5, LONG)))
        .containsExactly(true, false, true, true, true, false);
    assertThat(add(1, ServiceResult.EMPTY)).isTrue();

    held.takeUpTo(1, each -> {});

    assertThat(add(1, LONG)).isTrue();
  }
}
