package dev.lockstep.cli.cluster;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.backup.Backup;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.replica.HistoryReplay;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code lockstep replay} command. */
@Command(
    name = "replay",
    description = {
      "Try service code on a group's recorded history. The replicas may be running.",
      "Executes a copy of the newest checkpoint and the decisions after it, and compares the"
          + " replies, pushes and writes with those of the first execution. The exit code is 1 if"
          + " they differ, if a command does not end, or if no instance has a digest."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class ReplayCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "DIR",
      description = "The folder of a cluster, of a replica or of a backup.")
  private Path folder;

  @Option(
      names = "--service",
      paramLabel = "NAME|CLASS",
      description = "The service to try (default: the one recorded with the data).")
  private @Nullable String service;

  @Option(
      names = "--classpath",
      paramLabel = "PATH",
      description = "Its class path (default: the one recorded with the data).")
  private @Nullable String classpath;

  @Option(
      names = "--earlier-classpath",
      paramLabel = "PATH",
      description =
          "The code that made the history. It runs first where digests are missing (default: the recorded class path, if --classpath is another one).")
  private @Nullable String earlierClasspath;

  @Option(
      names = "--work",
      paramLabel = "FOLDER",
      description = "Where the copy is made (default: the system's temporary folder).")
  private Path work = Path.of(System.getProperty("java.io.tmpdir"));

  @Mixin private ReportOption report;

  /** Made by picocli. */
  ReplayCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Map<String, Object>> replays = new ArrayList<>();
    for (Path source : sources()) {
      HistoryReplay.Result result = replay(HistoryReplay.of(source), report.text());
      report.say("%s", CodeTrial.describe(result));
      replays.add(
          Json.fields(
              "folder",
              source.toString(),
              "checkpoint",
              result.checkpoint(),
              "last",
              result.last(),
              "compared",
              result.compared()));
    }
    return report.result("replays", replays);
  }

  private List<Path> sources() throws IOException {
    if (Backup.isIn(folder)) {
      Backup.requireComplete(folder);
    } else if (Files.exists(folder.resolve("cluster.yaml"))
        && !Files.exists(folder.resolve("replica.yaml"))) {
      List<LocalReplica> replicas =
          CodeTrial.representatives(LocalReplicas.of(ClusterDirectory.open(folder)));
      if (replicas.isEmpty()) {
        throw new IOException("no replica in " + folder + " has a history");
      }
      return replicas.stream().map(LocalReplica::folder).toList();
    }
    return List.of(folder);
  }

  private HistoryReplay.Result replay(HistoryReplay history, PrintWriter out)
      throws IOException, InterruptedException {
    ServiceRecord recorded =
        ServiceRecord.read(history.data())
            .or(() -> Optional.ofNullable(service).map(name -> new ServiceRecord(name, "")))
            .orElseThrow(() ->
                new IOException(
                    history.data()
                        + " has no record of its service; give --service. SQL and Fabric groups cannot be replayed"));
    ChosenService chosen =
        load(
            Objects.requireNonNullElse(service, recorded.service()),
            Objects.requireNonNullElse(classpath, recorded.classpath()));
    Optional<ChosenService> earlier =
        earlierClasspath == null
            ? CodeTrial.recorded(history, chosen)
            : Optional.of(load(recorded.service(), earlierClasspath));
    HistoryReplay.Result result = CodeTrial.run(history, chosen, earlier, work, out);
    Optional<String> finding = result.refusal().or(result::warning);
    if (finding.isPresent()) {
      throw new CommandFailure(finding.get());
    } else if (result.compared() == 0 && result.unchecked() > 0) {
      throw new CommandFailure(
          "nothing was compared, because the history has no digests; give --earlier-classpath");
    }
    return result;
  }

  private static ChosenService load(String name, String places) throws IOException {
    ChosenService chosen =
        new ChosenService(new ServiceRecord(name, ChosenService.absolute(places)), false);
    chosen.requireLoadable();
    return chosen;
  }
}
