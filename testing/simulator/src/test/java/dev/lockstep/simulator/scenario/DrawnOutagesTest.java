package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.simulator.script.ScriptedReplica;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** More than f members fail in drawn ways, for a drawn time. Then just enough of them return. */
class DrawnOutagesTest {
  private static final long BOUND_MILLIS = 15 * Timing.defaults().requestTimeout() / 2_000;

  private static final long LEASE_MILLIS = 5_000;

  private enum Failure {
    CRASH,
    PAUSE,
    CUT,
    DEAF,
    MUTE,
    DISK,
    CLOCK
  }

  @Test
  void writesResumeWithinSevenAndAHalfBaseTimeouts() {
    check(0, 20);
  }

  /** Trace F114. */
  @Test
  void aPauseBeforeTheFirstProbeIsNoDistance() {
    check(372, 373);
  }

  @Test
  @Tag("slow")
  @Timeout(900)
  void soTheyDoInManyOutages() {
    check(20, 400);
  }

  private static void check(int from, int to) {
    assertThat(
            IntStream.range(from, to)
                .mapToObj(DrawnOutagesTest::lateness)
                .flatMap(Optional::stream))
        .isEmpty();
  }

  private static Optional<String> lateness(int seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    int size = List.of(3, 3, 4, 4, 4, 5, 7).get(random.nextInt(7));
    boolean isCrashMode = size == 3 || size == 5;
    boolean hasLease = isCrashMode && random.nextBoolean();
    SimClusterBuilder group =
        SimCluster.withReplicas(size).unsigned().seed(seed).joiners(hasLease ? 1 : 0);
    SteadyWriter writer = new SteadyWriter(isCrashMode ? group.crashMode() : group);
    if (random.nextBoolean()) {
      writer.cluster.closeLinksOnFaults();
    }
    if (hasLease) {
      writer.lease(1000 * LEASE_MILLIS);
    }
    List<Integer> ids = new ArrayList<>(IntStream.range(0, size).boxed().toList());
    Collections.shuffle(ids, random);
    long millis = 1_000 + 50L * random.nextInt(random.nextBoolean() ? 200 : 1_800);
    Map<Integer, Failure> faults = new LinkedHashMap<>();
    Runnable end = () -> {};
    for (int left = writer.cluster.view().faults(); left >= 0; left--) {
      Failure fault = Failure.values()[random.nextInt(Failure.values().length)];
      faults.put(ids.get(left), fault);
      end = strike(writer.cluster, size, ids.get(left), fault, left == 0 ? millis : 1_000_000);
    }
    writer.write(millis);
    end.run();
    long took = writer.millisToTwoWrites();
    boolean isHolderAway = hasLease && faults.containsKey(0) && ids.get(0) != 0;
    return took <= BOUND_MILLIS + (isHolderAway ? LEASE_MILLIS : 0)
        ? Optional.empty()
        : Optional.of(
            "seed %d: %d ms after %d ms of %s among %d, lease %s%n"
                .formatted(seed, took, millis, faults, size, hasLease));
  }

  /** Returns what ends the fault after that time. */
  private static Runnable strike(SimCluster cluster, int size, int id, Failure fault, long millis) {
    ScriptedReplica replica = cluster.replica(id);
    return switch (fault) {
      case CRASH -> {
        replica.crash();
        yield replica::restart;
      }
      case PAUSE -> {
        replica.pause();
        yield replica::resume;
      }
      case CUT -> cluster.partition(id)::stop;
      case DEAF -> cluster.drop(m -> m.isTo(id) && m.from() < size)::stop;
      case MUTE -> cluster.drop(m -> m.isFrom(id) && m.to() < size)::stop;
      case DISK -> {
        replica.stallDisk(1000 * millis);
        yield () -> {};
      }
      case CLOCK -> {
        replica.setClock(-60_000_000L * (id + 1));
        yield () -> replica.setClock(0);
      }
    };
  }
}
