package dev.lockstep.cli.lab;

import dev.lockstep.benchmarks.scenario.Torture;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.StoreKind;
import dev.lockstep.storage.rolling.DiskIndexes;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep torture} command. */
@Command(
    name = "torture",
    description = {
      "Repeatedly kill all replicas of a durable cluster, and check that nothing is lost.",
      "Each round: four replicas under load, all killed with SIGKILL at a random moment, started"
          + " again in any order; then everything that was acknowledged is read back, and what the"
          + " clients saw must be linearizable.",
      "Exit code 0 if nothing was lost, 1 if something was or the cluster did not come back."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class TortureCommand implements Callable<Integer> {
  @Option(names = "--kill-all", required = true, description = "Kill all replicas simultaneously.")
  private boolean killAll;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "100",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(names = "--wipe-one", description = "Empty the disk of one replica each time.")
  private boolean wipeOne;

  @Option(
      names = "--flip-bytes",
      description =
          "Change some bytes in the files of one replica each time; with --wipe-one, one or the"
              + " other.")
  private boolean flipBytes;

  @Option(
      names = "--decay",
      description =
          "Damage, delete and make unreadable different data on all replicas, running or stopped. One good copy of each part is left.")
  private boolean decay;

  @Option(
      names = "--lose-unsynced",
      description = "Discard unsynced writes, as a power failure would. SIGKILL alone keeps them.")
  private boolean loseUnsynced;

  @Option(
      names = "--with-liar",
      description = "One replica lies while the others come back; not with damaged disks.")
  private boolean withLiar;

  @Option(
      names = "--store",
      paramLabel = "heap|disk",
      defaultValue = "heap",
      description = "Where the service keeps its state (default: ${DEFAULT-VALUE}).")
  private StoreKind store;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "The random seed (default: a new one each time).")
  private Long seed;

  @Option(names = "--json", description = "Print only one JSON object at the end.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  TortureCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (rounds < 1) {
      throw new ParameterException(
          spec.commandLine(), "--rounds is " + rounds + " but must be at least 1");
    }
    if (withLiar && (wipeOne || flipBytes)) {
      throw new ParameterException(
          spec.commandLine(),
          "--with-liar cannot be combined with --wipe-one or --flip-bytes: only one"
              + " of four replicas may be faulty");
    }
    if (decay && (withLiar || wipeOne || flipBytes)) {
      throw new ParameterException(
          spec.commandLine(),
          "--decay cannot be combined with --with-liar, --wipe-one or --flip-bytes, which could take the last good copy");
    }
    if (store == StoreKind.DISK) {
      DiskIndexes.find().requireUsable();
    }
    Links.quiet();
    PrintWriter out = spec.commandLine().getOut();
    Path folder = Files.createTempDirectory("lockstep-torture-");
    long chosen = seed == null ? System.nanoTime() : seed;
    Torture torture = new Torture(folder.resolve("cluster"), rounds, forms(), chosen);
    List<Torture.Round> played = torture.run(round -> tell(out, round));
    boolean well =
        played.size() == rounds && played.stream().allMatch(round -> round.problem().isEmpty());
    if (well) {
      ProcessCluster.deleteTree(folder);
    }
    if (json) {
      Json.print(out, summary(played, well, chosen, folder));
    } else {
      out.println(
          well
              ? "Nothing that was acknowledged is lost."
              : "Failed; the cluster's files and logs: " + folder);
      out.flush();
    }
    return well ? 0 : Main.FAILED;
  }

  private Set<Torture.Form> forms() {
    Set<Torture.Form> forms = EnumSet.noneOf(Torture.Form.class);
    Map.of(
            Torture.Form.DECAY,
            decay,
            Torture.Form.WIPE_ONE,
            wipeOne,
            Torture.Form.FLIP_BYTES,
            flipBytes,
            Torture.Form.LOSE_UNSYNCED,
            loseUnsynced,
            Torture.Form.WITH_LIAR,
            withLiar,
            Torture.Form.STORE_ON_DISK,
            store == StoreKind.DISK)
        .forEach((form, chosen) -> {
          if (chosen) {
            forms.add(form);
          }
        });
    return forms;
  }

  private void tell(PrintWriter out, Torture.Round round) {
    if (json) {
      return;
    }
    out.printf(
        Locale.ROOT,
        "round %3d: %6d operations, back after %5.1f s, damage: %s%s%n",
        round.round(),
        round.operations(),
        round.backMillis() / 1000.0,
        round.damage(),
        round.problem().map(problem -> "\n  FAILED: " + problem).orElse(""));
    out.flush();
  }

  private static Map<String, Object> summary(
      List<Torture.Round> played, boolean well, long seed, Path folder) {
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("ok", well);
    summary.put("seed", seed);
    summary.put("rounds", played.size());
    summary.put("operations", played.stream().mapToLong(Torture.Round::operations).sum());
    summary.put(
        "acknowledged_appends", played.stream().mapToLong(Torture.Round::acknowledged).sum());
    summary.put(
        "back_ms_most", played.stream().mapToLong(Torture.Round::backMillis).max().orElse(0));
    List<String> problems = new ArrayList<>();
    for (Torture.Round round : played) {
      round
          .problem()
          .ifPresent(problem ->
              problems.add("round " + round.round() + ", " + round.damage() + ": " + problem));
    }
    summary.put("problems", problems);
    if (!well) {
      summary.put("files", folder.toString());
    }
    return summary;
  }
}
