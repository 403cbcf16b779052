package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.view.SiteMatrix;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Where the replicas and clients of a run are. Both lists are used round-robin.
 *
 * @param replicaSites positions in the matrix, by replica id
 * @param clientSites positions in the matrix, by the client's place
 * @param jitterPercent each message takes up to this much longer, uniformly distributed
 */
@NullMarked
public record Geography(
    SiteMatrix matrix, List<Integer> replicaSites, List<Integer> clientSites, int jitterPercent) {
  public Geography {
    replicaSites = List.copyOf(replicaSites);
    clientSites = List.copyOf(clientSites);
  }

  /** Replica i and client i are both at site i of the matrix. */
  public static Geography of(SiteMatrix matrix, int jitterPercent) {
    List<Integer> all = IntStream.range(0, matrix.sites().size()).boxed().toList();
    return new Geography(matrix, all, all, jitterPercent);
  }

  /** The time between two endpoints of a network whose first endpoints are so many replicas. */
  public int oneWayMicros(int from, int to, int replicas) {
    return (int) matrix.oneWayMicros(site(from, replicas), site(to, replicas));
  }

  /** The site of such an endpoint. */
  public int site(int endpoint, int replicas) {
    return endpoint < replicas
        ? replicaSites.get(endpoint % replicaSites.size())
        : clientSites.get((endpoint - replicas) % clientSites.size());
  }

  /** The longest round trip between two sites, with the most jitter, in microseconds. */
  public long longestRoundTrip() {
    long longest = 0;
    for (int from = 0; from < matrix.sites().size(); from++) {
      for (int to = 0; to < from; to++) {
        longest = Math.max(longest, matrix.oneWayMicros(from, to) + matrix.oneWayMicros(to, from));
      }
    }
    return longest * (100 + jitterPercent) / 100;
  }
}
