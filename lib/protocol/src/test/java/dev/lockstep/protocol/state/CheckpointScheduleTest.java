package dev.lockstep.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each replica has its turn, by instances and by bytes. */
class CheckpointScheduleTest {
  private static final View VIEW = Views.byzantine(4, 1, 3);

  private static List<Long> turns(CheckpointSchedule schedule, int replica, int bytes) {
    List<Long> turns = new ArrayList<>();
    for (long t = 1; t <= 40; t++) {
      schedule.onDelivered(t, 0, bytes);
      if (schedule.isDue(VIEW, replica)) {
        turns.add(t);
      }
    }
    return turns;
  }

  @Test
  void byInstances() {
    for (int replica = 0; replica < 4; replica++) {
      long first = (replica + 1) * 5;
      assertThat(turns(new CheckpointSchedule(20, 1 << 20), replica, 1))
          .containsExactly(first, first + 20);
    }
    assertThat(turns(new CheckpointSchedule(0, 64), 0, 100)).isEmpty();
  }

  /** Large batches must not fill the disks before the period is over. */
  @Test
  void byBytes() {
    for (int replica = 0; replica < 4; replica++) {
      long first = (replica + 1) * 4;
      assertThat(turns(new CheckpointSchedule(1000, 1600), replica, 100))
          .startsWith(first, first + 16);
    }
    // An instance with more than that is one turn.
    assertThat(turns(new CheckpointSchedule(1000, 64), 3, 200)).hasSize(40);
  }

  @Test
  void whoGoesOnFromACheckpointHasTheSameTurns() throws DecodeException {
    CheckpointSchedule first = new CheckpointSchedule(1000, 1600);
    first.onDelivered(1, 3, 900);
    CheckpointSchedule second = new CheckpointSchedule(1000, 1600);
    second.restore(first.snapshot());
    assertThat(second.snapshot()).isEqualTo(first.snapshot());
    assertThat(second.lastInstance()).isEqualTo(1);
    for (CheckpointSchedule each : List.of(first, second)) {
      each.onDelivered(2, 0, 400);
      assertThat(each.isDue(VIEW, 3)).isTrue();
      assertThat(each.isDue(VIEW, 2)).isFalse();
    }
    assertThatThrownBy(() -> second.restore(new Bytes(new byte[17])))
        .isInstanceOf(DecodeException.class);
  }
}
