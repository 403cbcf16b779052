package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The length of the leader's lease in a view (RULES 47).
 *
 * <p>It is one of the {@link Extensions}. Clients of earlier releases ignore it, and go on reading
 * from a quorum.
 */
@NullMarked
public final class LeasePolicy {
  /** A change of leader may have to wait so long. */
  public static final long MAX_MICROS = 10_000_000;

  private LeasePolicy() {}

  /** The length in microseconds, or 0 if the view has no leases. */
  public static long of(View view) {
    return view.byzantine() || !GroupRule.LEASES.holdsIn(view) ? 0 : statedBy(view.revoked());
  }

  /** The length that a change asks for, in microseconds, or 0. */
  public static long of(ViewChange change) {
    return statedBy(change.revoked());
  }

  /** The same view with leases of this length; 0 for none. */
  public static View with(View view, long micros) {
    return new View(
        view.id(),
        view.firstInstance(),
        view.mode(),
        view.window(),
        view.members(),
        view.faults(),
        view.leaderOrder(),
        view.regencyBase(),
        view.limits(),
        view.learners(),
        view.managers(),
        marked(view.revoked(), micros));
  }

  /** The same change with leases of this length; 0 for none. */
  public static ViewChange with(ViewChange change, long micros) {
    return new ViewChange(
        change.base(),
        change.members(),
        change.learners(),
        change.faults(),
        change.limits(),
        change.managers(),
        change.leader(),
        marked(change.revoked(), micros),
        change.leaderOrder(),
        change.upgradesRules(),
        change.extensions());
  }

  private static long statedBy(List<Bytes> revoked) {
    int micros = Extensions.Key.LEASE_MICROS.in(revoked);
    return micros <= MAX_MICROS ? micros : 0;
  }

  private static List<Bytes> marked(List<Bytes> revoked, long micros) {
    if (micros < 0 || micros > MAX_MICROS) {
      throw new IllegalArgumentException("a lease is at most 10 s, or 0 for none");
    }
    return Extensions.Key.LEASE_MICROS.set(revoked, (int) micros);
  }
}
