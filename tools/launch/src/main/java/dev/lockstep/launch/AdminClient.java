package dev.lockstep.launch;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReplicaSettings;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads {@code /status} from the admin endpoint of a replica. */
@NullMarked
public final class AdminClient {
  private static final int TIMEOUT_MILLIS = 2_000;

  /** A replica keeps this file of its data folder open. */
  private static final String LOCK = "lock";

  private AdminClient() {}

  /**
   * What answered at the admin port.
   *
   * @param statusOrNull the replica's status; null if it does not answer
   * @param strangerOrNull describes what answers in its place; null if nothing does
   */
  public record Answer(@Nullable JsonNode statusOrNull, @Nullable String strangerOrNull) {
    /** Whether the replica reports that it is ready. */
    public boolean isHealthy() {
      return statusOrNull != null && statusOrNull.path("healthy").asBoolean();
    }

    /** Whether it would be ready if it had not diverged. */
    public boolean takesPart() {
      return isHealthy() || (statusOrNull != null && statusOrNull.path("takesPart").asBoolean());
    }

    /** Where its effects differ from those of the others, if that makes it unhealthy. */
    public Optional<String> divergence() {
      return statusOrNull != null && statusOrNull.hasNonNull("diverged")
          ? Optional.of(printable(statusOrNull.path("diverged")))
          : Optional.empty();
    }

    /** Why it is not ready, in its own words; empty if it does not say. */
    public String hindrances() {
      return statusOrNull == null
          ? ""
          : statusOrNull.path("conditions").findParents("code").stream()
              .filter(each -> each.path("severity").asText().equals("unavailable"))
              .map(each -> printable(each.path("message")))
              .collect(Collectors.joining("; "));
    }

    /** The class of the service that it runs; empty if it does not answer. */
    public String service() {
      return statusOrNull == null ? "" : printable(statusOrNull.path("service"));
    }

    /** Whether this process answered. */
    public boolean isOf(ProcessHandle process) {
      return statusOrNull != null && statusOrNull.path("process").asLong(-1) == process.pid();
    }
  }

  /** Asks a replica. Connecting and reading each time out after 2 s. */
  public static Answer status(ReplicaDirectory replica) throws IOException {
    Answer answer = statusOfAnyCopy(replica);
    return isOfAnotherCopy(answer, replica)
        ? new Answer(
            null,
            "port %d answers for another copy of this folder"
                .formatted(replica.settings().adminPort()))
        : answer;
  }

  /**
   * Throws if the replica runs from another copy of its folder. A second process would fail at the
   * ports, but might first empty a database that both name.
   */
  public static void refuseCopy(ReplicaDirectory replica) throws IOException {
    Answer answer = statusOfAnyCopy(replica);
    boolean isUnused = replica.settings().data().isPresent() && !hasRun(replica);
    if (isUnused ? answer.statusOrNull() != null : isOfAnotherCopy(answer, replica)) {
      throw runsElsewhere(replica);
    }
  }

  /**
   * Throws if this is a copy, with data, of the folder from which the group runs. A change that is
   * rehearsed there would reach the real group.
   */
  public static void refuseCopy(ClusterDirectory cluster) throws IOException {
    ReplicaDirectory copied = null;
    for (Path folder : cluster.replicas()) {
      try {
        ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(folder);
        if (!hasRun(replica)) {
          continue;
        }
        Answer answer = statusOfAnyCopy(replica);
        if (isOfAnotherCopy(answer, replica)) {
          copied = replica;
        } else if (answer.statusOrNull() != null) {
          return;
        }
      } catch (IOException e) {
        continue; // a replica with a damaged folder must stay replaceable
      }
    }
    if (copied != null) {
      throw runsElsewhere(copied);
    }
  }

  private static boolean hasRun(ReplicaDirectory replica) {
    return replica.settings().data().filter(data -> Files.exists(data.resolve(LOCK))).isPresent();
  }

  private static IOException runsElsewhere(ReplicaDirectory replica) {
    return new IOException(
        "replica %d already runs from another copy of %s; use that folder, or stop it there first"
            .formatted(replica.settings().id(), replica.path()));
  }

  /** In another container the id names some other process, so a folder in use is never a copy. */
  private static boolean isOfAnotherCopy(Answer answer, ReplicaDirectory replica)
      throws IOException {
    JsonNode status = answer.statusOrNull();
    Optional<Path> data = replica.settings().data();
    return status != null
        && data.isPresent()
        && ProcessTable.holdsAnother(status.path("process").asLong(-1), data.get().resolve(LOCK))
        && !ReplicaProcesses.isInUse(replica);
  }

  /** As {@link #status}, but the replica may run from another copy of its folder. */
  public static Answer statusOfAnyCopy(ReplicaDirectory replica) throws IOException {
    ReplicaSettings settings = replica.settings();
    HttpURLConnection connection;
    try {
      URI uri =
          new URI(
              "http",
              null,
              dialed(settings.adminHost()),
              settings.adminPort(),
              "/status",
              null,
              null);
      connection = (HttpURLConnection) uri.toURL().openConnection();
    } catch (URISyntaxException e) {
      throw new IOException(
          replica.path()
              + ": admin.host is "
              + settings.adminHost()
              + ", which is not a valid host",
          e);
    }
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream in = connection.getInputStream()) {
      JsonNode status = new ObjectMapper().readTree(in);
      boolean isExpected =
          status.path("replica").asInt(-1) == settings.id()
              && status.path("cluster").asText().equals(replica.cluster().id());
      return isExpected ? new Answer(status, null) : stranger(settings, status);
    } catch (JsonProcessingException | FileNotFoundException e) {
      return stranger(settings, MissingNode.getInstance());
    } catch (IOException e) {
      return new Answer(null, null);
    } finally {
      connection.disconnect();
    }
  }

  /** Java dials a wildcard address by the machine's own name, which need not resolve. */
  private static String dialed(String host) {
    return host.equals("0.0.0.0") || host.equals("::") ? "127.0.0.1" : host;
  }

  private static Answer stranger(ReplicaSettings settings, JsonNode status) {
    String who =
        status.path("cluster").isTextual()
            ? "replica %s of cluster %s"
                .formatted(printable(status.path("replica")), printable(status.path("cluster")))
            : "another program";
    return new Answer(null, "port " + settings.adminPort() + " answers for " + who);
  }

  private static String printable(JsonNode value) {
    return ProcessLog.printable(value.asText());
  }
}
