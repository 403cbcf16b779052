package dev.lockstep.cli.sql;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.upgrade.ApplicationUpgrade;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Clients;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.message.LatestRules;
import dev.lockstep.sql.message.SqlReply;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The part of {@code lockstep upgrade} that switches the SQL rules. */
@NullMarked
record SqlUpgrade(ClusterDirectory directory) {
  List<ApplicationUpgrade> remaining() throws IOException {
    return isDone()
        ? List.of()
        : List.of(
            new ApplicationUpgrade(
                "switch the database to the newest SQL rules", Optional.of(this::run)));
  }

  private boolean isDone() throws IOException {
    try (ServiceProxy proxy = ServiceProxy.builder(Clients.forManagement(directory)).build()) {
      return SqlReply.isSame(
          proxy.invokeUnordered(LatestRules.question().encode()), new SqlReply.Done().encode());
    }
  }

  /** A client switches the rules as soon as it asks for them. */
  private String run() throws IOException {
    try (SqlClient client = SqlClient.open(directory.path())) {
      String result = "The database follows version " + client.rulesVersion() + " of the SQL rules";
      if (!isDone()) {
        throw new CommandFailure(
            result
                + ", which is not the newest. All replicas must run, with the same locale, and the first client needs the right define");
      }
      return result + ".";
    } catch (SQLException e) {
      throw new CommandFailure("the SQL rules are not switched: " + e.getMessage());
    }
  }
}
