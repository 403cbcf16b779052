package dev.lockstep.sql.server.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.server.engine.Engine.FailureKind;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicReference;
import org.h2.api.ErrorCode;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class H2EngineTest extends EngineContract {
  @Override
  Engine open() {
    return H2Engine.inMemory("engine-test");
  }

  private static FailureKind kind(int code, Throwable cause) {
    try (Engine engine = H2Engine.inMemory("kinds")) {
      return engine.kindOf(new SQLException("", "HY000", code, cause));
    }
  }

  @Test
  void aStatementThatItStumblesOverIsNoEndOfTheDatabase() {
    assertThat(kind(ErrorCode.GENERAL_ERROR_1, new StackOverflowError()))
        .isEqualTo(FailureKind.STATEMENT);
    assertThat(kind(ErrorCode.GENERAL_ERROR_1, new NullPointerException()))
        .isEqualTo(FailureKind.STATEMENT);
    assertThat(
            kind(
                ErrorCode.GENERAL_ERROR_1,
                new MVStoreException(DataUtils.ERROR_WRITING_FAILED, "no space left")))
        .isEqualTo(FailureKind.FATAL);
    assertThat(
            kind(
                ErrorCode.GENERAL_ERROR_1,
                new MVStoreException(DataUtils.ERROR_TRANSACTION_ILLEGAL_STATE, "a victim")))
        .isEqualTo(FailureKind.CONFLICT);
    assertThat(kind(ErrorCode.IO_EXCEPTION_1, new IOException())).isEqualTo(FailureKind.FATAL);
  }

  /** H2 itself looks only every 128 rows, and so many long texts can fill the heap. */
  @Test
  void aCancelledStatementMakesNoMoreLongTexts() throws SQLException {
    EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
    Thread.currentThread().interrupt(); // as cancel() does
    try {
      assertThatThrownBy(
              () -> run(transaction, "SELECT " + BoundedTexts.inPlaceOf("SPACE") + "(v) FROM t"))
          .isInstanceOfSatisfying(
              SQLException.class,
              e -> assertThat(engine.kindOf(e)).isEqualTo(FailureKind.CANCELLED));
    } finally {
      Thread.interrupted();
      transaction.rollback();
    }
  }

  /** H2's plan keeps the rows of the last round, and would answer with them. */
  @Test
  void aRecursiveQueryThatFailedFailsAgain() throws SQLException {
    String query =
        "WITH RECURSIVE r (n) AS (SELECT 3 UNION ALL SELECT n - n / n FROM r) SELECT n FROM r";
    engine.define("", "CREATE VIEW down AS " + query);
    for (int i = 0; i < 4; i++) {
      EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
      try {
        assertThatThrownBy(() -> run(transaction, "SELECT n FROM down"))
            .isInstanceOfSatisfying(
                SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("22012"));
      } finally {
        transaction.rollback();
      }
    }
  }

  @Test
  void itGoesOnAfterABillionCommits(@TempDir Path folder) throws Exception {
    try (H2Engine engine = H2Engine.inFile(folder.resolve("lockstep"))) {
      engine.clear();
      engine.define("", "CREATE TABLE n (id INT)");
      try (Connection connection = engine.administrate()) {
        Object store =
            H2Control.sessionOf(connection).getDatabase().getStore().getTransactionStore();
        Object commits =
            ((AtomicReference<?>) field(store, "committingTransactions").get(store)).get();
        field(commits, "version").setLong(commits, Integer.MAX_VALUE - 100);
      }
      for (int i = 0; i < 1000; i++) {
        EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
        run(transaction, "INSERT INTO n VALUES (1)");
        assertThatCode(transaction::commit).as("commit %d", i).doesNotThrowAnyException();
      }
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  @Test
  void aQueryThatIsCancelledOnItsTemporaryFileEndsNoDatabase(@TempDir Path folder)
      throws Exception {
    try (H2Engine engine = H2Engine.inFile(folder.resolve("lockstep"))) {
      engine.clear();
      EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
      Thread.currentThread().interrupt(); // as cancel() does
      try {
        assertThatThrownBy(() -> run(transaction, "SELECT x FROM SYSTEM_RANGE(1, 5000000)"))
            .isInstanceOfSatisfying(
                SQLException.class,
                e -> assertThat(engine.kindOf(e)).isEqualTo(FailureKind.CANCELLED));
      } finally {
        Thread.interrupted();
      }
      assertThat(run(transaction, "SELECT 1").isQuery()).isTrue();
    }
  }

  @Test
  void longValuesCanBeReadWhileTheyAreWritten(@TempDir Path folder) throws Exception {
    try (H2Engine engine = H2Engine.inFile(folder.resolve("lockstep"))) {
      engine.clear();
      engine.define("", "CREATE TABLE b (id INT PRIMARY KEY, s VARCHAR)");
      String insert = "INSERT INTO b SELECT x, SPACE(3000000) FROM SYSTEM_RANGE(1, 100)";
      assertThat(run(engine.begin("", Engine.Patience.SHORT), insert).updateCount()).isEqualTo(100);
    }
  }

  /** H2 ends a database in this way when a write fails. Its file then lacks the latest commits. */
  @Test
  void aDatabaseThatHasEndedIsNotOpenedAgain(@TempDir Path folder) throws Exception {
    try (H2Engine engine = H2Engine.inFile(folder.resolve("lockstep"))) {
      H2Control.sessionOf(engine.administrate()).getDatabase().shutdownImmediately();
      assertThatThrownBy(engine::administrate)
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(engine.kindOf(e)).isEqualTo(FailureKind.FATAL));
      assertThat(engine.kindOf(new SQLException("", "42S02", ErrorCode.TABLE_OR_VIEW_NOT_FOUND_1)))
          .isEqualTo(FailureKind.FATAL);
    }
  }
}
