package dev.lockstep.replica.health;

import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.PeerStatus;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.runtime.Streak;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Whether another member counts, by what arrives from it. On the protocol loop. */
@NullMarked
final class MemberEvidence {
  /** A new link needs a moment for its first probe, and a change of leader to reach all. */
  private static final int SETTLE_SECONDS = 3;

  /** A correct member misses a vote now and then, because the others were quicker. */
  private static final int MISSED_VOTES = 16;

  /** Of the last 32 looks. */
  private static final int POOR_LOOKS = 10;

  private static final long SILENT_MICROS = 1_000_000;

  private final Streak unanswered = new Streak();
  private final Streak otherRegency = new Streak();
  private final Streak behind = new Streak();
  private final Streak voteless = new Streak();
  private final Streak unavailable = new Streak();
  private long votes;
  private long deliveredAtVote;
  private long deliveredInAbsence;
  private int poorLooks;

  /** What is known at one moment. */
  record Sight(
      boolean isConnected, PeerStatus peer, CoreStatus own, boolean isOutvoted, boolean isCloned) {}

  /**
   * Due at each look.
   *
   * @param isLevel false while this replica delivers old instances, whose votes it cannot see
   */
  void look(Sight now, boolean isLevel, boolean isLinkPoor) {
    long delivered = now.own.lastDelivered();
    deliveredInAbsence = now.isConnected ? deliveredInAbsence : delivered;
    unanswered.look(now.isConnected && !now.peer.answers());
    otherRegency.look(now.peer.regency() != now.own.regency());
    behind.lookBehind(now.peer.lastDelivered(), delivered);
    if (now.peer.votes() != votes
        || !isLevel
        || deliveredAtVote == 0
        || hindrance(now).isPresent()) {
      votes = now.peer.votes();
      deliveredAtVote = delivered;
    }
    voteless.look(delivered - deliveredAtVote >= MISSED_VOTES);
    unavailable.look(fault(now).isPresent());
    poorLooks = poorLooks << 1 | (isLinkPoor ? 1 : 0);
  }

  boolean answers(Sight now) {
    return now.isConnected && (now.peer.answers() || unanswered.seconds() < SETTLE_SECONDS);
  }

  /** Why it does not count, as the rest of a sentence. */
  Optional<String> fault(Sight now) {
    boolean isMute = voteless.seconds() >= SETTLE_SECONDS && now.peer.votes() == votes;
    return hindrance(now)
        .or(() ->
            isMute
                ? Optional.of(
                    "has not voted on the latest instances; check its disk, and that clients reach it. The next write tests it again")
                : Optional.empty());
  }

  private Optional<String> hindrance(Sight now) {
    long needed =
        Math.max(
            now.own.lastDelivered() - ReplicaStatus.FAR_BEHIND, now.own.view().firstInstance() - 1);
    if (now.isCloned) {
      return Optional.of("runs twice");
    } else if (!answers(now) || now.peer.silentMicros() > SILENT_MICROS) {
      return Optional.of("does not answer");
    } else if ((now.peer.signals() & (Signals.UNABLE | Signals.FAULTY)) != 0) {
      return Optional.of("says that it cannot vote or execute");
    } else if (now.isOutvoted) {
      return Optional.of("has diverged");
    } else if (now.peer.lastDelivered() < Math.max(needed, deliveredInAbsence)
        || behind.seconds() >= SETTLE_SECONDS) {
      return Optional.of("is behind");
    }
    return otherRegency.seconds() >= SETTLE_SECONDS
        ? Optional.of("follows another leader")
        : Optional.empty();
  }

  boolean isLongUnavailable() {
    return unavailable.isLasting();
  }

  boolean isLinkPoor() {
    return Integer.bitCount(poorLooks) >= POOR_LOOKS;
  }
}
