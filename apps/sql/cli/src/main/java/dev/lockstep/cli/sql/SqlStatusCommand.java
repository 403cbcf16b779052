package dev.lockstep.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.StatusCommand;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.sql.server.SqlReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The {@code lockstep sql status} command: {@code status}, which also fails if databases differ.
 */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
    name = "status",
    description = {
      "Show the status of each replica, and whether its database differs from the others.",
      "Queries the admin endpoints of the replicas whose folders are here. The exit code is 0 if"
          + " all of them are healthy and none differs, and 1 if not."
    })
public final class SqlStatusCommand implements Callable<Integer> {
  private static final int DIFFERS = 1;

  @Mixin private StatusCommand status;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlStatusCommand() {}

  @Override
  public Integer call() throws IOException {
    int code = status.call();
    if (code != 0) {
      return code;
    }
    for (Path folder :
        ClusterDirectory.open(spec.positionalParameters().get(0).getValue()).replicas()) {
      JsonNode answer = AdminClient.status(ReplicaDirectory.openWithoutKeys(folder)).statusOrNull();
      for (JsonNode warning : answer == null ? List.<JsonNode>of() : answer.path("warnings")) {
        if (warning.asText().equals(SqlReplica.DIFFERS)) {
          return DIFFERS;
        }
      }
    }
    return 0;
  }
}
