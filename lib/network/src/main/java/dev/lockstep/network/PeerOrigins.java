package dev.lockstep.network;

import dev.lockstep.network.wire.Greeting;
import dev.lockstep.protocol.bytes.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * What the peers' recent greetings say of their generations and processes. A greeting is evidence
 * only about the holder of the key that it came with. Any thread.
 */
@NullMarked
final class PeerOrigins {
  /** Many times the longest pause of a dialer, which renews the evidence while its cause lasts. */
  static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int PROCESSES_PER_PEER = 8;

  /**
   * The last hello of a process that has ended may be read after one of its successor, so a single
   * return proves nothing.
   */
  private static final int RETURNS_OF_A_CLONE = 2;

  /** A process, and how often it has greeted again after another one. */
  private record Sighting(long process, int returns, long at) {}

  private final Digest cluster;
  private final Digest generation;
  private final LongSupplier nanos;
  private final Map<Integer, Long> otherGenerationAt = new HashMap<>();

  /** For each peer, the latest last. */
  private final Map<Integer, List<Sighting>> sightings = new HashMap<>();

  /** For each peer that this replica dials, the process that accepted it last. */
  private final Map<Integer, Long> answered = new HashMap<>();

  PeerOrigins(Digest cluster, Digest generation, LongSupplier nanos) {
    this.cluster = cluster;
    this.generation = generation;
    this.nanos = nanos;
  }

  /** Takes a greeting whose sender has proven to hold this replica's key. */
  synchronized void onGreeting(int replica, Greeting greeting) {
    if (greeting instanceof Greeting.Refusal refusal) {
      onGeneration(replica, refusal.generation());
    } else if (greeting instanceof Greeting.ReplicaHello hello
        && hello.group().cluster().equals(cluster)) {
      onGeneration(replica, hello.generation());
      if (hello.process() != 0) {
        onProcess(replica, hello.process());
      }
    }
  }

  /** Takes such a greeting that answers this replica's own. */
  synchronized void onAnswer(int replica, Greeting answer) {
    onGreeting(replica, answer);
    if (answer instanceof Greeting.ReplicaHello hello && hello.process() != 0) {
      answered.put(replica, hello.process());
    }
  }

  /** The connection with the process that answered last is still open, which is like a greeting. */
  synchronized void onStillConnected(int replica) {
    Long process = answered.get(replica);
    if (process != null) {
      onProcess(replica, process);
    }
  }

  private void onGeneration(int replica, Digest theirs) {
    if (theirs.equals(generation)) {
      otherGenerationAt.remove(replica);
    } else if (!theirs.equals(Digest.ZERO) && !generation.equals(Digest.ZERO)) {
      otherGenerationAt.put(replica, nanos.getAsLong());
    }
  }

  private void onProcess(int replica, long process) {
    List<Sighting> seen = sightings.computeIfAbsent(replica, any -> new ArrayList<>());
    seen.removeIf(each -> !isRecent(each.at()));
    int returns = 0;
    for (int i = 0; i < seen.size(); i++) {
      if (seen.get(i).process() == process) {
        int step = i == seen.size() - 1 ? 0 : 1;
        returns = Math.min(RETURNS_OF_A_CLONE, seen.remove(i).returns() + step);
        break;
      }
    }
    if (seen.size() == PROCESSES_PER_PEER) {
      seen.remove(0);
    }
    seen.add(new Sighting(process, returns, nanos.getAsLong()));
  }

  synchronized boolean isOfAnotherGeneration(int replica) {
    Long at = otherGenerationAt.get(replica);
    return at != null && isRecent(at);
  }

  synchronized boolean isCloned(int replica) {
    return sightings.getOrDefault(replica, List.of()).stream()
            .filter(each -> each.returns() == RETURNS_OF_A_CLONE && isRecent(each.at()))
            .count()
        > 1;
  }

  private boolean isRecent(long at) {
    return nanos.getAsLong() - at < MEMORY_NANOS;
  }
}
