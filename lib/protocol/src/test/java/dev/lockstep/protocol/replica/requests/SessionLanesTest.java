package dev.lockstep.protocol.replica.requests;

import static dev.lockstep.protocol.replica.requests.PoolFixture.ALICE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Where what is pending in a session is found, also when several clients name the same session. */
class SessionLanesTest {
  private final SessionLanes lanes = new SessionLanes();

  private SessionLane lane(ClientId client, long session) {
    SessionLane lane = new SessionLane(session, new ClientQueue(client), 0, 4);
    lanes.add(lane);
    return lane;
  }

  @Test
  void eachClientFindsItsOwn() {
    SessionLane one = lane(ALICE, 5);
    SessionLane other = lane(ALICE, 6);
    assertThat(lanes.getOrNull(ALICE, 5)).isSameAs(one);
    assertThat(lanes.getOrNull(ALICE, 6)).isSameAs(other);
    assertThat(lanes.getOrNull(ALICE, 7)).isNull();
    assertThat(lanes.getOrNull(new ClientId(7, 7), 5)).isNull();
    assertThat(one.queue().lanes).containsExactly(one);
  }

  @Test
  void rivalsComeAndGoInAnyOrder() {
    for (int seed = 0; seed < 20; seed++) {
      List<SessionLane> rivals = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        rivals.add(lane(new ClientId(1, i), 5));
      }
      Collections.shuffle(rivals, new Random(seed));
      while (!rivals.isEmpty()) {
        for (SessionLane rival : rivals) {
          assertThat(lanes.getOrNull(rival.queue().client(), 5)).isSameAs(rival);
        }
        assertThat(lanes.all(5)).containsExactlyInAnyOrderElementsOf(rivals);
        SessionLane gone = rivals.remove(0);
        lanes.remove(gone);
        assertThat(lanes.getOrNull(gone.queue().client(), 5)).isNull();
        assertThat(gone.queue().lanes).isEmpty();
      }
      assertThat(lanes.all(5)).isEmpty();
    }
  }
}
