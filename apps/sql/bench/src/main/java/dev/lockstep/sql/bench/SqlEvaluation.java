package dev.lockstep.sql.bench;

import dev.lockstep.cli.Cleanup;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.launch.PidFile;
import dev.lockstep.report.MarkdownTable;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.tpcc.Charts;
import dev.lockstep.sql.tpcc.Kind;
import dev.lockstep.sql.tpcc.Loader;
import dev.lockstep.sql.tpcc.Options;
import dev.lockstep.sql.tpcc.Result;
import dev.lockstep.sql.tpcc.Run;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Runs TPC-C on a plain database and on a replicated one, and writes the tables and plots.
 *
 * @param like the options of each run, except for its seed and its processes
 */
@NullMarked
public record SqlEvaluation(
    Path directory,
    Options like,
    int rounds,
    int basePort,
    Subcommands subcommands,
    Consumer<String> progress) {
  private static final int REPLICAS = 4;

  /** Runs a subcommand of {@code lockstep sql}, and throws if it fails. */
  @FunctionalInterface
  public interface Subcommands {
    void run(String... words) throws IOException;
  }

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

  /** Returns whether all consistency conditions of TPC-C hold. */
  public boolean run() throws Exception {
    Files.createDirectories(directory);
    Path cluster = directory.resolve("replicated");
    subcommands.run("init", cluster.toString(), "--base-port=" + basePort);
    Cleanup down = new Cleanup(() -> subcommands.run("down", cluster.toString()));
    try (down;
        Plain plain = plain()) {
      subcommands.run("up", cluster.toString(), "--timeout=300");
      List<Long> processes = processes(cluster);
      String url = "jdbc:lockstep:" + cluster;
      List<Side> sides =
          List.of(
              new Side("plain", plain.url, plain.processes),
              new Side("replicated", url, processes));

      Loader.load(sides.get(0).database, like.scale(), line -> progress.accept("plain: " + line));
      Loader.load(
          sides.get(1).database, like.scale(), line -> progress.accept("replicated: " + line));
      measure(sides);
      return write(sides);
    } catch (SQLException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()));
    }
  }

  /** In turns, since a machine is not equally fast at all times. */
  private void measure(List<Side> sides) throws Exception {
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
        progress.accept(
            String.format(
                Locale.ROOT,
                "%-10s %7.0f transactions/min, %.2f ms of processor time for each",
                side.name,
                result.totalPerMinute(),
                result.processorMillisPerTransaction()));
      }
    }
  }

  private boolean write(List<Side> sides) throws IOException {
    List<Result> results = sides.stream().map(Side::median).toList();
    Files.writeString(directory.resolve("throughput.svg"), Charts.throughput(results));
    Files.writeString(directory.resolve("latency.svg"), Charts.latency(results));
    for (Result result : results) {
      Files.writeString(directory.resolve(result.label() + ".json"), result.toJson());
    }
    String page = page(results);
    Files.writeString(directory.resolve("results.md"), page);
    progress.accept(page);
    boolean consistent =
        sides.stream()
            .flatMap(side -> side.results.stream())
            .allMatch(result -> result.violatedConditions().isEmpty());
    progress.accept(
        consistent ? "All consistency conditions hold." : "Consistency conditions are VIOLATED.");
    return consistent;
  }

  /** Four databases on one machine share its processors, so a quarter is what there is to reach. */
  private static String page(List<Result> results) {
    double quarter = results.get(0).totalPerMinute() / REPLICAS;
    MarkdownTable table =
        new MarkdownTable(
            "database",
            "new orders/min",
            "transactions/min",
            "of a quarter of plain",
            "new order p50, ms",
            "p90, ms",
            "commit p50, ms",
            "processor time, ms");
    for (Result result : results) {
      Result.OfKind order = Objects.requireNonNull(result.kinds().get(Kind.NEW_ORDER));
      table.row(
          result.label(),
          format("%.0f", result.newOrdersPerMinute()),
          format("%.0f", result.totalPerMinute()),
          format("%.0f %%", 100 * result.totalPerMinute() / quarter),
          format("%.1f", order.latencyMillis().p50()),
          format("%.1f", order.latencyMillis().p90()),
          format("%.1f", order.commitMillis().p50()),
          format("%.2f", result.processorMillisPerTransaction()));
    }
    return table.toString();
  }

  private static String format(String format, double value) {
    return String.format(Locale.ROOT, format, value);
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
