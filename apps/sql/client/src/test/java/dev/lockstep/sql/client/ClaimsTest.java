package dev.lockstep.sql.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClaimsTest {
  private final Claims claims = new Claims();

  @BeforeEach
  void writeReadWriteAndRenew() {
    claims.add(step("INSERT INTO invoice SELECT * FROM price"), wrote(1));
    claims.add(
        step("SELECT * FROM invoice"),
        new StepResult.Done(SqlResult.ofRows(new SqlRows(List.of(), List.of())), Ordering.NONE));
    claims.add(step("UPDATE total SET n = n + 1"), wrote(1));
    claims.leaveOutPlainReads("public");
  }

  @Test
  void rowsThatALeftOutQueryMayHaveShownMustStay() {
    assertThat(claims.replace(0, wrote(2))).isFalse();
    assertThat(claims.replace(0, wrote(1))).isTrue();
  }

  @Test
  void rowsThatNoQueryHasShownMayChange() {
    assertThat(claims.replace(2, wrote(2))).isTrue();
  }

  @Test
  void rowsMayChangeIfTheQueriesAreRepeated() {
    claims.restorePlainReads();
    assertThat(claims.replace(0, wrote(2))).isTrue();
  }

  private static SqlStep step(String sql) {
    return new SqlStep.Execute(SqlStatement.of(sql), List.of());
  }

  private static StepResult wrote(int digest) {
    return new StepResult.Wrote(
        new StepResult.Done(SqlResult.ofCount(1), Ordering.NONE),
        new byte[] {(byte) digest},
        StepResult.Wrote.Carry.NEVER,
        new byte[0]);
  }
}
