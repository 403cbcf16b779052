package dev.lockstep.cli.lab;

import dev.lockstep.benchmarks.scenario.ScenarioException;
import dev.lockstep.benchmarks.scenario.Timeline;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.GroupSessions;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.launch.GroupException;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep timeline} command. */
@Command(
    name = "timeline",
    description = {
      "Measure the effect of view changes and of a leader crash on clients.",
      "The ten minutes of figure 7 of the DSN'14 paper: thirty clients use a map"
          + " of lists; a replica is added after 120 s, the leader killed 120 s later"
          + " and started again 130 s after that, a replica removed 140 s later."
          + " Reports the longest pause after each event, and plots the throughput.",
      "Exit code 0 if nothing was lost and everything is linearizable, 1 if not."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class TimelineCommand implements Callable<Integer> {
  private static final int COLUMNS = 80;

  @Option(
      names = "--speed",
      paramLabel = "N",
      defaultValue = "1",
      description = "The speed-up factor (default: ${DEFAULT-VALUE}).")
  private double speed;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      defaultValue = "lockstep-timeline.svg",
      description = "Where to write the chart (default: ${DEFAULT-VALUE}).")
  private Path svg;

  @Option(names = "--json", description = "Print only one JSON object at the end.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  TimelineCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!(speed >= 0.1 && speed <= 60)) {
      throw new ParameterException(
          spec.commandLine(), "--speed is " + speed + " but must be 0.1 to 60");
    }
    Links.quiet();
    PrintWriter out = spec.commandLine().getOut();
    Path folder = Files.createTempDirectory("lockstep-timeline-");
    PrintWriter told = json ? new PrintWriter(PrintWriter.nullWriter()) : out;
    Timeline.Result result;
    try {
      result =
          new Timeline(
                  folder.resolve("cluster"),
                  speed,
                  BackgroundProcesses.printingTo(told),
                  GroupSessions.listener(told, GroupExtension.NONE))
              .run();
    } catch (IOException | ScenarioException | GroupException e) {
      throw new CommandFailure(e.getMessage() + " (the cluster's files are in " + folder + ")");
    }
    Files.writeString(svg, result.chart().svg("lockstep timeline: operations per second"));
    boolean well = result.problem().isEmpty();
    if (well) {
      ProcessCluster.deleteTree(folder);
    }
    if (json) {
      Map<String, Object> summary = new LinkedHashMap<>();
      summary.put("ok", well);
      result.problem().ifPresent(problem -> summary.put("problem", problem));
      summary.put("operations", result.operations());
      summary.put("events", result.moments());
      summary.put("piece_seconds", result.chart().pieceSeconds());
      summary.put("ops_per_second", result.chart().rates());
      Json.print(out, summary);
    } else {
      out.println();
      out.print(result.chart().text(COLUMNS, false));
      out.printf(
          Locale.ROOT,
          "%n%,d operations; %s. Chart: %s%n",
          result.operations(),
          result.problem().orElse("linearizable, nothing lost"),
          svg.toAbsolutePath());
      out.flush();
    }
    return well ? 0 : Main.FAILED;
  }
}
