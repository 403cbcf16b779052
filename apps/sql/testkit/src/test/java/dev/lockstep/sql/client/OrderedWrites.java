package dev.lockstep.sql.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Writes as a client of release 0.5 does with auto-commit: in the order, where no lock holds it up.
 */
public final class OrderedWrites {
  private OrderedWrites() {}

  /** Executes the changes as one transaction. */
  public static void execute(SqlSession beside, String... changes) throws SQLException {
    SqlStep batch = new SqlStep.Batch(Stream.of(changes).map(SqlStatement::of).toList(), List.of());
    StepResult result =
        new SingleSteps()
            .perform(
                ((ReplicatedSqlClient) beside.client()).route(),
                "",
                batch,
                System.nanoTime() + TimeUnit.SECONDS.toNanos(30));
    assertThat(result.failureOrNull()).isNull();
  }
}
