package dev.lockstep.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.LogReader;
import dev.lockstep.storage.ReplicaLog;
import dev.lockstep.storage.StateCopy;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A replica as a process on this machine; a {@link PidFile} in its folder says which. */
public final class LocalReplica {
  private static final String PID_FILE = "replica.pid";
  private static final String LOG_FILE = "replica.log";
  private static final int ANSWER_MILLIS = 2_000;

  /** Tests replace it to run many groups in one JVM. */
  static volatile Launcher launcher = new ProcessLauncher();

  private final Path folder;
  private final ReplicaDirectory directory;
  private final String cluster;
  private final ReplicaSettings settings;
  private final PidFile pidFile;

  /** Where the output of the process begins that this object started. */
  private long logStart;

  LocalReplica(ReplicaDirectory directory) {
    this.directory = directory;
    folder = directory.path();
    cluster = directory.cluster().id();
    settings = directory.settings();
    pidFile = new PidFile(folder.resolve(PID_FILE));
  }

  /** The replica in a folder. Its keys are not read. */
  static LocalReplica in(Path folder) throws IOException {
    return new LocalReplica(ReplicaDirectory.openWithoutKeys(folder));
  }

  ReplicaDirectory directory() {
    return directory;
  }

  /** Whether it was removed from the group and has stopped for good, or is about to. */
  boolean isRetired() {
    return directory.isRetired();
  }

  /** The service that is recorded with its data, else the one that it is running now. */
  Optional<ServiceRecord> service() throws IOException {
    Optional<ServiceRecord> recorded =
        settings.data().isEmpty() ? Optional.empty() : ServiceRecord.read(settings.data().get());
    if (recorded.isPresent()) {
      return recorded;
    }
    Answer answer = ask();
    return answer.statusOrNull() == null
        ? Optional.empty()
        : Optional.of(new ServiceRecord(answer.service(), ""));
  }

  /** Whether it is one of the first members, and as {@code init} made it. Lost data is not new. */
  boolean isNew() throws IOException {
    View first = directory.cluster().view();
    if (!first.contains(id()) || !directory.views().chain().isEmpty()) {
      return false;
    }
    return settings.data().isEmpty()
        || new LogReader(settings.data().get(), first.codecLimits()).header() != null
            && StateCopy.isUnused(settings.data().get());
  }

  /** Its number. */
  public int id() {
    return settings.id();
  }

  Path log() {
    return folder.resolve(LOG_FILE);
  }

  /** The running process that was started from here. */
  Optional<ProcessHandle> process() throws IOException {
    return launcher.process(this);
  }

  /** Whether some process works on its data, whoever started that. */
  boolean isInUse() throws IOException {
    return settings.data().isPresent() && ReplicaLog.isInUse(settings.data().get());
  }

  /** Its folder. */
  public Path folder() {
    return folder;
  }

  /**
   * Starts it in the background.
   *
   * @param arguments of the {@code lockstep} command that runs it
   */
  ProcessHandle start(List<String> arguments) throws IOException {
    logStart = Files.exists(log()) ? Files.size(log()) : 0;
    return launcher.start(this, arguments);
  }

  PidFile pidFile() {
    return pidFile;
  }

  void forget() throws IOException {
    pidFile.forget();
  }

  /** What it said last. */
  String lastWords() throws IOException {
    return ProcessLog.lastWords(log(), logStart);
  }

  /**
   * What answers at its admin endpoint.
   *
   * @param statusOrNull what the replica says of itself; null if it does not answer
   * @param strangerOrNull who answers instead, in words; null if nobody does
   */
  record Answer(JsonNode statusOrNull, String strangerOrNull) {
    private static final Answer NONE = new Answer(null, null);

    /** Whether this process says that it takes part. */
    boolean isHealthy() {
      return statusOrNull != null && statusOrNull.path("healthy").asBoolean();
    }

    /** The class of the service that it runs. */
    String service() {
      return Text.printable(statusOrNull.path("service").asText());
    }

    /** Whether it is this process that answers. */
    boolean isOf(ProcessHandle process) {
      return statusOrNull != null && statusOrNull.path("process").asLong(-1) == process.pid();
    }
  }

  /** Asks it; none if nothing answers within two seconds. */
  Answer ask() throws IOException {
    HttpURLConnection connection;
    try {
      String host = settings.adminHost();
      connection =
          (HttpURLConnection)
              new URI("http", null, host, settings.adminPort(), "/status", null, null)
                  .toURL()
                  .openConnection();
    } catch (URISyntaxException e) {
      throw new IOException(
          folder + ": admin.host is " + settings.adminHost() + ", which is no host", e);
    }
    connection.setConnectTimeout(ANSWER_MILLIS);
    connection.setReadTimeout(ANSWER_MILLIS);
    try (InputStream in = connection.getInputStream()) {
      JsonNode status = new ObjectMapper().readTree(in);
      boolean isIts =
          status.path("replica").asInt(-1) == id()
              && status.path("cluster").asText().equals(cluster);
      return isIts ? new Answer(status, null) : new Answer(null, stranger(status));
    } catch (JsonProcessingException | FileNotFoundException e) {
      return new Answer(null, stranger(MissingNode.getInstance()));
    } catch (IOException e) {
      return Answer.NONE;
    } finally {
      connection.disconnect();
    }
  }

  private String stranger(JsonNode status) {
    return "port "
        + settings.adminPort()
        + " answers for "
        + (status.path("cluster").isTextual()
            ? "replica "
                + status.path("replica").asText()
                + " of cluster "
                + Text.printable(status.path("cluster").asText())
            : "another program");
  }
}
