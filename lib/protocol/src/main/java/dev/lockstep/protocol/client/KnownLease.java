package dev.lockstep.protocol.client;

import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/**
 * The member of one view to which reads go alone (RULES 47): the one whose leased reply came before
 * a quorum of others. Members are positions in the view, and times are in microseconds.
 */
@NullMarked
final class KnownLease {
  static final int NOBODY = -1;

  /** After so long, reads go to all again, which shows whether a quorum has become quicker. */
  static final long TRUST_MICROS = 1_000_000;

  private final boolean isOn;
  private int holder = NOBODY;
  private long until;

  KnownLease(View view) {
    isOn = LeasePolicy.of(view) > 0;
  }

  /** Whether the view has leases. */
  boolean isOn() {
    return isOn;
  }

  int holder(long now) {
    return now < until ? holder : NOBODY;
  }

  /** This member's leased reply has completed a read that went to all. */
  void onWon(int member, long now) {
    holder = member;
    until = RequestSender.sum(now, TRUST_MICROS);
  }

  /** This member gave no leased reply to a read that went to it alone. */
  void onFailed(int member) {
    if (holder == member) {
      holder = NOBODY;
    }
  }
}
