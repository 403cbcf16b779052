package dev.lockstep.sql.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lock.Action;
import dev.lockstep.sql.message.SqlStatement;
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
    locks.execute(LOCK, key -> {}, System.nanoTime());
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
    unlucky.execute(LOCK, key -> {}, System.nanoTime());
    unlucky.keep(System.nanoTime());
    unlucky.keep(System.nanoTime());
    assertThat(asked).containsExactly(Action.TAKE, Action.KEEP, Action.KEEP);
  }

  @Test
  void whatMayHaveBeenTakenIsGivenBack() {
    failureOrNull = "08007";
    assertThatThrownBy(() -> locks.execute(LOCK, key -> {}, System.nanoTime()))
        .isInstanceOf(SQLException.class);
    locks.keep(System.nanoTime());
    assertThat(asked).containsExactly(Action.TAKE, Action.GIVE_UP);
  }

  @Test
  void onlyACallByItselfWithAnIntegerIsOne() {
    assertThat(AdvisoryCall.ofOrNull(SqlStatement.of(" select PG_ADVISORY_LOCK( ? );", 1)))
        .isEqualTo(LOCK);
    assertThat(
            List.of(
                SqlStatement.of("SELECT pg_advisory_lock(1), 2"),
                SqlStatement.of("SELECT pg_advisory_lock(1, 2)"),
                SqlStatement.of("SELECT pg_advisory_lock(9999999999999999999)"),
                SqlStatement.of("SELECT pg_advisory_lock(?)"),
                SqlStatement.of("SELECT pg_advisory_lock(?)", "one"),
                SqlStatement.of("SELECT pg_advisory_lock_shared(1)")))
        .allMatch(each -> AdvisoryCall.ofOrNull(each) == null);
  }
}
