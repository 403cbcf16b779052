package dev.lockstep.cli.sql;

import dev.lockstep.cli.StatusCommand;
import dev.lockstep.sql.server.SqlReplica;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The {@code lockstep sql status} command: {@code status}, which also fails if databases differ.
 */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
    name = "status",
    description = {
      "Show the status of each replica, and whether its database differs from the others.",
      "It asks the same replicas as 'lockstep status'. The exit code is 0 if they are healthy and none differs, and 1 if not. From a folder without replicas, any warning of a database counts."
    })
public final class SqlStatusCommand implements Callable<Integer> {
  private static final int DIFFERS = 1;

  @Mixin private StatusCommand status;

  /** Made by picocli. */
  SqlStatusCommand() {}

  @Override
  public Integer call() throws IOException {
    int code = status.call();
    return code == 0 && status.mayHaveWarning(SqlReplica.DIFFERS) ? DIFFERS : code;
  }
}
