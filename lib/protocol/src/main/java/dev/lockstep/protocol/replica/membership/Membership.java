package dev.lockstep.protocol.replica.membership;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.Tuning;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.TuningRequest;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.ViewListener;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.TuningRule;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.state.SystemOperation;
import dev.lockstep.protocol.view.Approval;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Executes RECONFIGURE: judges it by what was delivered and nothing else, so that all replicas come
 * to the same view, and says when a view begins to order instances.
 */
public final class Membership implements SystemOperation, DeliveryListener, ViewListener {
  /**
   * Rationed requests of one instance whose signatures are checked. Anybody may send one, so there
   * must be an end to what they cost; whoever is turned away asks again.
   */
  private static final int CHECKED = 4;

  private static final String UNKNOWN = "it is no change of a view";

  private final Genesis genesis;
  private final ViewHistory views;
  private final Outbox out;
  private final Voice voice;
  private final Verifier verifier;
  private final ViewChangeRule rule;
  private final TuningRule tuningRule;
  private final ProgressRule progress;
  private final ViewListener life;
  private final LongConsumer onDisplaced;

  /** The instance that {@link #checked} counts for. */
  private long checkedAt;

  private int checked;

  /** The RECONFIGUREs of that instance by session. No leader can reorder those of one session. */
  private final Map<Long, Integer> bySession = new HashMap<>();

  /** The clients whose tuning requests were checked in that instance. */
  private final Set<ClientId> tuners = new HashSet<>();

  /** The regency that proposed that instance if it displaced an acceptable change, else -1. */
  private long displacedIn = -1;

  /** The view that ordered the next instance when it was looked at last. */
  private View current;

  /** The last view that others were told of. */
  private int known;

  /**
   * @param onDisplaced gets the regency whose leader placed an acceptable change behind the ration
   */
  public Membership(
      Genesis genesis,
      ViewHistory views,
      Outbox out,
      Voice voice,
      Verifier verifier,
      ViewChangeRule rule,
      TuningRule tuningRule,
      ProgressRule progress,
      ViewListener life,
      LongConsumer onDisplaced) {
    this.genesis = genesis;
    this.views = views;
    this.out = out;
    this.voice = voice;
    this.verifier = verifier;
    this.rule = rule;
    this.tuningRule = tuningRule;
    this.progress = progress;
    this.life = life;
    this.onDisplaced = onDisplaced;
    current = views.newest();
    known = current.id();
  }

  @Override
  public Bytes execute(Request request, Batch.Header header, long timeMicros) {
    long instance = header.instance();
    View base = views.newestDecided();
    if (checkedAt != instance) {
      checkedAt = instance;
      resetRation();
    }
    boolean isRationed = progress.rationsChanges(views.at(instance));
    boolean couldFit = bySession.merge(request.session(), 1, Integer::sum) <= CHECKED;
    if (isRationed && ++checked > CHECKED) {
      if (displacedIn < 0 && couldFit && hasPriority(request, instance)) {
        displacedIn = header.proposedInRegency();
      }
      return refused(ViewChange.Result.TOO_MANY, base);
    }
    // Without that policy the answer must be the one of older replicas.
    TuningRequest tuning =
        base.limits().policy().tuning() ? TuningRequest.decodeOrNull(request.operation()) : null;
    if (tuning != null) {
      boolean isChecked = isRationed || (tuners.size() < CHECKED && tuners.add(request.client()));
      return isChecked
          ? tune(tuning, base, header, timeMicros)
          : refused(ViewChange.Result.TOO_MANY, base);
    }
    ViewChange.Request asked = ViewChange.Request.decodeOrNull(request.operation());
    if (asked == null) {
      stopIfLater(ViewChange.Later.decodeOrNull(request.operation()), base, instance);
      return refused(UNKNOWN, base);
    }
    // Replicas that cannot read extensions must agree with the answer to an unapproved change.
    boolean isReadByAll =
        base.rulesVersion() >= asked.change().extensions().get(Extensions.Key.RULES);
    if (!isRationed && isReadByAll && asked.change().base() != base.id()) {
      // Anybody can replay such a change, with many genuine signatures.
      return refused(
          "it was made for view "
              + asked.change().base()
              + ", but view "
              + base.id()
              + (base.firstInstance() > instance ? " is decided" : " is in force"),
          base);
    }
    String refusal = refusalOrNull(asked, base, instance);
    return refusal == null
        ? decide(asked.change(), base, header, new Approval(timeMicros, signers(asked, base)))
        : refused(refusal, base);
  }

  /** Of an approved change, in which the first signature of each manager was right. */
  private static long signers(ViewChange.Request asked, View base) {
    return asked.approvals().stream()
        .filter(each -> each.by() >= 0 && each.by() < base.managers().keys().size())
        .mapToLong(each -> 1L << each.by())
        .reduce(0, (some, more) -> some | more);
  }

  private void resetRation() {
    checked = 0;
    bySession.clear();
    tuners.clear();
    displacedIn = -1;
  }

  /**
   * Whether the request is a managers' change that the delivered state would accept at the
   * instance. Such a request must never wait for, or give way to, the RECONFIGUREs of others.
   */
  public boolean hasPriority(Request request, long instance) {
    View base = views.newestDecided();
    ViewChange.Request asked = ViewChange.Request.decodeOrNull(request.operation());
    return progress.hasPriority(
        asked != null
            && asked.change().base() == base.id()
            && refusalOrNull(asked, base, instance) == null);
  }

