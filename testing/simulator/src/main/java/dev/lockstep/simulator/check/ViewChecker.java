package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.TuningRequest;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Approval;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * I17: how the group changes (RULES 32, 34, 35).
 *
 * <ul>
 *   <li>All correct replicas know the same views, and clients follow no other ones.
 *   <li>Each comes of a request that enough managers of the view before signed, was ordered while
 *       that view was in force, and begins a window later. Tuning needs no signatures, and only
 *       permutes.
 *   <li>Whoever becomes a member has followed before, and, unless it lies, has the state of the
 *       view that it enters.
 * </ul>
 */
public final class ViewChecker implements Observer {
  private static final long HOUR = 3_600_000_000L;
  private static final int TUNINGS = 3;

  private final CheckContext context;

  /** By number, from the first on. */
  private final List<View> views = new ArrayList<>();

  private final Map<Digest, Request> requests = new HashMap<>();

  /** Of each instance the requests for other views that any value had there. */
  private final Map<Long, Set<Digest>> ordered = new HashMap<>();

  private final long[] delivered = new long[Groups.REPLICAS];

  /** The time of the first delivery, in microseconds. */
  private long startedAt;

  public ViewChecker(CheckContext context) {
    this.context = context;
    views.add(context.view());
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Issued seen) {
      if (seen.request().kind() == Request.Kind.RECONFIGURE) {
        requests.put(seen.request().digest(), seen.request());
      }
    } else if (sighting instanceof Sighting.Persisting seen) {
      if (seen.record() instanceof Record.Wrote wrote) {
        note(wrote.batch());
      } else if (seen.record() instanceof Record.Decided decided) {
        note(decided.batch());
      }
    } else if (sighting instanceof Sighting.Delivered seen) {
      startedAt = startedAt == 0 ? seen.delivery().timestampMicros() : startedAt;
      delivered(seen.replica(), seen.delivery().instance());
    } else if (sighting instanceof Sighting.Proved seen) {
      delivered(seen.replica(), seen.instance());
    } else if (sighting instanceof Sighting.ViewKnown seen) {
      known("replica " + seen.replica(), seen.view());
    } else if (sighting instanceof Sighting.Followed seen) {
      if (seen.view().id() >= views.size()) {
        throw new Violation("I17", seen.client() + " follows an invented view " + seen.view());
      }
      known("client " + seen.client(), seen.view());
    }
  }

  private void note(Batch batch) {
    for (Reference reference : batch.references()) {
      if (requests.containsKey(reference.digest())) {
        ordered.computeIfAbsent(batch.instance(), any -> new HashSet<>()).add(reference.digest());
      }
    }
  }

  private void delivered(int replica, long instance) {
    delivered[replica] = Math.max(delivered[replica], instance);
  }

  private void known(String who, View view) {
    if (view.id() < views.size()) {
      if (!views.get(view.id()).equals(view)) {
        throw new Violation(
            "I17", who + " knows " + view + ", but others know " + views.get(view.id()));
      }
      return;
    }
    View base = views.get(views.size() - 1);
    long decidedAt = view.firstInstance() - view.window();
    List<String> faults = new ArrayList<>();
    for (Digest digest : ordered.getOrDefault(decidedAt, Set.of())) {
      ViewChange.Request asked = ViewChange.Request.decodeOrNull(requests.get(digest).operation());
      TuningRequest tuning = TuningRequest.decodeOrNull(requests.get(digest).operation());
      if (tuning != null) {
        faults.add(tuningFaultOrNull(view, base, decidedAt, tuning));
        continue;
      }
      faults.add(asked == null ? "no change" : faultOrNull(view, base, decidedAt, asked));
    }
    if (!faults.contains(null)) {
      throw new Violation(
          "I17",
          who + " knows " + view + ", but what was ordered at " + decidedAt + " was " + faults);
    }
    views.add(view);
  }

  private String faultOrNull(View view, View base, long decidedAt, ViewChange.Request asked) {
    ViewChange change = asked.change();
    int rules = Math.max(change.rulesVersion(), base.rulesVersion());
    boolean same =
        change.members().equals(view.members())
            && change.learners().equals(view.learners())
            && change.faults() == view.faults()
            && change.limits().equals(view.limits())
            && change.managers().equals(view.managers())
            && change.revokedIdentities().equals(view.revokedIdentities())
            && change.access().equals(view.access())
            && LeasePolicy.of(change) == LeasePolicy.of(ViewChange.of(view))
            && rules == view.rulesVersion()
            && Math.max(change.serviceVersion(), base.serviceVersion()) == view.serviceVersion()
            && (change.leader() == ViewChange.SAME
                || change.leader() == view.leader(view.regencyBase()));
    if (!same || change.base() != base.id() || view.id() != base.id() + 1) {
      return "another change, of view " + change.base();
    }
    if (decidedAt < base.firstInstance()) {
      return "ordered before view " + base.id() + " was in force";
    }
    if (!isApproved(asked, base)) {
      return "signed by too few managers";
    }
    for (Member member : view.members()) {
      int id = member.replica();
      // What a liar has nobody sees; it may say what it likes.
      boolean hasState =
          context.byzantine().contains(id) || delivered[id] >= base.firstInstance() - 1;
      if (!base.contains(id) && (base.anyOrNull(id) == null || !hasState)) {
        return "to admit replica " + id + ", which lacks the state";
      }
    }
    return null;
  }

  /** A run is much shorter than an hour, so no budget refills and no report ages that long. */
  private String tuningFaultOrNull(View view, View base, long decidedAt, TuningRequest tuning) {
    if (!isTuned(view, base, tuning) || decidedAt < base.firstInstance()) {
      return "more than tuning";
    }
    if (tuning.reports().stream().anyMatch(report -> report.timeMicros() < startedAt - HOUR)) {
      return "tuning from stale reports";
    }
    long changes =
        views.stream().map(each -> each.limits().policy().tunedUntilMicros()).distinct().count();
    return changes > TUNINGS ? "tuning beyond the budget" : null;
  }

  /** Whether the base allows tuning, and only the order of its weights and leaders has changed. */
  private static boolean isTuned(View view, View base, TuningRequest tuning) {
    List<Integer> weights = view.members().stream().map(Member::weight).toList();
    Policy policy = base.limits().policy();
    return policy.tuning()
        && view.id() == base.id() + 1
        && weights.equals(tuning.weights())
        && view.leader(view.regencyBase()) == tuning.leader()
        && weights.stream()
            .sorted()
            .toList()
            .equals(base.members().stream().map(Member::weight).sorted().toList())
        && view.everybody()
            .map(each -> each.withWeight(1))
            .toList()
            .equals(base.everybody().map(each -> each.withWeight(1)).toList())
        && view.faults() == base.faults()
        && view.managers().equals(base.managers())
        && Set.copyOf(view.approved(Approval.NONE).revoked())
            .equals(Set.copyOf(base.approved(Approval.NONE).revoked()))
        && view.limits()
            .equals(
                base.limits().with(policy.tunedUntil(view.limits().policy().tunedUntilMicros())));
  }

  private boolean isApproved(ViewChange.Request asked, View base) {
    byte[] statement = Statements.viewChange(context.cluster(), asked.change().hash());
    Set<Integer> signers = new HashSet<>();
    List<Bytes> keys = base.managers().keys();
    for (Signed each : asked.approvals()) {
      if (each.by() >= 0
          && each.by() < keys.size()
          && context.verifier().key(keys.get(each.by()), statement, each.signature())) {
        signers.add(each.by());
      }
    }
    return signers.size() >= base.managers().needed();
  }
}
