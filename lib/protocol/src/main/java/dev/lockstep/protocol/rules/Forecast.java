package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The latency of a lone write in an idle group, from message delays alone. It is a lower bound,
 * which the implementation meets within a few milliseconds. Pure, and in whole microseconds, so
 * that all replicas compute the same.
 */
@NullMarked
public final class Forecast {
  /** The latency if no quorum can answer. Sums of a few such times do not overflow. */
  public static final long NEVER = Long.MAX_VALUE >> 12;

  private final QuorumSystem quorums;
  private final Policy.Replies replies;
  private final SiteMatrix matrix;
  private final int[] sites;
  private final long silent;

  /**
   * Creates a forecast.
   *
   * @param sites of the members in the matrix, by their positions in the view
   * @param silent the members that send nothing, as a mask of positions
   */
  public Forecast(View view, SiteMatrix matrix, List<Integer> sites, long silent) {
    quorums = new QuorumSystem(view, QuorumRule.STANDARD);
    replies = view.limits().policy().replies();
    this.matrix = matrix;
    this.sites = sites.stream().mapToInt(Integer::intValue).toArray();
    this.silent = silent;
  }

  /** The mean over clients at these sites, under the leader at this position. */
  public long meanMicros(int leader, List<Integer> clients) {
    return clients.stream().mapToLong(client -> writeMicros(leader, client)).sum() / clients.size();
  }

  /** The latency for a client at this site, under the leader at this position. */
  public long writeMicros(int leader, int client) {
    long proposed = isSilent(leader) ? NEVER : matrix.oneWayMicros(client, sites[leader]);
    // A voter needs the proposal, and the request from the client itself.
    long[] ready =
        each(site ->
            Math.max(
                proposed + matrix.oneWayMicros(sites[leader], site),
                matrix.oneWayMicros(client, site)));
    long[] locked =
        quorums.view().byzantine()
            ? each(site -> gathered(ready, site, quorums::isVoteQuorum))
            : ready;
    long[] decided = latest(ready, each(site -> gathered(locked, site, quorums::isVoteQuorum)));
    if (replies == Policy.Replies.QUORUM) {
      return gathered(decided, client, quorums::isVoteQuorum);
    }
    long early = gathered(decided, client, quorums::hasOneCorrect);
    if (replies == Policy.Replies.EARLY || !quorums.view().byzantine()) {
      return early;
    }
    long[] first = latest(ready, locked);
    Arrays.setAll(first, member -> Math.min(first[member], decided[member]));
    return Math.min(early, gathered(first, client, quorums::isVoteQuorum));
  }

  private boolean isSilent(int member) {
    return (silent >>> member & 1) != 0;
  }

  private long[] each(IntToLongFunction bySite) {
    long[] times = new long[sites.length];
    Arrays.setAll(times, member -> isSilent(member) ? NEVER : bySite.applyAsLong(sites[member]));
    return times;
  }

  private static long[] latest(long[] one, long[] other) {
    long[] times = new long[one.length];
    Arrays.setAll(times, member -> Math.max(one[member], other[member]));
    return times;
  }

  /** When enough of the messages that the members send at these times have reached the site. */
  private long gathered(long[] sent, int site, LongPredicate isEnough) {
    long[] arrivals = new long[sent.length];
    Arrays.setAll(
        arrivals,
        member ->
            Math.min(NEVER, sent[member] + matrix.oneWayMicros(sites[member], site)) * Long.SIZE
                + member);
    Arrays.sort(arrivals);
    long members = 0;
    for (long arrival : arrivals) {
      members |= 1L << (arrival % Long.SIZE);
      if (isEnough.test(members)) {
        return arrival / Long.SIZE;
      }
    }
    return NEVER;
  }
}
