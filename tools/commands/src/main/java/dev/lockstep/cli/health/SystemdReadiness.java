package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.OtherProgram;
import java.io.IOException;
import java.time.Duration;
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

  /** Nor must one that is unavailable for any other reason, or that replays a long log. */
  private static final Duration LONGEST_START = Duration.ofMinutes(5);

  /** Runs {@code systemd-notify}. */
  interface Notifier {
    void send(List<String> options) throws IOException, InterruptedException;
  }

  /** Asks the replica's admin endpoint. */
  interface Question {
    AdminClient.Answer ask() throws IOException;
  }

  private final Notifier notifier;
  private final Consumer<String> warnings;
  private boolean hasWarned;

  SystemdReadiness(Notifier notifier, Consumer<String> warnings) {
    this.notifier = notifier;
    this.warnings = warnings;
  }

  /** Does nothing unless systemd has asked for it. */
  public static void watch(LocalReplica replica, Consumer<String> warnings) {
    String socket = System.getenv(SOCKET);
    if (socket == null) {
      return;
    }
    SystemdReadiness readiness = new SystemdReadiness(options -> notify(socket, options), warnings);
    Thread thread =
        new Thread(
            () -> {
              try {
                if (replica.directory().settings().adminPort() == ReplicaSettings.NO_ADMIN) {
                  readiness.sendReady("Started; it has no admin endpoint that could tell more");
                } else {
                  readiness.report(replica::ask, LONGEST_START);
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "lockstep-systemd");
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns when systemd knows that the start has ended. */
  void report(Question replica, Duration longest) throws InterruptedException {
    String outcome;
    try {
      outcome = awaitReady(replica, longest);
    } catch (IOException e) {
      outcome = "Started, but cannot be asked: " + e.getMessage();
    }
    sendReady(outcome);
  }

  private String awaitReady(Question replica, Duration longest)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    String told = "";
    int alone = 0;
    while (alone < POLLS_WITHOUT_QUORUM) {
      if (System.nanoTime() - began > longest.toNanos()) {
        return "Started, but does not take part yet; see 'lockstep status'";
      }
      AdminClient.Answer answer = replica.ask();
      JsonNode status = answer.statusOrNull();
      if (status != null && answer.isOf(ProcessHandle.current())) {
        if (answer.takesPart()) {
          return "Started, and took part";
        } else if (!answer.hindrances().equals(told)) {
          told = answer.hindrances();
          send("--status=" + told);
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

  private void sendReady(String status) throws InterruptedException {
    long pause = POLL_MILLIS;
    while (!send("--ready", "--status=" + status)) {
      Thread.sleep(pause);
      pause = Math.min(2 * pause, LONGEST_START.toMillis());
    }
  }

  private boolean send(String... options) throws InterruptedException {
    try {
      notifier.send(List.of(options));
      return true;
    } catch (IOException e) {
      if (!hasWarned) {
        hasWarned = true;
        warnings.accept("A message to systemd is lost: " + e.getMessage() + ".");
      }
      return false;
    }
  }

  private static void notify(String socket, List<String> options)
      throws IOException, InterruptedException {
    List<String> command = Stream.concat(Stream.of("systemd-notify"), options.stream()).toList();
    if (OtherProgram.start(command, Map.of("NOTIFY_SOCKET", socket)).waitFor() != 0) {
      throw new IOException("systemd-notify has failed");
    }
  }
}
