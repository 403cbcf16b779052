package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.Approval;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Managers;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;

/** What may become of a view, when, and who leads it then (RULES 1, 3, 32, 34). Pure. */
public interface ViewChangeRule {
  ViewChangeRule STANDARD = new ViewChangeRule() {};

  /**
   * Least and most that a view may have replicas wait for a leader. With less a slow network would
   * end every regency, and no change could be ordered any more that mends it.
   */
  long LEAST_TIMEOUT_MICROS = 100_000;

  long MOST_TIMEOUT_MICROS = 3_600_000_000L;

  /** The first instance of a view that was decided at this one: the first whose voters know it. */
  default long firstInstance(long decidedAt, int window) {
    return decidedAt + window;
  }

  /** Whether so many managers are enough. Where there are none, nobody is. */
  default boolean isApproved(int approvals, Managers managers) {
    return managers.needed() > 0 && approvals >= managers.needed();
  }

  /**
   * What is known of a request for another view.
   *
   * @param base the newest view, in force or not
   * @param instance where the request is delivered
   * @param approvals managers of {@code base} that signed it
   * @param isReady whether a learner says itself, signed, that it has the state: before, it cannot
   *     become a member
   * @param hasBeen whether there ever was such a replica
   */
  record Case(
      View base, long instance, int approvals, IntPredicate isReady, IntPredicate hasBeen) {}

  /** Why nothing becomes of the change, as a sentence for whoever asked; null if it is in order. */
  default String refusalOrNull(ViewChange change, Case given) {
    View base = given.base;
    if (!isApproved(given.approvals, base.managers())) {
      return "it needs the signatures of "
          + base.managers().needed()
          + " managers and has "
          + given.approvals;
    }
    if (base.firstInstance() > given.instance) {
      return "view " + base.id() + " is decided and not in force yet: try again";
    }
    if (change.base() != base.id()) {
      return "it was made for view " + change.base() + ", but view " + base.id() + " is in force";
    }
    if (base.id() + 1 >= ViewHistory.MOST) {
      return "the group has had " + ViewHistory.MOST + " views, and a checkpoint holds no more";
    }
    for (Member member : change.members()) {
      String refusal = refusalOrNull(member, given);
      if (refusal != null) {
        return refusal;
      }
      if (!base.contains(member.replica())
          && (base.anyOrNull(member.replica()) == null || !given.isReady.test(member.replica()))) {
        return "replica "
            + member.replica()
            + " must follow the group first, until it has its state";
      }
    }
    for (Member learner : change.learners()) {
      String refusal = refusalOrNull(learner, given);
      if (refusal != null) {
        return refusal;
      }
    }
    if (!isChangeable(base.limits(), change.limits())) {
      return "of the limits only the batch's bytes and the clock bound can change, and not to 0";
    }
    long timeout = change.limits().requestTimeoutMicros();
    if (timeout != base.limits().requestTimeoutMicros()
        && timeout != 0
        && (timeout < LEAST_TIMEOUT_MICROS || timeout > MOST_TIMEOUT_MICROS)) {
      return "a request timeout is 100 ms to 1 h, or 0 if each replica is to have its own";
    }
    if (change.managers().needed() == 0) {
      return "a group that nobody may change could never be repaired";
    }
    try {
      View next = next(change, base, given.instance, 0);
      return next.access().isEmpty() && base.access().isPresent()
          ? "a group cannot drop its access policy"
          : null;
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
  }

  /** An id has one key for ever, and is not given to another replica (RULES 28). */
  private static String refusalOrNull(Member replica, Case given) {
    Member before = given.base.anyOrNull(replica.replica());
    if (before == null && given.hasBeen.test(replica.replica())) {
      return "there was a replica " + replica.replica() + " before: a new one needs a new id";
    }
    return before == null || before.key().equals(replica.key())
        ? null
        : "replica " + replica.replica() + " keeps its key: another one needs another id";
  }

  /** The other limits are built into what replicas hold, and into what they decode. */
  private static boolean isChangeable(Limits old, Limits wanted) {
    Limits same =
        old.with(wanted.batchBytes(), wanted.clockBoundMicros(), wanted.requestTimeoutMicros());
    return same.with(wanted.policy()).equals(wanted)
        && wanted.batchBytes() > 0
        && wanted.clockBoundMicros() > 0;
  }

  /**
   * The view that comes of the change. Who leads goes on leading unless the change names another
   * one, and the others follow in their order; if it goes, the next one that stays takes its place.
   * A change may also give the whole order.
   *
   * @param regency in which the batch with the request was proposed
   * @throws IllegalArgumentException if it would not satisfy the fault model
   */
  default View next(ViewChange change, View base, long instance, long regency) {
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < base.size(); i++) {
      order.add(base.leader(regency + i));
    }
    List<Integer> members = change.members().stream().map(Member::replica).toList();
    order.retainAll(members);
    members.stream().filter(each -> !order.contains(each)).forEach(order::add);
    if (!change.leaderOrder().isEmpty()) {
      order.clear();
      order.addAll(change.leaderOrder());
    }
    if (change.leader() != ViewChange.SAME) {
      if (!order.contains(change.leader())) {
        throw new IllegalArgumentException(
            "replica " + change.leader() + " is no member, so it cannot lead");
      }
      Collections.rotate(order, -order.indexOf(change.leader()));
    }
    return new View(
            base.id() + 1,
            firstInstance(instance, base.window()),
            base.mode(),
            base.window(),
            change.members(),
            change.faults(),
            order,
            regency,
            change.limits(),
            change.learners(),
            change.managers(),
            change.revoked())
        .withRulesVersion(change.upgradesRules() ? RulesVersion.SECOND : RulesVersion.FIRST)
        .raisedTo(kept(base))
        .raisedTo(change.extensions())
        .approved(Approval.NONE); // reserves its entry
  }

  /**
   * What the next view keeps whatever the change says: no version ever goes back (RULES 45, 49).
   */
  default Extensions kept(View base) {
    return Extensions.versionsOf(base);
  }
}
