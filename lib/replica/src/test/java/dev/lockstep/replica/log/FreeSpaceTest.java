package dev.lockstep.replica.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.FullDisk;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.View;
import org.junit.jupiter.api.Test;

class FreeSpaceTest {
  private static final byte DELETE = 1;

  private final View view =
      ClusterConfig.builder("test").local(ClusterKeys.generate(1)).build().view();
  private long free;
  private final FreeSpace space = new FreeSpace(0, () -> free, command -> command[0] == DELETE);

  private Message.Reply answer(Request.Kind kind, byte... command) {
    space.look();
    return space.refusalOrNull(
        view, new Request(kind, new ClientId(1, 1), 1, 1, new Bytes(command), Bytes.EMPTY));
  }

  @Test
  void deletionsAndSessionsMayUseTheReserveDownToItsFloor() {
    free = FreeSpace.LOW_BYTES - 1;
    assertThat(answer(Request.Kind.ORDERED, (byte) 2)).matches(FullDisk::isSaid);
    assertThat(answer(Request.Kind.ORDERED)).as("the service throws").matches(FullDisk::isSaid);
    assertThat(answer(Request.Kind.ORDERED, DELETE)).isNull();
    assertThat(answer(Request.Kind.OPEN)).isNull();
    free = FreeSpace.FLOOR_BYTES - 1;
    assertThat(answer(Request.Kind.ORDERED, DELETE)).isNotNull().doesNotMatch(FullDisk::isSaid);
    assertThat(answer(Request.Kind.UNORDERED)).isNull();
  }
}
