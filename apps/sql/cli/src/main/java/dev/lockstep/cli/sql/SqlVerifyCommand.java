package dev.lockstep.cli.sql;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Text;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlVerification;
import dev.lockstep.sql.message.TrialLoad;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql verify} command. */
@Command(
    name = "verify",
    description = {
      "Compare the databases of all replicas as they are now, at one point of the order.",
      "Each replica also loads its checkpoint into a scratch database, as a start would. Clients"
          + " keep working meanwhile. The exit code is 0 if all replicas answer and agree and no"
          + " load fails, and 1 if not."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class SqlVerifyCommand implements Callable<Integer> {
  private static final int NOT_EQUAL = 1;

  @Parameters(
      paramLabel = "DIR",
      description = "The folder of 'lockstep sql init', or of a client.")
  private Path directory;

  @Option(
      names = "--repair",
      description = "Make replicas that differ install a copy of the others' database.")
  private boolean repair;

  @Option(names = "--no-load", description = "Only compare the databases.")
  private boolean noLoad;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlVerifyCommand() {}

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    SqlVerification found;
    Map<Integer, TrialLoad> loads = Map.of();
    try (SqlClient client = SqlClient.open(directory)) {
      found = client.verify(repair);
      if (!json) {
        print(out, found);
      }
      if (!noLoad && !found.repairing()) {
        if (!json) {
          out.println(
              "The replicas load their checkpoints on trial; that takes as long as a start.");
          out.flush();
        }
        loads = client.tryLoad();
      }
    } catch (SQLException e) {
      throw new CommandFailure(e.getMessage());
    }
    if (json) {
      Map<String, Object> all = new LinkedHashMap<>();
      all.put("equal", found.isEqual());
      all.put("tables", found.tables());
      all.put("agreeing", found.agreeing());
      all.put("differing", found.differing());
      all.put("silent", found.silent());
      all.put("repairing", found.repairing());
      Map<Integer, Object> trials = new LinkedHashMap<>();
      loads.forEach((replica, load) ->
          trials.put(
              replica,
              new TreeMap<>(
                  Map.of(
                      "status",
                      load.status().name().toLowerCase(Locale.ROOT),
                      "reason",
                      load.reason()))));
      all.put("loads", trials);
      Json.print(out, all);
    } else {
      print(out, loads);
    }
    return found.isEqual() && with(loads, TrialLoad.Status.FAILED).isEmpty() ? 0 : NOT_EQUAL;
  }

  private static List<Integer> with(Map<Integer, TrialLoad> loads, TrialLoad.Status status) {
    return loads.keySet().stream()
        .filter(replica -> loads.get(replica).status() == status)
        .toList();
  }

  private static void print(PrintWriter out, Map<Integer, TrialLoad> loads) {
    if (!with(loads, TrialLoad.Status.LOADED).isEmpty()) {
      out.printf("The checkpoints of replicas %s load.%n", with(loads, TrialLoad.Status.LOADED));
    }
    for (int replica : with(loads, TrialLoad.Status.NOT_TRIED)) {
      out.printf(
          "Replica %d did not try the load: %s%n",
          replica, Text.printable(loads.get(replica).reason()));
    }
    for (int replica : with(loads, TrialLoad.Status.FAILED)) {
      out.printf(
          "The checkpoint of replica %d DOES NOT LOAD: %s%n",
          replica, Text.printable(loads.get(replica).reason()));
    }
    if (!with(loads, TrialLoad.Status.FAILED).isEmpty()) {
      out.println(
          "Such a replica may not start again. Save the data with 'lockstep sql export' before you stop it.");
    }
    out.flush();
  }

  private static void print(PrintWriter out, SqlVerification found) {
    if (found.agreeing().isEmpty()) {
      out.println("NO AGREEMENT: too few replicas have the same database to say which is right.");
    } else {
      out.printf(
          "Replicas %s agree about %d table%s.%n",
          found.agreeing(), found.tables(), found.tables() == 1 ? "" : "s");
    }
    found
        .differing()
        .forEach((replica, tables) -> out.printf("Replica %d DIFFERS: %s.%n", replica, tables));
    found.silent().forEach(replica -> out.printf("Replica %d did not answer.%n", replica));
    if (found.repairing()) {
      out.println("Those that differ were told to take up a copy of the others' database.");
    } else if (!found.differing().isEmpty() && !found.agreeing().isEmpty()) {
      out.println("'--repair' has them take up a copy of the others' database.");
    }
    out.flush();
  }
}
