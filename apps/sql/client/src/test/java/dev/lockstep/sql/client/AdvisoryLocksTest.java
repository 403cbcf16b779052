package dev.lockstep.sql.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lock.Action;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the group does not do as it is asked. */
class AdvisoryLocksTest {
  private static final AdvisoryCall LOCK = new AdvisoryCall("pg_advisory_lock", 1);

  private final List<Action> asked = new ArrayList<>();
  private String failureOrNull;
  private int lost;

  private final AdvisoryLocks locks =
      new AdvisoryLocks(
          (lock, deadline) -> {
            asked.add(((SqlCommand.Lock) lock).action());
            if (failureOrNull != null) {
              throw SqlErrors.exception(failureOrNull, "as the test wants it");
            }
          },
          7,
          () -> lost++);

  @Test
  void aLockThatAnotherHasGotEndsTheSessionButSilenceDoesNot() throws SQLException {
    take(locks);
    failureOrNull = "08007";
    locks.keep(System.nanoTime());
    assertThat(lost).isZero();
    failureOrNull = SqlCommand.Lock.NOT_HELD;
    locks.keep(System.nanoTime());
    locks.keep(System.nanoTime());
    assertThat(lost).isOne();
    assertThat(asked).containsExactly(Action.TAKE, Action.KEEP, Action.KEEP);
  }

  /** The thread that keeps the locks of all sessions would not do it again, and say nothing. */
  @Test
  void whatGoesWrongInKeepingDoesNotEndIt() throws SQLException {
    AdvisoryLocks unlucky =
        new AdvisoryLocks(
            (lock, deadline) -> {
              asked.add(((SqlCommand.Lock) lock).action());
              if (((SqlCommand.Lock) lock).action() == Action.KEEP) {
                throw new IllegalStateException("as the test wants it");
              }
            },
            7,
            () -> lost++);
    take(unlucky);
    unlucky.keep(System.nanoTime());
    unlucky.keep(System.nanoTime());
    assertThat(asked).containsExactly(Action.TAKE, Action.KEEP, Action.KEEP);
  }

  @Test
  void whatMayHaveBeenTakenIsGivenBack() {
    failureOrNull = "08007";
    assertThatThrownBy(() -> take(locks)).isInstanceOf(SQLException.class);
    locks.keep(System.nanoTime());
    assertThat(asked).containsExactly(Action.TAKE, Action.GIVE_UP);
  }

  private static void take(AdvisoryLocks in) throws SQLException {
    AdvisoryLocks.Statement statement = in.statement(0, System.nanoTime());
    statement.answerOrNull("question", LOCK);
    statement.apply(List.of("question"));
    statement.end();
  }
}
