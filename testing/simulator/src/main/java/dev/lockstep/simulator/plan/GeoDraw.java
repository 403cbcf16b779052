package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.SiteMatrix;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Generates what is particular to runs with {@link Restrictions#geo}. */
@NullMarked
final class GeoDraw {
  private static final int PLACES = 16;

  private GeoDraw() {}

  /** The five EC2 regions or a random matrix, with replicas and clients anywhere in it. */
  static Geography geography(long seed) {
    SplittableRandom random = RunConfigDraw.stream(seed, "sites");
    SiteMatrix matrix = random.nextBoolean() ? SiteMatrix.ec2() : matrix(random);
    int sites = matrix.sites().size();
    return new Geography(
        matrix,
        random.ints(PLACES, 0, sites).boxed().toList(),
        random.ints(PLACES, 0, sites).boxed().toList(),
        RunConfigDraw.any(random, List.of(0, 10, 50)));
  }

  /** Mostly with the options on. Some local runs get such a policy too. */
  static Policy policy(long seed) {
    SplittableRandom random = RunConfigDraw.stream(seed, "policy");
    Policy policy =
        Policy.DEFAULT
            .withReplies(
                RunConfigDraw.chance(random, 75)
                    ? Policy.Replies.TENTATIVE
                    : RunConfigDraw.any(random, List.of(Policy.Replies.values())))
            .withLeaders(
                random.nextBoolean(),
                RunConfigDraw.chance(random, 25) ? random.nextLong(3_000_000, 10_000_000) : 0);
    return policy.withTuning(policy.termMicros() == 0 && random.nextBoolean());
  }

  /** A detour may be quicker than the direct link. */
  private static SiteMatrix matrix(SplittableRandom random) {
    int size = RunConfigDraw.between(random, 2, 7);
    long[][] roundTrips = new long[size][];
    Arrays.setAll(roundTrips, row -> random.longs(size, 10_000, 360_000).toArray());
    return new SiteMatrix(
        IntStream.range(0, size).mapToObj(site -> "site-" + site).toList(), roundTrips);
  }
}
