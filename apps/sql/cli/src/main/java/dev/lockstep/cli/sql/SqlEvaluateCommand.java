package dev.lockstep.cli.sql;

import dev.lockstep.cli.Cleanup;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.launch.PidFile;
import dev.lockstep.sql.bench.Database;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.tpcc.Charts;
import dev.lockstep.sql.tpcc.Loader;
import dev.lockstep.sql.tpcc.Options;
import dev.lockstep.sql.tpcc.Result;
import dev.lockstep.sql.tpcc.Run;
import dev.lockstep.sql.tpcc.Scale;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql evaluate} command. */
@Command(
    name = "evaluate",
    description = {
      "Compare a plain database with a replicated one on this machine, and draw the figures.",
      "Both are made in DIR and run the transactions of TPC-C in turns, the replicated one in both"
          + " variants of its protocol. In DIR come results.md, the median run of each as JSON,"
          + " throughput.svg and latency.svg."
    },
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true)
final class SqlEvaluateCommand implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final int REPLICAS = 4;

  @Parameters(paramLabel = "DIR", description = "Where everything goes; it must not exist.")
  private Path directory;

  @Option(names = "--engine", paramLabel = "h2|postgres", description = "What the databases are.")
  private SqlInitCommand.Engine engine = SqlInitCommand.Engine.H2;

  @Option(names = "--warehouses", paramLabel = "N", description = "Number of warehouses.")
  private int warehouses = 4;

  @Option(
      names = "--percent",
      paramLabel = "P",
      description = "Items, customers and orders, in percent of what the specification demands.")
  private int percent = 10;

  @Option(names = "--terminals", paramLabel = "N", description = "Number of terminals.")
  private int terminals = 8;

  @Option(names = "--rounds", paramLabel = "N", description = "Measurements of each database.")
  private int rounds = 3;

  @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Before each measurement.")
  private int warmupSeconds = 5;

  @Option(names = "--seconds", paramLabel = "SECONDS", description = "Of each measurement.")
  private int seconds = 15;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "First port of the replicas; ten for each.")
  private int basePort = 17_500;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlEvaluateCommand() {}

  /** A database that is measured, and the processes that serve it beside this one. */
  private record Side(String name, Database database, List<Long> processes, List<Result> results) {
    Side(String name, String url, List<Long> processes) {
      this(name, Database.of(url), processes, new ArrayList<>());
    }

    /** The run with the median throughput. */
    Result median() {
      return results.stream()
          .sorted(Comparator.comparingDouble(Result::totalPerMinute))
          .toList()
          .get(results.size() / 2);
    }
  }

  @Override
  public Integer call() throws Exception {
    if (Files.exists(directory)) {
      throw new ParameterException(
          spec.commandLine(), directory + " exists; nothing is overwritten");
    }
    if (rounds < 1) {
      throw new ParameterException(spec.commandLine(), "--rounds must be at least 1");
    }
    Scale scale;
    Options check;
    try {
      scale = Scale.part(warehouses, percent);
      check = new Options(scale, terminals, false, warmupSeconds, seconds, 1, List.of());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    Files.createDirectories(directory);
    Path cluster = directory.resolve("replicated");
    sql(
        "init",
        cluster.toString(),
        "--engine=" + engine.name().toLowerCase(Locale.ROOT),
        "--base-port=" + basePort);
    Cleanup down = new Cleanup(() -> sql("down", cluster.toString()));
    try (down;
        Plain plain = plain()) {
      sql("up", cluster.toString(), "--timeout=300");
      List<Long> processes = processes(cluster);
      String url = "jdbc:lockstep:" + cluster;
      List<Side> sides =
          List.of(
              new Side("plain", plain.url, plain.processes),
              new Side("standard", url + "?variant=standard", processes),
              new Side("optimised", url, processes));
      // Both variants work on the same tables.
      Loader.load(sides.get(0).database, scale, line -> say("plain: " + line));
      Loader.load(sides.get(2).database, scale, line -> say("replicated: " + line));
      measure(sides, check);
      return write(sides);
    } catch (SQLException e) {
      throw new CommandFailure(e.getMessage());
    }
  }

  /** In turns, since a machine is not equally fast at all times. */
  private void measure(List<Side> sides, Options like) throws Exception {
    for (int round = 0; round < rounds; round++) {
      for (Side side : sides) {
        Options options =
            new Options(
                like.scale(),
                like.terminals(),
                false,
                like.warmupSeconds(),
                like.seconds(),
                round,
                side.processes);
        Result result = Run.run(side.database, options, side.name, line -> {});
        if (result.failure() != null) {
          throw new CommandFailure(
              side.name
                  + ": a transaction failed, so its figures would be wrong: "
                  + result.failure());
        }
        side.results.add(result);
        say(
            String.format(
                Locale.ROOT,
                "%-10s %7.0f transactions/min, %.2f ms of processor time for each",
                side.name,
                result.totalPerMinute(),
                result.processorMillisPerTransaction()));
      }
    }
  }

  private int write(List<Side> sides) throws IOException {
    List<Result> results = sides.stream().map(Side::median).toList();
    Files.writeString(directory.resolve("throughput.svg"), Charts.throughput(results));
    Files.writeString(directory.resolve("latency.svg"), Charts.latency(results));
    for (Result result : results) {
      Files.writeString(directory.resolve(result.label() + ".json"), result.toJson());
    }
    String page = page(results);
    Files.writeString(directory.resolve("results.md"), page);
    say(page);
    boolean consistent =
        sides.stream()
            .flatMap(side -> side.results.stream())
            .allMatch(result -> result.violatedConditions().isEmpty());
    say(consistent ? "All consistency conditions hold." : "Consistency conditions are VIOLATED.");
    return consistent ? 0 : FAILED;
  }

  /** Four databases on one machine share its processors, so a quarter is what there is to reach. */
  private static String page(List<Result> results) {
    double quarter = results.get(0).totalPerMinute() / REPLICAS;
    StringBuilder page =
        new StringBuilder(
                "| database | new orders/min | transactions/min | of a quarter of plain |")
            .append(" new order p50, ms | p90, ms | commit p50, ms | processor time, ms |\n")
            .append("| --- | --- | --- | --- | --- | --- | --- | --- |\n");
    for (Result result : results) {
      Result.OfKind order = result.kinds().get(dev.lockstep.sql.tpcc.Kind.NEW_ORDER);
      page.append(
          String.format(
              Locale.ROOT,
              "| %s | %.0f | %.0f | %.0f %% | %.1f | %.1f | %.1f | %.2f |%n",
              result.label(),
              result.newOrdersPerMinute(),
              result.totalPerMinute(),
              100 * result.totalPerMinute() / quarter,
              order.latencyMillis().p50(),
              order.latencyMillis().p90(),
              order.commitMillis().p50(),
              result.processorMillisPerTransaction()));
    }
    return page.toString();
  }

  private void sql(String... words) throws IOException {
    if (spec.parent().commandLine().execute(words) != 0) {
      throw new IOException("the replicated database cannot be measured; see above");
    }
  }

  private void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }

  private static List<Long> processes(Path cluster) throws IOException {
    List<Long> processes = new ArrayList<>();
    for (int id = 0; id < REPLICAS; id++) {
      Path replica = cluster.resolve("replica-" + id);
      new PidFile(replica.resolve("replica.pid"))
          .process()
          .map(ProcessHandle::pid)
          .ifPresent(processes::add);
      PostgresServer.process(replica.resolve("database"))
          .map(ProcessHandle::pid)
          .ifPresent(processes::add);
    }
    return processes;
  }

  /** A database without replicas. */
  private record Plain(String url, List<Long> processes, Closeable end) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      end.close();
    }
  }

  private Plain plain() throws Exception {
    Path folder = directory.toAbsolutePath().resolve("plain");
    if (engine == SqlInitCommand.Engine.H2) {
      return new Plain("jdbc:h2:file:" + folder.resolve("tpcc"), List.of(), () -> {});
    }
    PostgresServer server = PostgresServer.start(folder, 0);
    // One that stands alone has nothing but its files.
    try (Connection connection = Database.of(server.address()).connect();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(true);
      for (String setting : List.of("fsync", "synchronous_commit", "full_page_writes")) {
        statement.execute("ALTER SYSTEM SET " + setting + " = on");
      }
      statement.execute("SELECT pg_reload_conf()");
    }
    List<Long> process = PostgresServer.process(folder).map(ProcessHandle::pid).stream().toList();
    return new Plain(server.address(), process, new Cleanup(server::close));
  }
}