  /**
   * Orders a fresh batch so that the ration of its instance cannot displace a change with priority.
   * That change's session comes first, since the change must stay behind its predecessors.
   */
  public List<Request> inSafeOrder(List<Request> batch, long instance) {
    if (!progress.rationsChanges(views.at(instance))) {
      return batch;
    }
    int changes = 0;
    for (Request each : batch) {
      changes += each.kind() == Request.Kind.RECONFIGURE ? 1 : 0;
    }
    Map<Long, Integer> earlier = new HashMap<>();
    for (int i = 0; changes > CHECKED && i < batch.size(); i++) {
      Request first = batch.get(i);
      if (first.kind() == Request.Kind.RECONFIGURE
          && earlier.merge(first.session(), 1, Integer::sum) <= CHECKED
          && hasPriority(first, instance)) {
        List<Request> ordered = new ArrayList<>(batch);
        ordered.sort(Comparator.comparing(each -> each.session() != first.session()));
        return ordered;
      }
    }
    return batch;
  }

  private Bytes tune(TuningRequest tuning, View base, Batch.Header header, long timeMicros) {
    Digest cluster = genesis.domains().at(header.instance());
    String refusal =
        Tuning.refusalOrNull(
            base,
            tuning,
            base.leader(header.proposedInRegency()),
            timeMicros,
            report ->
                hasSigned(base, report.replica(), report.statement(cluster), report.signature()),
            tuningRule);
    if (refusal != null) {
      return refused(refusal, base);
    }
    ViewChange change = new Tuning(base, tuning.reports(), tuningRule).change(tuning, timeMicros);
    // The managers approved it when they turned tuning on. All other conditions still apply.
    refusal =
        rule.refusalOrNull(
            change,
            new ViewChangeRule.Case(
                base,
                header.instance(),
                base.managers().needed(),
                replica -> false,
                views::hasHad));
    return refusal == null
        ? decide(change, base, header, new Approval(timeMicros, 0))
        : refused(refusal, base);
  }

  private static Bytes refused(String refusal, View base) {
    return new ViewChange.Result(refusal, base.id(), base.firstInstance()).encode();
  }

  private Bytes decide(ViewChange change, View base, Batch.Header header, Approval approval) {
    View next =
        rule.next(change, base, header.instance(), header.proposedInRegency()).approved(approval);
    if (!views.decide(next)) {
      voice.contradict("view " + next.id() + " is certified as another one than was decided here");
    }
    out.trace("view", next);
    return new ViewChange.Result("", next.id(), next.firstInstance()).encode();
  }

  private String refusalOrNull(ViewChange.Request asked, View base, long now) {
    int approvals = approvals(asked.change().hash(), asked.approvals(), base, now);
    if (!asked.change().isKnownToAllReleases() && !rule.isApproved(approvals, base.managers())) {
      // Any client can send this, and the answer is replicated state: older replicas must agree.
      return UNKNOWN;
    }
    return rule.refusalOrNull(
        asked.change(),
        new ViewChangeRule.Case(
            base, now, approvals, replica -> isReady(asked, base, replica, now), views::hasHad));
  }

  /** Others may know what it means: whoever refused it would have another view than they have. */
  private void stopIfLater(ViewChange.Later later, View base, long now) {
    if (later != null
        && rule.isApproved(
            approvals(later.hash(), later.approvals(), base, now), base.managers())) {
      voice.halt(
          "the managers changed the group in version "
              + later.version()
              + " of view changes, which this version of Lockstep does not know: start this replica"
              + " with a newer one");
    }
  }

  /**
   * How many managers signed the change with this hash. A restored group replays changes that were
   * signed under its earlier name.
   */
  private int approvals(Digest change, List<Signed> approvals, View base, long instance) {
    List<Bytes> managers = base.managers().keys();
    byte[] statement = Statements.viewChange(genesis.domains().at(instance), change);
    Set<Integer> signers = new HashSet<>();
    for (Signed approval : approvals) {
      int manager = approval.by();
      if (manager >= 0
          && manager < managers.size()
          && signers.add(manager)
          && !verifier.key(managers.get(manager), statement, approval.signature())) {
        return 0; // whoever sends a wrong one has no reason to be heard
      }
    }
    return signers.size();
  }

  /** Whether the learner says that it has the state of an instance of the view. */
  private boolean isReady(ViewChange.Request asked, View base, int replica, long instance) {
    byte[] statement = Statements.ready(genesis.domains().at(instance), replica, base.id());
    return asked.ready().stream()
        .anyMatch(
            each -> each.by() == replica && hasSigned(base, replica, statement, each.signature()));
  }

  private boolean hasSigned(View base, int replica, byte[] statement, Bytes signature) {
    View.Member signer = base.anyOrNull(replica);
    return !genesis.byzantine()
        || (signer != null && verifier.member(replica, signer.key(), statement, signature));
  }

  // -------- events of life

  /**
   * Tells of what is new. While this replica's state is not proved it may tell of views that never
   * were, so only those count then that are certified.
   */
  public void review() {
    int last = voice.isTentative() ? views.certified().id() : views.newest().id();
    while (known < last) {
      life.onKnown(views.byIdOrNull(++known));
    }
    View now = views.at(views.lastInstance() + 1);
    if (now != current && now.id() <= last) {
      current = now;
      life.onEntered(now);
    }
  }

  @Override
  public void onInstance(long instance) {
    if (displacedIn >= 0 && checkedAt == instance) {
      onDisplaced.accept(displacedIn);
    }
    review();
  }

  /** The count is in no checkpoint, and the same instance may be delivered again. */
  @Override
  public void onAdopted(long instance) {
    resetRation();
  }

  @Override
  public void onProved() {
    review();
  }

  @Override
  public void onCertified(View view) {
    review();
  }
}
