package dev.lockstep.protocol.message;

import org.jspecify.annotations.NullMarked;

/**
 * What a STATUS says about its sender's condition (RULES 52). The bits travel negated in {@code
 * learnUntil}, where earlier releases read a negative number as no wish.
 */
@NullMarked
public final class Signals {
  /** It waits for the leader in vain. */
  public static final long STALLED = 1;

  /** It would agree to another leader, without being stalled. */
  public static final long SUPPORTING = 1 << 1;

  /** It cannot vote now. */
  public static final long UNABLE = 1 << 2;

  /** Its host has found a lasting fault. Only for reports of health, like the links. */
  public static final long FAULTY = 1 << 3;

  private static final int FIRST_LINK = 7;

  /** All bits of {@link #noLinkTo}. */
  public static final long LINKS = Long.MAX_VALUE >> FIRST_LINK << FIRST_LINK;

  private Signals() {}

  /** It gets no answers from that member. Ids that are 56 apart share a bit. */
  public static long noLinkTo(int replica) {
    return 1L << (FIRST_LINK + Math.floorMod(replica, Long.bitCount(LINKS)));
  }

  /** The field {@code learnUntil}: the sender's own wish, or else its signals. */
  public static long orWish(long signals, long wish) {
    return wish > 0 ? wish : -signals;
  }

  /** The field {@code othersLearnUntil} of a sender that has no link to its leader (RULES 36). */
  public static long lost(int leader) {
    return -1L - leader;
  }

  /** The leader to which the sender has no link; negative if it names none. */
  public static long lostLeaderOf(Message.Status status) {
    return -1L - status.othersLearnUntil();
  }

  /** A sender that waits for instances is unable, and has no room to say more. */
  public static long of(Message.Status status) {
    return status.learnUntil() > 0 ? UNABLE : -status.learnUntil();
  }
}
