package dev.lockstep.cli.lab;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.input.MatrixFile;
import dev.lockstep.cli.options.LeaseOption;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.lab.Lab;
import dev.lockstep.simulator.lab.LabResult;
import dev.lockstep.simulator.lab.Load;
import dev.lockstep.simulator.lab.Slowdown;
import dev.lockstep.simulator.plan.Geography;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep lab} command. */
@Command(
    name = "lab",
    description = {
      "Measure a group that is spread over distant sites, in simulation.",
      "Runs the real replica and client code with the default settings on virtual time, and prints the latency at each client's site and the cost per replica. The same options give the same result."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class LabCommand implements Callable<Integer> {
  private static final int MAX_REQUEST_BYTES = 65_536;
  private static final int MAX_REPLY_BYTES = 4_096;

  /** Nothing is checkpointed, so all decisions of a run stay in memory. */
  private static final long MAX_CALLS = 1_000_000;

  private static final long MAX_BYTES = 256L << 20;

  @Mixin private SiteOptions sites;

  @Mixin private GroupShape shape;

  @Mixin private LeaseOption lease;

  @Option(
      names = "--heavy",
      paramLabel = "SITE",
      split = ",",
      description = "The sites of the heavy replicas.")
  private List<String> heavy = new ArrayList<>();

  @Option(
      names = "--weights",
      paramLabel = "WEIGHT",
      split = ",",
      description = "The weight of each replica's vote (default: 1).")
  private List<Integer> weights = new ArrayList<>();

  @Option(
      names = "--leader",
      paramLabel = "SITE",
      description = "The leader's site (default: the first).")
  private @Nullable String leader;

  @Option(
      names = "--window",
      paramLabel = "W",
      defaultValue = "8",
      description =
          "Consensus instances that may be open concurrently (default: ${DEFAULT-VALUE}).")
  private int window;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Calls/s of all clients together, at random times (default: one call at a time).")
  private int rate;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      converter = Quantities.Seconds.class,
      defaultValue = "30",
      description = "Virtual time to measure (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--reads",
      paramLabel = "PERCENT",
      description = "The share of calls that are unordered reads (default: 0).")
  private int readPercent;

  @Option(
      names = "--request-bytes",
      paramLabel = "N",
      converter = Quantities.Bytes.class,
      description = "Payload of each command (default: 0).")
  private int requestBytes;

  @Option(
      names = "--reply-bytes",
      paramLabel = "N",
      converter = Quantities.Bytes.class,
      description = "Payload of each result (default: 0).")
  private int replyBytes;

  @Option(
      names = "--jitter",
      paramLabel = "PERCENT",
      description = "Each message takes up to this much longer (default: 0).")
  private int jitter;

  @Option(
      names = "--fsync",
      paramLabel = "MICROS",
      description = "Mean time of an fsync (default: votes wait for none).")
  private int fsyncMicros;

  @Option(
      names = "--tune",
      description =
          "Let the weights and the leader follow the round trips, as 'view tune --watch' does.")
  private boolean tune;

  @Option(
      names = "--slow-down",
      paramLabel = "SITE=MS",
      converter = {Quantities.Key.class, Quantities.Millis.class},
      description = "After a third of the time, the round trips of this site grow by so much.")
  private Map<String, Integer> slowdowns = new LinkedHashMap<>();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of the random times (default: 0).")
  private long seed;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description =
          "Also draw the latencies into a new file: by site, or over time with --tune or --slow-down.")
  private @Nullable Path svg;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  LabCommand() {}

  @Override
  public Integer call() throws IOException {
    Load load = load();
    Geography geography = sites.geography(spec, within("--jitter", jitter, 0, 100));
    View view = leased(view(geography));
    if (svg != null && Files.exists(svg)) {
      throw new FileAlreadyExistsException(svg.toString());
    }
    Path folder = svg == null ? null : svg.toAbsolutePath().getParent();
    if (folder != null && !Files.isDirectory(folder)) {
      throw new NoSuchFileException(folder.toString());
    }
    LabResult result;
    try {
      result =
          Lab.run(
              view,
              geography,
              load,
              within("--fsync", fsyncMicros, 0, 1_000_000),
              slowdown(geography),
              seed);
    } catch (IllegalStateException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()));
    }
    LabReport report = new LabReport(view, geography, result);
    if (json) {
      Json.print(spec.commandLine().getOut(), report.toMap());
    } else {
      report.print(spec.commandLine().getOut());
    }
    if (svg != null) {
      Files.writeString(
          svg,
          tune || !slowdowns.isEmpty() ? report.timelineToSvg() : report.toSvg(),
          StandardOpenOption.CREATE_NEW);
    }
    return result.failed() == 0 ? 0 : Main.FAILED;
  }

  private Slowdown slowdown(Geography geography) {
    if (slowdowns.size() > 1) {
      throw bad("--slow-down names one site");
    }
    return slowdowns.entrySet().stream()
        .map(each ->
            new Slowdown(
                MatrixFile.positions(spec, geography.matrix(), List.of(each.getKey())).get(0),
                1_000 * within("--slow-down", each.getValue(), 0, 5_000)))
        .findAny()
        .orElse(Slowdown.NONE);
  }

  private Load load() {
    Load load =
        new Load(
            within("--rate", rate, 0, 20_000),
            within("--seconds", seconds, 1, 3_600),
            within("--reads", readPercent, 0, 100),
            within("--request-bytes", requestBytes, 0, MAX_REQUEST_BYTES),
            within("--reply-bytes", replyBytes, 0, MAX_REPLY_BYTES));
    long calls = (long) rate * seconds;
    if (calls > MAX_CALLS || calls * requestBytes > MAX_BYTES) {
      throw bad(
          "a run holds at most "
              + MAX_CALLS
              + " calls and 256 MiB of commands; lower --rate or --seconds");
    }
    return load;
  }

  private View view(Geography geography) {
    try {
      View first = weighted(shape.view(geography.replicaSites().size(), window), geography);
      List<Integer> order = new ArrayList<>(first.leaderOrder());
      Collections.rotate(order, leader == null ? 0 : -replicaAt(leader, geography, first.size()));
      return new View(
          0,
          1,
          first.mode(),
          window,
          first.members(),
          first.faults(),
          order,
          0,
          first.limits().with(first.limits().policy().withTuning(tune)));
    } catch (IllegalArgumentException e) {
      throw bad(String.valueOf(e.getMessage()));
    }
  }

  private View leased(View view) {
    View current = view.withRulesVersion(RulesVersion.NEWEST);
    long micros = lease.micros(spec, current);
    return micros == 0 ? view : LeasePolicy.with(current, micros);
  }

  private View weighted(View equal, Geography geography) {
    if (weights.isEmpty()) {
      return heavy.isEmpty()
          ? equal
          : GroupShape.withHeavy(
              equal, heavy.stream().map(site -> replicaAt(site, geography, equal.size())).toList());
    }
    if (!heavy.isEmpty()) {
      throw bad("give either --heavy or --weights");
    }
    if (weights.size() != equal.size()) {
      throw bad("--weights has " + weights.size() + " values for " + equal.size() + " replicas");
    }
    return GroupShape.weighted(equal, weights);
  }

  /** The first replica at the site. */
  private int replicaAt(String site, Geography geography, int size) {
    int id =
        geography
            .replicaSites()
            .indexOf(MatrixFile.positions(spec, geography.matrix(), List.of(site)).get(0));
    if (id < 0 || id >= size) {
      throw bad("there is no replica at " + site);
    }
    return id;
  }

  private int within(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw bad(option + " is " + value + " but must be " + least + " to " + most);
    }
    return value;
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }
}
