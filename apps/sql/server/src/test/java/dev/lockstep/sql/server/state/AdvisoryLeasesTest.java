package dev.lockstep.sql.server.state;

import static dev.lockstep.sql.message.SqlCommand.Lock.LEASE_MICROS;
import static dev.lockstep.sql.message.SqlCommand.Lock.NOT_HELD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lock.Action;
import dev.lockstep.sql.message.SqlReply;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AdvisoryLeasesTest {
  private static final UUID ALICE = new UUID(0, 1);
  private static final UUID BOB = new UUID(0, 2);
  private static final String DONE = "done";

  private ReplicatedState state = new ReplicatedState(Members.numbered(4, 1));

  private String ask(UUID client, Action action, long key, long now) {
    SqlReply reply = state.locks.execute(client, new SqlCommand.Lock(action, key, 5), now);
    return reply instanceof SqlReply.Failed failed ? failed.failure().sqlState() : DONE;
  }

  @Test
  void aLockIsItsHoldersWhileItIsKeptAlsoInACheckpoint() throws Exception {
    assertThat(ask(ALICE, Action.TAKE, 1, 0)).isEqualTo(DONE);
    assertThat(ask(BOB, Action.GIVE_UP, 1, 0)).isEqualTo(NOT_HELD);
    assertThat(ask(ALICE, Action.KEEP, 1, 10)).isEqualTo(DONE);
    state = ReplicatedState.decode(CommitParts.joined(state.encode()));
    assertThat(ask(BOB, Action.TAKE, 1, LEASE_MICROS + 10)).isEqualTo(NOT_HELD);
    assertThat(ask(BOB, Action.TAKE, 1, LEASE_MICROS + 11)).isEqualTo(DONE);
  }

  @Test
  void whoComesLateLearnsWhetherAnotherHasHadIt() {
    ask(ALICE, Action.TAKE, 1, 0);
    ask(ALICE, Action.TAKE, 2, 0);
    long late = 2 * LEASE_MICROS;
    ask(BOB, Action.TAKE, 1, late);
    ask(BOB, Action.GIVE_UP, 1, late);
    assertThat(ask(ALICE, Action.KEEP, 1, late)).isEqualTo(NOT_HELD);
    assertThat(ask(ALICE, Action.KEEP, 2, late)).isEqualTo(DONE);
  }

  @Test
  void locksAreBoundedAndThoseThatEndedMakeRoom() {
    for (int key = 0; key < AdvisoryLeases.LOCKS_MAX; key++) {
      UUID client = new UUID(0, key / AdvisoryLeases.LOCKS_PER_CLIENT_MAX);
      assertThat(ask(client, Action.TAKE, key, 0)).isEqualTo(DONE);
      if ((key + 1) % AdvisoryLeases.LOCKS_PER_CLIENT_MAX == 0) {
        assertThat(ask(client, Action.TAKE, -1, 0)).isEqualTo("54000");
      }
    }
    UUID another = new UUID(1, 0);
    assertThat(ask(another, Action.TAKE, -1, 0)).isEqualTo("54000");
    assertThat(ask(another, Action.TAKE, -1, LEASE_MICROS + 1)).isEqualTo(DONE);
  }

  @Test
  void aLockOfADateThatWasCorrectedIsOver() {
    ask(ALICE, Action.TAKE, 1, 1000 * LEASE_MICROS);
    assertThat(ask(BOB, Action.TAKE, 1, 0)).isEqualTo(DONE);
  }
}
