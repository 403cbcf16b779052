package dev.lockstep.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.LocalProcesses;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.DivergedData;
import dev.lockstep.storage.DivergenceMarks;
import dev.lockstep.storage.LogReader;
import dev.lockstep.storage.RunningCommand;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A replica whose folder is on this machine, as the commands see it. */
public final class LocalReplica {
  private final ReplicaDirectory directory;
  private final ReplicaSettings settings;

  public LocalReplica(ReplicaDirectory directory) {
    this.directory = directory;
    settings = directory.settings();
  }

  /** The replica in a folder. Its keys are not read. */
  static LocalReplica in(Path folder) throws IOException {
    return new LocalReplica(ReplicaDirectory.openWithoutKeys(folder));
  }

  public ReplicaDirectory directory() {
    return directory;
  }

  /** Whether it was removed from the group and has stopped for good, or is about to. */
  public boolean isRetired() {
    return directory.isRetired();
  }

  /** The service that is recorded with its data, else the one that it is running now. */
  public Optional<ServiceRecord> service() throws IOException {
    Optional<ServiceRecord> recorded =
        settings.data().isEmpty() ? Optional.empty() : ServiceRecord.read(settings.data().get());
    if (recorded.isPresent()) {
      return recorded;
    }
    AdminClient.Answer answer = ask();
    return answer.statusOrNull() == null
        ? Optional.empty()
        : Optional.of(new ServiceRecord(answer.service(), ""));
  }

  /** Whether it is one of the first members, and as {@code init} made it. Lost data is not new. */
  public boolean isNew() throws IOException {
    View first = directory.cluster().view();
    if (!first.contains(id()) || !directory.views().chain().isEmpty()) {
      return false;
    }
    return settings.data().isEmpty()
        || new LogReader(settings.data().get(), first.codecLimits()).header() != null
            && StateCopy.isUnused(settings.data().get());
  }

  /** Its data folder, if that exists. */
  public Optional<Path> data() {
    return settings.data().filter(Files::isDirectory);
  }

  /** The instance of its newest checkpoint, or 0. */
  public long checkpoint() throws IOException {
    if (data().isEmpty()) {
      return 0;
    }
    try (CheckpointReader newest =
        CheckpointStore.readNewest(data().get(), directory.cluster().clusterDigest())) {
      return newest == null ? 0 : newest.manifest().instance();
    }
  }

  /** Where it has found its effects to differ from those of the others. It need not run. */
  public Divergence divergence() throws IOException {
    return data().isEmpty() ? Divergence.NONE : DivergenceMarks.read(data().get());
  }

  /** The command in which it is stuck, also during its replay, or in which its process ended. */
  public Optional<RunningCommand> unfinished() throws IOException {
    Optional<RunningCommand> found =
        data().isEmpty() ? Optional.empty() : CommandMarker.read(data().get());
    if (found.isEmpty() || !isInUse()) {
      return found;
    }
    // An earlier release leaves the file as it finds it, so an answer counts for more.
    JsonNode status = found.get().stuck() ? ask().statusOrNull() : null;
    return found.filter(
        command -> command.stuck() && (status == null || status.hasNonNull("stuck")));
  }

  /** Names that command with its stack, if there is one, and a pending repair. */
  public void printUnfinished(PrintWriter out) throws IOException {
    if (data().filter(DivergedData::isMarked).isPresent()) {
      out.printf("Replica %d: its repair waits for its next start.%n", id()).flush();
    }
    Optional<RunningCommand> command = unfinished();
    if (command.isPresent()) {
      out.printf(
          "Replica %d: %s %s%n",
          id(),
          isInUse() ? RunningCommand.STUCK + " in" : "its process ended during",
          command.get().describeWithStack());
      out.flush();
    }
  }

  /** Its number. */
  public int id() {
    return settings.id();
  }

  /** The replica as a process that is to be found or stopped. */
  ProcessSpec spec() {
    try {
      return Applications.nodes(directory.path(), directory.cluster())
          .map(nodes -> nodes.of(directory))
          .orElseGet(() -> ReplicaProcesses.existing(directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Where the process that is started from here logs. */
  public Path log() {
    return spec().logFile();
  }

  /** The running process that was started from here. */
  public Optional<ProcessHandle> process() throws IOException {
    return BackgroundProcesses.find(spec());
  }

  /** Whether a {@code roll} has begun to restart it, and has not seen it ready. */
  public boolean isRestartUnfinished() {
    return LocalProcesses.isRestartUnfinished(spec());
  }

  /** Whether some process works on its data, whoever started that. */
  public boolean isInUse() throws IOException {
    return ReplicaProcesses.isInUse(directory);
  }

  /** Its folder. */
  public Path folder() {
    return directory.path();
  }

  /** Asks its admin endpoint. */
  public AdminClient.Answer ask() throws IOException {
    return AdminClient.status(directory);
  }
}
