package dev.lockstep.cli.shards;

import dev.lockstep.apps.shards.bench.HotSpot;
import dev.lockstep.apps.shards.bench.Ratios;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.cli.options.ReportOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep shards bench} command. */
@Command(
    name = "bench",
    description = {
      "Measure balancing, scaling, moves and routing on temporary groups in this process.",
      "Groups on one machine share its cores, so hot-spot and scale use a service that sleeps 1 ms"
          + " per command. The other experiments use kv."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class ShardsBenchCommand implements Callable<Integer> {
  private static final List<String> ALL = List.of("hot-spot", "scale", "move", "routing");
  private static final int MAX_MOVE_MIB = 1024;

  /** Eight replicas may hold the data, and a checkpoint of it. */
  private static final int HEAP_PER_MOVED_BYTE = 16;

  @Parameters(
      paramLabel = "EXPERIMENT",
      description = "hot-spot, scale, move or routing (default: all).")
  private List<String> experiments = new ArrayList<>();

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Write the hot-spot experiment as SVG.")
  private @Nullable Path plot;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Interleaved rounds of each ratio (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Quantities.Seconds.class,
      defaultValue = "2",
      description =
          "The length of each measurement; a phase of hot-spot is 4 times as long (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--move-mib",
      paramLabel = "N",
      defaultValue = "64",
      description = "The size of the moved range, in MiB (default: ${DEFAULT-VALUE}).")
  private int moveMib;

  @Mixin private ReportOption report;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ShardsBenchCommand() {}

  private void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> chosen = experiments.isEmpty() ? ALL : experiments;
    require(ALL.containsAll(chosen), "The experiments are " + String.join(", ", ALL));
    require(rounds >= 1 && rounds <= 100, "--rounds must be 1 to 100");
    require(seconds >= 1 && seconds <= 60, "--seconds must be 1 to 60");
    require(moveMib >= 1 && moveMib <= MAX_MOVE_MIB, "--move-mib must be 1 to " + MAX_MOVE_MIB);
    long heap = (long) moveMib * HEAP_PER_MOVED_BYTE;
    require(
        !chosen.contains("move") || heap << 20 <= Runtime.getRuntime().maxMemory(),
        "--move-mib "
            + moveMib
            + " needs a heap of "
            + heap
            + " MiB; set -Xmx in LOCKSTEP_JAVA_OPTS");
    require(plot == null || chosen.contains("hot-spot"), "--svg needs the experiment hot-spot");
    require(
        plot == null
            || (Files.isDirectory(plot.toAbsolutePath().resolveSibling("."))
                && !Files.isDirectory(plot)),
        "--svg must name a file in an existing folder");
    PrintWriter out = new PrintWriter(report.text(), true);
    Ratios ratios = new Ratios(rounds, Duration.ofSeconds(seconds), out);
    for (String experiment : chosen) {
      out.println("Running " + experiment + ".");
      switch (experiment) {
        case "scale" -> ratios.scale();
        case "move" -> ratios.move(moveMib);
        case "routing" -> ratios.routing();
        default -> {
          String svg = HotSpot.run(4 * seconds, out, new MoveProgress(out));
          if (plot != null) {
            Files.writeString(plot, svg);
          }
        }
      }
    }
    return report.result("ratios", ratios.medians());
  }
}
