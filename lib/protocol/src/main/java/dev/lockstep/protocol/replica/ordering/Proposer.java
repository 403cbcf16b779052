package dev.lockstep.protocol.replica.ordering;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Message.Propose;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.facts.Clocks;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Proposal;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.ServiceDeadline;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Leadership;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.replica.kernel.Suspicion;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.replica.requests.PooledRequest;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.SelectionRule.Choice;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * What this replica proposes while it leads, and when. One that does not lead watches, for
 * learners, whether anything is proposed at all.
 */
public final class Proposer implements RegencyListener, DeliveryListener, Leadership {
  /** Between two questions for the same vouches there may be so many for new ones. */
  private static final int FIRST_QUESTIONS = 50;

  private final Genesis genesis;
  private final Clock clock;
  private final Outbox out;
  private final DecisionLog log;
  private final Window window;
  private final Regency regency;
  private final Voice voice;
  private final Peers peers;
  private final Clocks clocks;
  private final ServiceDeadline deadline;
  private final Timeouts timeouts;
  private final RequestPool pool;
  private final Voter voter;
  private final Suspicion suspicion;
  private final DurableLead lead;
  private final BiFunction<List<Request>, Long, List<Request>> order;
  private final Digest entropy;
  private final BatchPace pace;
  private final long fetchMicros;

  /** This replica led the regency and does not any more, see {@link #abdicate}; or -1. */
  private long abdicated = -1;

  /** The highest instance that it proposed for in the installed regency, or 0. */
  private long lastProposed;

  private long lastProposedTime;

  /** Before this time, in microseconds, no empty batch is proposed. */
  private long nextFiller;

  /** Before this time, in microseconds, no vouches are asked for. */
  private long nextVouches;

  /** The same for requests that have just come. */
  private long nextFirstVouches;

  /**
   * @param voter takes this replica's own proposals, as it takes those of others
   * @param order gives the requests of a batch their order for an instance
   * @param entropy secret bytes from which nonce seeds are made
   * @param pauseMicros how long a batch may fill after the one before, see {@code batchPause}
   * @param fetchMicros between two empty batches, and between two questions for vouches
   */
  public Proposer(
      Genesis genesis,
      Clock clock,
      Outbox out,
      DecisionLog log,
      Window window,
      Regency regency,
      Voice voice,
      Peers peers,
      Clocks clocks,
      ServiceDeadline deadline,
      Timeouts timeouts,
      RequestPool pool,
      Voter voter,
      Suspicion suspicion,
      DurableLead lead,
      BiFunction<List<Request>, Long, List<Request>> order,
      Digest entropy,
      long pauseMicros,
      long fetchMicros) {
    this.genesis = genesis;
    this.clock = clock;
    this.out = out;
    this.log = log;
    this.window = window;
    this.regency = regency;
    this.voice = voice;
    this.peers = peers;
    this.clocks = clocks;
    this.deadline = deadline;
    this.timeouts = timeouts;
    this.pool = pool;
    this.voter = voter;
    this.suspicion = suspicion;
    this.lead = lead;
    this.order = order;
    this.entropy = entropy;
    pace = new BatchPace(pauseMicros);
    this.fetchMicros = fetchMicros;
  }

  // -------- when

  /** Proposes one batch if it is time for one; returns whether it did. */
  public boolean maybePropose() {
    long installed = regency.installed();
    long instance = nextInstance();
    if (!regency.leads(instance) || !regency.isSynced() || hasAbdicated()) {
      return false;
    }
    if (log.last() < regency.selection().prefix() || !hasFixedValues() || !clocks.agree()) {
      return false;
    }
    if (instance == log.last() + 1 && voice.needsNewRegencyFor(instance)) {
      abdicate("its SYNC was made before the view was known");
      return false;
    }
    if (!window.isVotable(instance)
        || !voice.mayVote(instance, installed)
        || !lead.secure(regency.viewAt(instance))
        || hasVoted(instance)
        || clock.now() < fillsUntil(freshRequests())) {
      return false;
    }
    markUndelivered();
    List<PooledRequest> chosen = pool.choose(regency.viewAt(instance).limits(), clock.now());
    if (chosen.isEmpty() && !wantsFiller()) {
      return false;
    }
    propose(instance, chosen);
    return true;
  }

  private long nextInstance() {
    long horizon = regency.selection().horizon();
    long instance = Math.max(Math.max(lastProposed, horizon), log.last()) + 1;
    while (window.decisionOrNull(instance) != null) {
      instance++;
    }
    return instance;
  }

  private boolean hasVoted(long instance) {
    Slot slot = window.slotOrNull(instance);
    return slot != null && slot.consensus.votedIn() >= regency.installed();
  }

  /** The leader proposes afresh only when it holds the bytes of all that SYNC fixed. */
  private boolean hasFixedValues() {
    for (Map.Entry<Long, Choice> each : regency.selection().choices().entrySet()) {
      Digest fixed = each.getValue().digest();
      if (each.getKey() <= log.last() || fixed == null) {
        continue;
      }
      Slot slot = window.slotOrNull(each.getKey());
      if (slot == null || !slot.values.containsKey(fixed)) {
        return false;
      }
    }
    return true;
  }

  private long fillsUntil(int fresh) {
    boolean isUnderWay = lastProposed > window.lastApplied();
    if (timeouts.distances().isLocal()) {
      return pace.fillsUntil(fresh, isUnderWay, limits(), timeouts.base());
    }
    return isUnderWay ? pace.spacedUntil(fresh, limits(), genesis.window()) : Long.MIN_VALUE;
  }

  /**
   * Empty batches bring a learner or the time forward in an idle group, at a bounded rate (RULES
   * 19, 27, 56).
   */
  private boolean wantsFiller() {
    return clock.now() >= fillerAt();
  }

