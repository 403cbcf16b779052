package dev.lockstep.cli.ledger;

import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.ledger.ForkException;
import dev.lockstep.apps.ledger.LedgerAuditors;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.Mirror;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.report.ProgressLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep ledger mirror} command. */
@Command(
    name = "mirror",
    description = {
      "Copy the ledger into a folder of checked tiles, for any static web server.",
      "A later run adds what is new, and demands that it extends the folder's checkpoint."
          + " It also checks every file, and repairs what is damaged."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class LedgerMirrorCommand implements Callable<Integer> {
  private static final long FOLLOW_MILLIS = 1000;

  @Mixin private GroupArgument group;

  @Parameters(
      index = "1",
      paramLabel = "OUT",
      description = "A new or empty folder, or an earlier mirror.")
  private Path folder;

  @Option(
      names = "--commands",
      description =
          "Also copy the commands and cluster.yaml, for 'audit'. The client must be an auditor, or"
              + " DIR must hold a replica. Such a mirror is private, and a public one is refused.")
  private boolean withCommands;

  @Option(names = "--follow", description = "Keep adding new entries until stopped.")
  private boolean follow;

  @Mixin private ReportOption report;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  LedgerMirrorCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClientDirectory client = group.openLedger();
    requireMirrorOrEmpty();
    List<Path> archives = localServiceFolders();
    try (ServiceProxy proxy = group.connect(client)) {
      if (withCommands && archives.isEmpty() && !isAuditor(proxy, client)) {
        throw new CommandFailure(
            "--commands needs a replica's folder in DIR, or an auditor's client; 'lockstep ledger auditors' names those");
      }
      Mirror mirror = new Mirror(new LedgerClient(proxy), folder, archives);
      long size = update(mirror);
      if (withCommands) {
        try (PendingFile copy = new PendingFile(folder.resolve("cluster.yaml"), true)) {
          copy.writer().write(Files.readString(client.clusterFile()));
          copy.commit();
        }
      }
      report.say("%s has %d entries.", folder, size);
      if (mirror.repaired() > 0) {
        report.say("%d of its parts were missing or damaged, and are repaired.", mirror.repaired());
      }
      report.result("entries", size, "repaired", mirror.repaired());
      while (follow) {
        Thread.sleep(FOLLOW_MILLIS);
        try {
          update(mirror);
        } catch (InvocationException | UncheckedIOException e) {
          spec.commandLine()
              .getErr()
              .printf("lockstep: %s; trying again.%n", e.getMessage())
              .flush();
        }
      }
    }
    return 0;
  }

  private static boolean isAuditor(ServiceProxy proxy, ClientDirectory client) {
    new LedgerClient(proxy).size(); // a client without any role learns that first
    try {
      LedgerAuditors listed = LedgerAuditors.read(proxy, client.cluster().parameters());
      return proxy.view().hasAccessPolicy() || listed.includes(proxy.id());
    } catch (ForbiddenException lacksTheRight) {
      return false;
    }
  }

  private long update(Mirror mirror) throws IOException {
    try {
      return mirror
          .update(withCommands, ProgressLines.counting(spec.commandLine().getErr(), "entries"))
          .size();
    } catch (ForkException e) {
      throw new CommandFailure(e.getMessage() + "; keep the files evidence-* in " + folder);
    }
  }

  private void requireMirrorOrEmpty() throws IOException {
    if (Files.exists(folder) && !Files.isDirectory(folder)) {
      throw new IOException(folder + " is a file but must be a folder");
    }
    if (Files.exists(folder)
        && Stream.of("checkpoint", "tile", "commands", ".lock")
            .map(folder::resolve)
            .noneMatch(Files::exists)) {
      try (Stream<Path> files = Files.list(folder)) {
        if (files.findAny().isPresent()) {
          throw new IOException(folder + " is neither empty nor a mirror");
        }
      }
    }
  }

  private List<Path> localServiceFolders() throws IOException {
    List<Path> found = new ArrayList<>();
    if (withCommands && Files.exists(group.directory().resolve("cluster.yaml"))) {
      for (Path replica : ClusterDirectory.open(group.directory()).replicas()) {
        if (Files.isReadable(replica)) {
          ReplicaDirectory.openWithoutKeys(replica)
              .settings()
              .data()
              .ifPresent(data -> found.add(data.resolve("service")));
        }
      }
    }
    return found;
  }
}
