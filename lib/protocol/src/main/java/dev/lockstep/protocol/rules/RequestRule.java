package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.VoteSet;

/** What makes requests authentic, old, and a reason to suspect the leader (RULES 10 to 13). */
public interface RequestRule {
  RequestRule STANDARD = new RequestRule() {};

  /** Only delivery makes a sequence old, never reception (RULES 10). */
  default boolean isOld(long lastExecuted, long sequence) {
    return sequence <= lastExecuted;
  }

  /**
   * Whether a request is held although two others wait at its place (RULES 14). One that f+1 others
   * vouch for may be the only one that a leader can propose (F85).
   */
  default boolean holdsFurtherVariant(boolean isVouchedFor) {
    return isVouchedFor;
  }

  /** A request has a deadline only while it is its session's next here (F8). */
  default boolean hasDeadline(boolean isNext) {
    return isNext;
  }

  /**
   * Whether the execution of a request extends the deadline of the one that has waited longest:
   * only if it had been received before it (RULES 36, F16), else a censored request would wait for
   * ever.
   */
  default boolean extendsDeadline(boolean receivedEarlier) {
    return receivedEarlier;
  }

  /**
   * Whether so many members have no link to the leader that waiting for it is pointless (RULES 36).
   * With f+1, the faulty members and one flapping link could depose a correct leader (trace F49).
   */
  default boolean isLeaderLost(VoteSet withoutLink) {
    return withoutLink.isInstall();
  }

  /** Whether the requests of all clients together have a bound (RULES 65). */
  default boolean boundsAllClients() {
    return true;
  }

  /**
   * Whether a request that its client sent stays authentic when there is no room for it. The leader
   * may have had room (F119).
   */
  default boolean remembersUnheld() {
    return true;
  }
}