  private long fillerAt() {
    if (peers.somebodyWaits()) {
      return nextFiller;
    }
    boolean isProposed =
        lastProposed > window.lastApplied() && lastProposedTime >= deadline.awaited();
    return isProposed ? Timers.NEVER : Math.max(nextFiller, deadline.dueAt());
  }

  /** Commands that this leader could propose and has not. */
  private int freshRequests() {
    int fresh = pool.proposableCount();
    for (Slot slot : window.unapplied()) {
      fresh -= slot.proposal == null ? 0 : slot.proposal.commands;
    }
    return fresh;
  }

  // -------- what

  /** What is decided above a gap or fixed by SYNC must not be proposed again. */
  private void markUndelivered() {
    for (Slot slot : window.unapplied()) {
      Batch decided = slot.decidedValueOrNull();
      Digest fixed = regency.fixedOrNull(slot.instance);
      if (decided != null) {
        pool.markInFlight(decided);
      } else if (fixed != null && slot.values.containsKey(fixed)) {
        pool.markInFlight(slot.values.get(fixed));
      }
    }
  }

  private void propose(long instance, List<PooledRequest> chosen) {
    List<Reference> references = new ArrayList<>(chosen.size());
    List<Request> inlined = new ArrayList<>();
    long bytes = 0;
    int commands = 0;
    List<Request> requests = new ArrayList<>(chosen.size());
    chosen.forEach(each -> requests.add(each.requestOrNull()));
    for (Request request : order.apply(requests, instance)) {
      bytes += request.operation().length();
      commands += request.commands();
      references.add(request.reference());
      if (request.isShort()) {
        inlined.add(request);
      }
    }
    Batch batch = new Batch(header(instance), references);
    lastProposed = instance;
    lastProposedTime = batch.header().timestampMicros();
    pace.onProposed(instance, chosen.size(), commands, bytes, clock.now());
    nextFiller = clock.now() + fetchMicros;
    Propose propose = new Propose(instance, regency.installed(), batch, inlined);
    out.trace("propose", batch);
    out.broadcast(propose);
    Slot slot = window.open(instance);
    Proposal proposal = new Proposal(propose, clock.now());
    proposal.commands = commands;
    voter.open(slot, proposal);
  }

  private Batch.Header header(long instance) {
    Digest seed =
        new Encoder(128)
            .label("LOCKSTEP-NONCE")
            .digest(entropy)
            .i64(instance)
            .i64(regency.installed())
            .i64(clock.now())
            .hash();
    return new Batch.Header(
        regency.viewAt(instance).id(),
        instance,
        Math.max(0, clock.wall()),
        seed,
        regency.installed(),
        log.header(instance - genesis.window()));
  }

  private Limits limits() {
    return regency.limits();
  }

  // -------- events of life

  /**
   * Leads no more: before the end of this replica, or after a restart, when what it proposed may be
   * forgotten, and a second proposal for the same instance would be equivocation. Asking for the
   * next leader at once saves the timeouts.
   */
  public void abdicate(String reason) {
    abdicated = regency.installed();
    suspicion.suspect(reason);
  }

  @Override
  public boolean hasAbdicated() {
    return abdicated == regency.installed();
  }

  @Override
  public long lastProposed() {
    return lastProposed;
  }

  @Override
  public void onInstalled(long installed) {
    lastProposed = 0;
    pace.onRegency();
  }

  @Override
  public void onApplied(long instance, List<Request> requests) {
    pace.onDelivered(instance, clock.now());
    if (instance == lastProposed) {
      pace.await(Request.commands(requests) + freshRequests());
    }
  }

  // -------- time

  /** When a batch has had its time to fill, in microseconds: it is then proposed by itself. */
  public long batchDue() {
    int fresh = freshRequests();
    long ends = fillsUntil(fresh);
    return fresh > 0 && ends > clock.now() ? ends : Timers.NEVER;
  }

  /** When the next empty batch is wanted, in microseconds. */
  public long fillerDue() {
    long due = regency.isLeader() ? fillerAt() : Timers.NEVER;
    return due > clock.now() ? due : Timers.NEVER;
  }

  /** When vouches may be asked for again, in microseconds. */
  public long vouchesDue() {
    if (!regency.isLeader() || !pool.greylisting().hasGreylisted()) {
      return Timers.NEVER;
    }
    return pool.greylisting().hasUnasked() ? Math.min(nextFirstVouches, nextVouches) : nextVouches;
  }

  /** Asks for vouches without which requests of greylisted clients cannot be proposed. */
  public void askForVouches() {
    nextFirstVouches = clock.now() + fetchMicros / FIRST_QUESTIONS;
    ask(pool.greylisting().takeUnasked());
    if (nextVouches <= clock.now()) {
      nextVouches = clock.now() + fetchMicros + timeouts.reach();
      ask(
          pool.greylisting()
              .lackingVouches(limits().batchRequests(), clock.now(), timeouts.reach()));
    }
  }

  private void ask(List<Digest> lacking) {
    if (!lacking.isEmpty()) {
      out.broadcast(new Message.FetchRequests(lacking, true));
    }
  }

  /**
   * While a learner waits, nothing being delivered is a reason for STOP (RULES 19). A false learner
   * that asks everybody but the leader costs nothing: STATUS passes its wish on to the leader.
   */
  public void watchFillers() {
    if (!regency.isSynced()) {
      return;
    }
    if (peers.isLearning(regency.leader())) {
      suspicion.suspect("it lost its votes and cannot propose");
    } else if (peers.waitInVain(2 * timeouts.current())) {
      peers.learnersWaitAnew();
      suspicion.suspect("nothing is delivered while somebody waits for it");
    }
  }
}
