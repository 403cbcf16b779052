package dev.lockstep.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.launch.GroupException;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.SwitchOutcome;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Takes a new group to the version of its code. Under version 1, that code would drop the later
 * fields of each call. {@code init} cannot do this, because it does not know the service.
 */
@NullMarked
final class FirstVersion {
  private FirstVersion() {}

  /** The founders run, and have decided nothing yet. Warns if this folder cannot switch. */
  static void adopt(
      ClusterDirectory directory, List<LocalReplica> founders, int timeout, PrintWriter out)
      throws IOException, InterruptedException {
    JsonNode status = founders.get(0).ask().statusOrNull();
    int version = status == null ? 1 : status.path("code").path("version").asInt(1);
    if (version == 1
        || directory.cluster().parameters().containsKey(ReservedParameters.SERVICE_VERSION)) {
      return;
    }
    String obstacle = "its other replicas are elsewhere";
    if (founders.size() == directory.view().size()) {
      try (GroupSession group = new GroupSession(directory, line -> {}, timeout)) {
        group.change(change -> change.withServiceVersion(version));
        requireMigrated(group);
        out.println("The service runs version " + version + ", the newest of its code.");
        out.flush();
        return;
      } catch (IOException | GroupException e) {
        obstacle = e.getMessage();
      }
    }
    out.println(
        "WARNING: the code has version "
            + version
            + ", but the new group runs version 1, because "
            + obstacle
            + ". Before clients call it, run 'lockstep view upgrade-service DIR'.");
    out.flush();
  }

  private static void requireMigrated(GroupSession group) throws InterruptedException {
    try {
      SwitchOutcome.require(group);
    } catch (GroupException e) {
      throw new CommandFailure("the replicas are running, but " + e.getMessage());
    }
  }
}
