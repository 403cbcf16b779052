package dev.lockstep.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import org.junit.jupiter.api.Test;

class FreeSpaceTest {
  private static final byte DELETE = 1;

  private long free;
  private final FreeSpace space = new FreeSpace(0, () -> free, command -> command[0] == DELETE);

  private boolean refuses(Request.Kind kind, byte... command) {
    space.look();
    return space.refuses(
        new Request(kind, new ClientId(1, 1), 1, 1, new Bytes(command), Bytes.EMPTY));
  }

  @Test
  void deletionsAndSessionsMayUseTheReserveDownToItsFloor() {
    free = FreeSpace.LOW_BYTES - 1;
    assertThat(refuses(Request.Kind.ORDERED, (byte) 2)).isTrue();
    assertThat(refuses(Request.Kind.ORDERED)).as("the service throws").isTrue();
    assertThat(refuses(Request.Kind.ORDERED, DELETE)).isFalse();
    assertThat(refuses(Request.Kind.OPEN)).isFalse();
    free = FreeSpace.FLOOR_BYTES - 1;
    assertThat(refuses(Request.Kind.ORDERED, DELETE)).isTrue();
    assertThat(refuses(Request.Kind.UNORDERED)).isFalse();
  }
}
