package dev.lockstep.sql.server.engine;

import static dev.lockstep.sql.server.engine.PostgresEngineTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.lockstep.sql.server.Scratch;
import dev.lockstep.sql.server.engine.Engine.FailureKind;
import dev.lockstep.sql.server.engine.Engine.Patience;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No answer of the engine fills the heap. */
@Tag("integration")
@Timeout(60)
class BoundedInputTest {
  private final Engine engine = Scratch.engine();

  @BeforeEach
  void start() throws SQLException {
    engine.clear();
  }

  @AfterEach
  void end() {
    engine.close();
  }

  /** Each of these is larger than the heap, and the first would take hours to arrive. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT repeat('x', 100000) || generate_series(1, 500000000)",
        "SELECT x, x, x, x, x FROM repeat('x', 150000000) x",
        "SELECT ('{' || repeat('1,', 15000000) || '1}')::int[]",
        "DO $$ BEGIN RAISE NOTICE '%', repeat('x', 250000000); END $$"
      })
  void aResultThatWouldFillTheHeapIsRefused(String sql) throws SQLException {
    EngineTransaction reader = engine.begin("", Patience.LONG);
    LargeResults.counting(() ->
        assertThatThrownBy(() -> run(reader, sql)).extracting("SQLState").isIn("54000", "53200"));
    reader.rewind();
    assertThat(run(reader, "SELECT 1").rowsOrNull().rows().getFirst()).containsExactly(1);
    reader.rollback();
  }

  @Test
  void anOrderedCommandsResultHasOneLimitWhateverTheHeap() throws SQLException {
    EngineTransaction reader = engine.begin("", Patience.LONG);
    assertThatThrownBy(
            () -> run(reader, "SELECT repeat('x', 100000) FROM generate_series(1, 12000)"))
        .hasFieldOrPropertyWithValue("SQLState", "54000");
    reader.rollback();
  }

  @Test
  void aLongErrorIsCutAndStaysTheStatementsOwn() throws SQLException {
    EngineTransaction reader = engine.begin("", Patience.LONG);
    String sql = "DO $$ BEGIN RAISE '%', repeat('x', 3000000) USING ERRCODE = '58030'; END $$";
    SQLException failure = catchThrowableOfType(SQLException.class, () -> run(reader, sql));
    assertThat(failure.getMessage().length()).isLessThan(2_000_000);
    assertThat(engine.kindOf(failure)).isEqualTo(FailureKind.STATEMENT);
    reader.rollback();
  }
}
