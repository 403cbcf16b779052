package dev.lockstep.cli.sql;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.lockstep.cli.Shutdown;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.sql.client.SqlClusterFile;
import dev.lockstep.sql.reader.Release6Reader;
import dev.lockstep.sql.server.DatabaseFile;
import dev.lockstep.sql.server.SqlReplica;
import dev.lockstep.sql.server.Supervisor;
import dev.lockstep.sql.server.commit.SkippedCommands;
import dev.lockstep.sql.server.engine.PostgresEngine;
import dev.lockstep.sql.server.engine.PostgresInstallation;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql replica} command. */
@Command(
    name = "replica",
    description = {
      "Run one replica of a replicated database, until it is stopped (Ctrl-C, SIGTERM).",
      "If its database is damaged, the replica rebuilds it. If the database is proved"
          + " to differ from the others, the replica installs a copy of theirs. The"
          + " exit code is 1 if the replica stopped by itself, and 2 for bad input. A replica that"
          + " is removed from the group erases its signing key and exits with 0; started again, it"
          + " exits with 4."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class SqlReplicaCommand implements Callable<Integer> {
  private static final int STOPPED_BY_ITSELF = 1;
  private static final int RETIRED = 4;

  @Parameters(paramLabel = "DIR", description = "The folder of the replica, like shop/replica-0.")
  private Path directory;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlReplicaCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    ReplicaDirectory found = ReplicaDirectory.openWithoutKeys(directory);
    if (found.isRetired()) {
      found.retire(); // it may have been stopped before the key was erased
      report(found.retirementNotice() + ".");
      return RETIRED;
    }
    ReplicaDirectory opened = ReplicaDirectory.open(directory);
    SqlClusterFile sql =
        SqlClusterFile.read(
            opened.clusterFile().resolveSibling(SqlClusterFile.NAME), opened.cluster());
    if (System.getenv("LOCKSTEP_LOG") == null) {
      ((Logger) LoggerFactory.getLogger("dev.lockstep")).setLevel(Level.INFO);
    }
    Optional<DatabaseFile> given = DatabaseFile.readIfThere(directory);
    // H2 knew the case of all letters.
    boolean wasH2 = !sql.engine().equals(SqlInitCommand.ENGINE);
    String locale =
        opened.cluster().parameters().getOrDefault(SqlInitCommand.LOCALE, wasH2 ? "C.UTF-8" : "C");
    boolean isEarlier = SqlMigration.isEarlier(opened.cluster());
    if (isEarlier) {
      SqlMigration.keepAside(opened);
    }
    Set<String> skipped =
        SkippedCommands.readFor(
            directory, opened.settings().data().orElseThrow().resolve("service"));
    Supervisor supervisor =
        new Supervisor(
            opened.settings().data().orElseThrow(), // what was read from files has one
            () -> {
              PostgresEngine engine =
                  given.isPresent()
                      ? given.get().engine()
                      : PostgresServer.open(
                              PostgresInstallation.require(sql.postgresql()),
                              directory.resolve("database"),
                              locale)
                          .engine();
              SqlReplica.Builder replica =
                  SqlReplica.builder(ReplicaDirectory.open(directory), engine)
                      .skip(skipped)
                      .sessionPort(sql.port(opened.cluster().member(opened.settings().id())));
              return isEarlier
                  ? replica.migrating(wasH2 ? Release6Reader.ofH2() : Release6Reader.of(engine))
                  : replica;
            });
    Thread closing = new Thread(supervisor::close, "lockstep-shutdown");
    Runtime.getRuntime().addShutdownHook(closing);
    String reason = supervisor.run();
    if (Shutdown.hasBegun(closing)) {
      return 0;
    }
    if (opened.isRetired()) {
      spec.commandLine()
          .getOut()
          .println("replica " + opened.settings().id() + " has left the group");
      spec.commandLine().getOut().flush();
      return 0;
    }
    report("replica " + opened.settings().id() + " stopped: " + reason);
    return STOPPED_BY_ITSELF;
  }

  private void report(String sentence) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("lockstep: " + sentence);
    err.flush();
  }
}
