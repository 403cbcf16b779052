package dev.lockstep.cli.keys;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.launch.GroupSession;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep trust} command. */
@Command(
    name = "trust",
    description = {
      "Write the file with which third parties verify a group's receipts and attestations.",
      "The file is public. It holds the members' keys, how many must sign, and the chain of views."
          + " An existing file is only extended by views that follow from it, so the source of an"
          + " update need not be trusted."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class TrustCommand implements Callable<Integer> {
  private static final int TIMEOUT_SECONDS = 30;

  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description = "The folder of the cluster or of a client, or a newer trust file.")
  private Path source;

  @Parameters(index = "1", paramLabel = "FILE", description = "The trust file to write or update.")
  private Path file;

  @Option(
      names = "--offline",
      description = "Use the views that the folder knows, without asking the group for newer ones.")
  private boolean offline;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  TrustCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Trust before = Files.exists(file) ? Trust.read(file) : null;
    if (before == null && !Files.isDirectory(file.toAbsolutePath().resolveSibling("."))) {
      throw new IOException("there is no folder for " + file);
    }
    if (before == null && Files.isRegularFile(source)) {
      throw new IOException(
          "there is no file "
              + file
              + " against which "
              + source
              + " could be checked; if you trust its sender, copy it");
    }
    Trust trust;
    try {
      Trust found = Files.isRegularFile(source) ? Trust.read(source) : ofFolder();
      trust = before == null ? found : before.updatedBy(found);
      if (!trust.fingerprint().equals(found.fingerprint())) {
        throw new VerificationException(
            source + " has the same origin but other founders, so it is of another group");
      }
      if (trust.view().id() < found.view().id()) {
        throw new VerificationException("the views of " + source + " do not follow from it");
      }
    } catch (VerificationException e) {
      throw new IOException(file + " is not written: " + e.getMessage(), e);
    }
    trust.write(file);
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%s: view %d, in which %d of the replicas %s must sign.%n",
        file, trust.view().id(), trust.threshold(), GroupSession.ids(trust.view().members()));
    out.printf("The group's fingerprint is %s.%n", trust.fingerprint());
    trust
        .domains()
        .restored()
        .forEach(each ->
            out.printf(
                "A restore kept the history up to instance %d, and discarded the rest.%n",
                each.after()));
    out.flush();
    return 0;
  }

  private Trust ofFolder() throws IOException, InterruptedException {
    if (offline && Files.exists(source.resolve("cluster.yaml"))) {
      ClusterDirectory directory = ClusterDirectory.open(source);
      return Trust.of(directory.cluster(), directory.views().chain());
    }
    ClientDirectory client = ClientFolders.open(source);
    Trust known = Trust.of(client.cluster(), client.views().chain());
    if (offline || known.view().managers().needed() == 0) {
      return known;
    }
    try (ServiceProxy proxy = ServiceProxy.builder(client).build()) {
      GroupManager group = new GroupManager(client.cluster(), proxy, List.of());
      group.refresh(TIMEOUT_SECONDS);
      return Trust.of(client.cluster(), group.chain());
    } catch (TimeoutException e) {
      throw new CommandFailure(
          "the current view is unknown: "
              + e.getMessage()
              + ". See 'lockstep status', or give --offline");
    }
  }
}
