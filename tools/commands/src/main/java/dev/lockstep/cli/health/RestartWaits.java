package dev.lockstep.cli.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Text;
import dev.lockstep.config.StopCheck;
import dev.lockstep.config.Units;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.ProgressWatch;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The waits before and after the restart of one replica. */
@NullMarked
public record RestartWaits(ReplicaSource source, PrintWriter out) {
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Longer than a client's longest pause between two attempts, and one attempt. */
  private static final Duration CLIENTS_PATIENCE = Duration.ofSeconds(12);

  /**
   * Waits until the replica may be stopped: others may be just coming back.
   *
   * @param seconds the longest time without progress
   * @param refusal follows the replica's name in the message of the failure
   */
  public StopCheck awaitMayStop(int id, int seconds, String refusal)
      throws IOException, InterruptedException {
    return require(id, lastCheck(id, seconds), refusal);
  }

  /** Throws {@link CommandFailure} unless the replica may stop. */
  static StopCheck require(int id, Optional<StopCheck> check, String refusal) {
    if (check.isEmpty()) {
      throw new CommandFailure(
          "replica " + id + " does not answer or is not ready. See 'lockstep status'");
    } else if (!check.get().mayStop()) {
      throw new CommandFailure(
          "replica %d %s: replicas %s are down or behind or have diverged or cannot vote, and the rest would not form a quorum. See 'lockstep status'"
              .formatted(id, refusal, check.get().unavailable()));
    }
    return check.get();
  }

  /** The first check that lets it stop, or else the last one. */
  Optional<StopCheck> lastCheck(int id, int seconds) throws IOException, InterruptedException {
    ProgressWatch watch = new ProgressWatch(Duration.ofSeconds(seconds));
    long began = System.nanoTime();
    boolean isAnnounced = false;
    while (true) {
      ReplicaSource.Sighting now = look(watch);
      Optional<StopCheck> check = now.stopCheck(id);
      if (check.isPresent() && check.get().mayStop()) {
        return check;
      } else if (watch.hasStalled()) {
        Optional.ofNullable(now.answer(id).statusOrNull())
            .ifPresent(status ->
                HealthLines.sentences(status).forEach(each -> say(id, Text.printable(each))));
        return check;
      } else if (!isAnnounced && System.nanoTime() - began > QUIET_NANOS) {
        isAnnounced = true;
        say(id, "waits up to " + seconds + " s until it is ready and can be spared");
      }
      pause();
    }
  }

  /**
   * Whether it is soon so close to the others that it can vote with them, and reaches as many as
   * before: when the next one is ended, the group may need each that is left.
   */
  public boolean hasCaughtUp(StopCheck before, int seconds)
      throws IOException, InterruptedException {
    List<Integer> members = before.available().stream().filter(before.view()::contains).toList();
    ProgressWatch watch = new ProgressWatch(Duration.ofSeconds(seconds));
    while (!watch.hasStalled()) {
      AdminClient.Answer answer = look(watch).answer(before.replica());
      JsonNode status = answer.statusOrNull();
      if (status != null
          && answer.takesPart()
          && Redundancy.ids(status.path("connected")).containsAll(members)
          && status.path("lag").asLong() == 0) {
        return true;
      }
      pause();
    }
    return false;
  }

  /** How many client identities are connected to it. */
  public int clients(int id) throws IOException {
    return status(id).path("clients").asInt();
  }

  /**
   * Waits until its clients are back, because they need it while the next replica is away. Some may
   * have ended meanwhile, so it needs no more than another replica has, and waits only while more
   * arrive.
   *
   * @param before how many it had before its restart
   */
  public void awaitClients(int id, int before) throws IOException, InterruptedException {
    awaitClients(id, before, CLIENTS_PATIENCE);
  }

  void awaitClients(int id, int before, Duration patience)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    long roseAt = began;
    int most = 0;
    boolean isAnnounced = false;
    while (true) {
      ReplicaSource.Sighting now = source.look();
      int back = clients(now, id).findAny().orElse(0);
      int ofOthers =
          now.replicas().stream()
              .filter(other -> other != id)
              .flatMapToInt(other -> clients(now, other))
              .max()
              .orElse(before);
      int wanted = Math.min(before, ofOthers);
      if (back >= wanted - wanted / 100) {
        return;
      } else if (back > most) {
        most = back;
        roseAt = System.nanoTime();
      } else if (System.nanoTime() - roseAt > patience.toNanos()) {
        say(id, "only %d of its %d clients are back, and no more arrive".formatted(back, wanted));
        return;
      }
      if (!isAnnounced && System.nanoTime() - began > QUIET_NANOS) {
        isAnnounced = true;
        say(id, "waits for its clients: %d of %d are back".formatted(back, wanted));
      }
      pause();
    }
  }

  private static IntStream clients(ReplicaSource.Sighting now, int id) {
    return Stream.ofNullable(now.answer(id).statusOrNull())
        .mapToInt(status -> status.path("clients").asInt());
  }

  /** For so long after its restart a replica cannot help to replace the leader (RULES 47). */
  public void outwaitLease(int id) throws IOException, InterruptedException {
    long micros = status(id).path("leaseMicros").asLong();
    if (micros > 0) {
      say(
          id,
          "waits " + Units.DURATION.format(micros) + " for leases from before its restart to end");
      TimeUnit.MICROSECONDS.sleep(micros);
    }
  }

  /** A missing node if it does not answer. */
  public JsonNode status(int id) throws IOException {
    return Objects.requireNonNullElse(
        source.look().answer(id).statusOrNull(), MissingNode.getInstance());
  }

  public ReplicaSource.Sighting look(ProgressWatch watch) throws IOException {
    ReplicaSource.Sighting now = source.look();
    now.report(watch, this::say);
    return now;
  }

  public void pause() throws InterruptedException {
    Thread.sleep(source.pause().toMillis());
  }

  public void say(int id, String text) {
    out.println("replica " + id + ": " + text);
    out.flush();
  }
}
