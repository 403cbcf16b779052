package dev.lockstep.cli.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.CoreCommand;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.Shutdown;
import dev.lockstep.cli.health.SystemdReadiness;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep replica} command. */
@Command(
    name = "replica",
    description = {
      "Run one replica of a cluster, until it is stopped (Ctrl-C, SIGTERM).",
      "The replicas of a cluster may be started in any order. The exit code is 1"
          + " if the replica stopped by itself, 2 for bad input, and 3 if the JVM ran"
          + " out of memory. A replica that is removed from the group erases its"
          + " signing key and exits with 0; started again, it exits with 4."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class ReplicaCommand implements Callable<Integer> {
  private static final int STOPPED_BY_ITSELF = 1;

  /** A code of its own, so that a supervisor can be told not to try again. */
  public static final int RETIRED = 4;

  /** How long a removed replica tells clients where the group is now. */
  private static final int GRACE_SECONDS = 10;

  @Parameters(
      paramLabel = "DIR",
      description = "The folder of the replica, as 'lockstep init' made it, like demo/replica-0.")
  private Path directory;

  @Mixin private ServiceOptions service;

  @Option(
      names = ServiceOptions.FIRST_CLASSPATH,
      paramLabel = "PATH",
      description =
          "For a supervisor: the class path of a replica that has recorded none yet. Unlike"
              + " --classpath, it gives way to the one that 'lockstep roll' records.")
  private String firstClasspath;

  @Mixin private ChangedResultsOption changed;

  @Option(
      names = "--print-config",
      description = "Print the configuration in the folder's files, with defaults, and exit.")
  private boolean printConfig;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ReplicaCommand() {}

  @Override
  public Integer call() throws IOException {
    ReplicaDirectory found = ReplicaDirectory.openWithoutKeys(directory);
    if (found.isRetired() && !printConfig) {
      retire(found); // it may have been stopped before the key was erased
      report(found.retirementNotice() + ".");
      return RETIRED;
    }
    ReplicaDirectory opened = found.isRetired() ? found : ReplicaDirectory.open(directory);
    Applications.checkUse(CoreCommand.REPLICA, directory);
    if (printConfig) {
      PrintWriter out = spec.commandLine().getOut();
      out.print(opened.effective());
      out.flush();
      return 0;
    }
    SystemdReadiness.watch(new LocalReplica(opened), this::report);
    Optional<NodeProcesses> nodes = Applications.nodes(directory, opened.cluster());
    if (nodes.isPresent()) {
      ServiceOptions.refuseAll(spec);
      CommandLine own = spec.commandLine();
      return new CommandLine(nodes.get().command())
          .setOut(own.getOut())
          .setErr(own.getErr())
          .setExecutionExceptionHandler(own.getExecutionExceptionHandler())
          .execute(directory.toAbsolutePath().toString());
    }
    if (System.getenv("LOCKSTEP_LOG") == null) {
      ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.INFO);
    }
    LocalReplica local = new LocalReplica(opened);

    return run(opened, withFirstClasspath(service.choose(local), opened.path()));
  }

  /** A replica that has lost its data goes on with the code that it ran last. */
  private ChosenService withFirstClasspath(ChosenService chosen, Path folder) throws IOException {
    if (firstClasspath == null || !chosen.isOwn() || !chosen.named().classpath().isEmpty()) {
      return chosen;
    }
    String name = chosen.named().service();
    ServiceRecord code =
        ServiceRecord.read(folder)
            .filter(last -> last.service().equals(name) && !last.classpath().isEmpty())
            .orElse(new ServiceRecord(name, ChosenService.absolute(firstClasspath)));
    return new ChosenService(code, chosen.isChange(), chosen.acceptsFindings());
  }

  /** Records the service before it can write anything, and takes that back if it does not start. */
  private ServiceReplica start(ReplicaDirectory opened, ChosenService chosen) throws IOException {
    ServiceReplica.Builder builder;
    try {
      builder = chosen.replica(opened);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
    changed.code().ifPresent(builder::acceptChangedResults);
    if (chosen.acceptsFindings()) {
      builder.acceptFindings();
    }
    Path data = opened.settings().data().orElseThrow(); // replica.yaml always names one
    KeptCode.in(data).ifPresent(builder::earlierCode);
    Optional<ServiceRecord> before = ServiceRecord.read(data);
    if (ReplicaLog.isInUse(data)) {
      return builder.start();
    } else if (before.equals(Optional.of(chosen.named()))) {
      return startAndKeep(builder, chosen, data);
    }
    chosen.named().write(data);
    try {
      return startAndKeep(builder, chosen, data);
    } catch (IOException | RuntimeException e) {
      if (before.isPresent()) {
        before.get().write(data);
      } else {
        Files.deleteIfExists(data.resolve(ServiceRecord.FILE));
      }
      throw e;
    }
  }

  private static ServiceReplica startAndKeep(
      ServiceReplica.Builder builder, ChosenService chosen, Path data) throws IOException {
    try (KeptCode code = KeptCode.prepare(data, chosen)) {
      ServiceReplica replica = builder.start();
      code.commit();
      return replica;
    }
  }

  /** A start without the data's volume then knows that the group is not new. */
  private void recordBesideData(Path folder, ServiceRecord service) {
    try {
      if (Files.isWritable(folder) && !ServiceRecord.read(folder).equals(Optional.of(service))) {
        service.write(folder);
      }
    } catch (IOException e) {
      report("the service is not recorded in %s (%s).".formatted(folder, e.getMessage()));
    }
  }

  private void retire(ReplicaDirectory opened) {
    try {
      opened.retire();
    } catch (IOException e) {
      report(
          "%s cannot be retired (%s); destroy its signing-key.pem by hand."
              .formatted(opened.path(), e));
    }
  }

  private void report(String sentence) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("lockstep: " + sentence);
    err.flush();
  }

  private int run(ReplicaDirectory opened, ChosenService chosen) throws IOException {
    int id;
    String reason;
    boolean retired;
    try (ServiceReplica replica = start(opened, chosen)) {
      id = replica.id();
      recordBesideData(opened.path(), chosen.named());
      Thread closing = new Thread(() -> end(replica), "lockstep-shutdown");
      Runtime.getRuntime().addShutdownHook(closing);
      replica
          .whenRetired()
          .thenRun(() -> retire(opened))
          .thenRunAsync(
              replica::close, CompletableFuture.delayedExecutor(GRACE_SECONDS, TimeUnit.SECONDS));
      reason = awaitStop(replica);
      retired = replica.whenRetired().isDone();
      if (Shutdown.hasBegun(closing)) {
        return 0;
      }
    }
    if (retired) {
      spec.commandLine().getOut().println("replica " + id + " has left the group");
      spec.commandLine().getOut().flush();
      return 0;
    }
    // Last, so that it is what 'lockstep up' shows of the log.
    report("replica " + id + " stopped: " + reason);
    return reason.contains(OutOfMemoryError.class.getName())
        ? OutOfMemoryExit.CODE
        : STOPPED_BY_ITSELF;
  }

  /** Returns why the replica stopped. An interrupt stops it, as a signal does. */
  private static String awaitStop(ServiceReplica replica) {
    try {
      return replica.whenStopped().get();
    } catch (InterruptedException e) {
      end(replica);
      Thread.currentThread().interrupt();
      return "it was interrupted";
    } catch (ExecutionException e) {
      throw new IllegalStateException("a replica always stops with a reason", e);
    }
  }

  private static void end(ServiceReplica replica) {
    replica.handOver();
    replica.close();
  }
}
