package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.OtherProgram;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Tells systemd when a replica is ready, for a unit of {@code Type=notify}. The JDK has no datagram
 * sockets of the Unix domain, so {@code systemd-notify} sends the message.
 */
@NullMarked
public final class SystemdReadiness {
  /**
   * The launcher renames {@code NOTIFY_SOCKET} to this. Otherwise a database that the replica
   * starts would report for the unit.
   */
  private static final String SOCKET = "LOCKSTEP_NOTIFY_SOCKET";

  private static final long POLL_MILLIS = 250;

  /** The first replicas of a group must not hold up their machines' start until the others run. */
  private static final int POLLS_WITHOUT_QUORUM = 40;

  private SystemdReadiness() {}

  /** Does nothing unless systemd has asked for it. */
  public static void watch(LocalReplica replica, Consumer<String> warnings) {
    String socket = System.getenv(SOCKET);
    if (socket == null) {
      return;
    }
    Thread thread =
        new Thread(
            () -> {
              try {
                send(socket, "--ready", "--status=" + awaitReady(replica, socket));
              } catch (IOException | InterruptedException e) {
                warnings.accept(
                    "systemd does not learn that the replica is ready: " + e.getMessage() + ".");
              }
            },
            "lockstep-systemd");
    thread.setDaemon(true);
    thread.start();
  }

  private static String awaitReady(LocalReplica replica, String socket)
      throws IOException, InterruptedException {
    if (replica.directory().settings().adminPort() == ReplicaSettings.NO_ADMIN) {
      return "Started; it has no admin endpoint that could tell more";
    }
    String told = "";
    int alone = 0;
    while (alone < POLLS_WITHOUT_QUORUM) {
      AdminClient.Answer answer = replica.ask();
      JsonNode status = answer.statusOrNull();
      if (status != null && answer.isOf(ProcessHandle.current())) {
        if (answer.takesPart()) {
          return "Started, and took part";
        } else if (!answer.hindrances().equals(told)) {
          told = answer.hindrances();
          send(socket, "--status=" + told);
        }
        alone =
            status.path("conditions").findValuesAsText("code").contains("no_quorum")
                ? alone + 1
                : 0;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return "Started before a quorum of the group";
  }

  private static void send(String socket, String... options)
      throws IOException, InterruptedException {
    List<String> command = Stream.concat(Stream.of("systemd-notify"), Stream.of(options)).toList();
    if (OtherProgram.start(command, Map.of("NOTIFY_SOCKET", socket)).waitFor() != 0) {
      throw new IOException("systemd-notify has failed");
    }
  }
}
