package dev.lockstep.protocol.replica.ordering;

import dev.lockstep.protocol.crypto.AcceptSignatures;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Message.Propose;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.Clocks;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Lacking;
import dev.lockstep.protocol.replica.facts.Proposal;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Values;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.BodyIntake;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.replica.kernel.Suspicion;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.replica.requests.PooledRequest;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.SelectionRule.Choice;
import dev.lockstep.protocol.rules.SelectionRule.Kind;
import dev.lockstep.protocol.rules.ValidityRule;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.view.Genesis;
import java.util.List;

/**
 * Decides what this replica votes for: fresh proposals of the leader, once they are found valid,
 * and what SYNC fixed.
 *
 * <pre>
 *   PROPOSE -> of the current leader, in the window: opened
 *           -> valid, bodies here and authentic, clock fits, no duplicates: voted for
 *           -> only a faulty leader sends this: suspected      cannot tell yet: looked at again
 *   SYNC    -> for each instance that it fixed: the value if it is here, NOOP if nothing was bound
 * </pre>
 */
public final class Voter implements RegencyListener {
  private final Genesis genesis;
  private final Clock clock;
  private final Work work;
  private final Outbox out;
  private final DecisionLog log;
  private final Window window;
  private final Regency regency;
  private final Voice voice;
  private final Clocks clocks;
  private final Values values;
  private final RequestPool pool;
  private final Sessions sessions;
  private final Lacking lacking;
  private final BodyIntake bodies;
  private final Suspicion suspicion;
  private final ValidityRule validity;

  public Voter(
      Genesis genesis,
      Clock clock,
      Work work,
      Outbox out,
      DecisionLog log,
      Window window,
      Regency regency,
      Voice voice,
      Clocks clocks,
      Values values,
      RequestPool pool,
      Sessions sessions,
      Lacking lacking,
      BodyIntake bodies,
      Suspicion suspicion,
      ValidityRule validity) {
    this.genesis = genesis;
    this.clock = clock;
    this.work = work;
    this.out = out;
    this.log = log;
    this.window = window;
    this.regency = regency;
    this.voice = voice;
    this.clocks = clocks;
    this.values = values;
    this.pool = pool;
    this.sessions = sessions;
    this.lacking = lacking;
    this.bodies = bodies;
    this.suspicion = suspicion;
    this.validity = validity;
  }

  // -------- votes of others

  /** A first vote, for an instance that is {@linkplain Window#isVotable votable}. */
  public void onWrite(int from, Message.Write write) {
    Slot slot = window.open(write.instance());
    if (genesis.byzantine() && slot.view.contains(from)) {
      long before = slot.quorumSince;
      slot.consensus.onWrite(slot.view.indexOf(from), write.regency(), write.digest());
      if (slot.quorumSince != before && slot.proposal != null) {
        slot.proposal.awaited = from;
      }
    }
  }

  /** A second vote, for an instance that is {@linkplain Window#isVotable votable}. */
  public void onAccept(int from, Message.Accept accept) {
    Slot slot = window.open(accept.instance());
    if (!AcceptSignatures.fits(slot.view, accept.signature())) {
      out.count(Event.BAD_SIGNATURE, from);
    } else if (slot.view.contains(from)) {
      slot.consensus.onAccept(
          slot.view.indexOf(from), accept.regency(), accept.digest(), accept.signature());
    }
  }

  /** This replica's own second vote was signed. */
  public void onSigned(Message.Accept signed) {
    Slot slot = window.slotOrNull(signed.instance());
    if (slot != null) {
      slot.consensus.onSigned(signed.regency(), signed.digest(), signed.signature());
    }
  }

  /** The signature of a second vote was checked. */
  public void onVerified(int from, Message.Accept accept, boolean valid) {
    Slot slot = window.slotOrNull(accept.instance());
    if (slot != null) {
      slot.consensus.onVerified(
          slot.view.indexOf(from), accept.regency(), accept.digest(), accept.signature(), valid);
    }
  }

  // -------- proposals

  /**
   * A proposal of its regency's leader, for an instance that is {@linkplain Window#isVotable
   * votable}.
   *
   * @param since when it came, in microseconds
   */
  public void onPropose(Propose propose, long since) {
    Slot slot = window.open(propose.instance());
    boolean current = propose.regency() == regency.installed() && regency.isSynced();
    if (current) {
      open(slot, new Proposal(propose, since));
    } else if (slot.early == null
        || slot.early.regency() < regency.installed()
        || slot.early.regency() > propose.regency()) {
      slot.early = new Proposal(propose, since);
    }
  }

  /**
   * Proposals are held, two windows of them, and those of later regencies unchecked. So what makes
   * them large is refused: a correct leader inlines no operation that is longer than a reference.
   */
  public boolean isOversized(Propose propose) {
    int most = regency.limits().batchRequests();
    return propose.batch().references().size() > most
        || propose.inlined().size() > most
        || !propose.inlined().stream().allMatch(Request::isShort);
  }

  /**
   * Compares the time of a proposal with what the clock showed when it came (RULES 7): once, and
   * not while the clock is no measure.
   */
  private void judgeTime(Slot slot) {
    Proposal proposal = slot.proposal;
    if (proposal.clockFits == null && clocks.canJudge()) {
      long timestamp = proposal.batch().header().timestampMicros();
      proposal.clockFits = clocks.accepts(timestamp, proposal.since);
    }
  }

  /** The time of a proposal that came too early may have come. */
  private void openEarly(Slot slot) {
    Proposal early = slot.early;
    if (early == null) {
      return;
    }
    if (early.regency() < regency.installed()) {
      slot.early = null;
    } else if (early.regency() == regency.installed() && regency.isSynced()) {
      slot.early = null;
      open(slot, early);
    }
  }

  /** A proposal of the installed, synced regency for an instance within the vote window. */
  void open(Slot slot, Proposal proposal) {
    if (slot.instance <= regency.selection().horizon()) {
      return;
    }
    Batch batch = proposal.batch();
    int leader = regency.leaderAt(slot.instance, proposal.regency());
    if (slot.proposal != null) {
      if (slot.proposal.batch().equals(batch)) {
        takeInlined(proposal.message, true);
      } else {
        out.count(Event.DOUBLE_PROPOSE, leader);
      }
      return;
    }
    if (!validity.isStatic(
        batch, slot.view, slot.instance, log.header(slot.instance - genesis.window()))) {
      out.count(Event.INVALID_PROPOSAL, leader);
      suspicion.suspect("its proposal is malformed");
      return;
    }
    slot.proposal = proposal;
    slot.openSince = clock.now();
    values.add(slot, batch);
    takeInlined(proposal.message, false);
    evaluate(slot);
  }

  /**
   * The bodies that came along, in the order of the references. Most clients' own messages were
   * faster, and what they brought is not hashed again.
   */
  private void takeInlined(Propose propose, boolean again) {
    PooledRequest[] named = pool.named(propose.batch());
    List<Reference> references = propose.batch().references();
    int next = 0;
    for (Request body : propose.inlined()) {
      while (next < named.length && !isAtPlace(body, references.get(next))) {
        next++;
      }
      if (next >= named.length || !named[next].isAuthentic()) {
        onInlined(body, again);
      }
      next++;
    }
  }

  private static boolean isAtPlace(Request body, Reference reference) {
    return body.session() == reference.session()
        && body.sequence() == reference.sequence()
        && body.client().equals(reference.client());
  }

  private void onInlined(Request body, boolean again) {
    if (!pool.isPinned(body.digest())) {
      return;
    }
    if (again) {
      bodies.onBody(regency.leader(), body);
    } else {
      bodies.onProposed(regency.leader(), body);
    }
  }

  /** Looks (again) whether the slot's proposal can be voted for. */
  private void evaluate(Slot slot) {
    Proposal proposal = slot.proposal;
    long installed = regency.installed();
    if (proposal == null
        || proposal.regency() != installed
        || slot.consensus.decision() != null
        || slot.consensus.votedIn() >= regency.installed()
        || !voice.mayVote(slot.instance, installed)) {
      return;
    }
    judgeTime(slot);
    switch (validity.fresh(proposal.batch(), installed, check(slot))) {
      case VALID -> {
        slot.questions.end();
        vote(slot, proposal.batch());
      }
      case INVALID -> {
        out.count(Event.INVALID_PROPOSAL, regency.leader());
        suspicion.suspect("its proposal is invalid");
      }
      case WAIT -> {
        if (!proposal.waits) {
          proposal.waits = true;
          out.count(Event.WAITING_PROPOSAL, regency.leader());
        }
        lacking.lacks(slot);
      }
    }
  }

  private ProposalCheck check(Slot slot) {
    return new ProposalCheck(slot, window, pool, sessions);
  }

  private void vote(Slot slot, Batch batch) {
    if (slot.instance > window.lastApplied()) {
      pool.markVoted(batch);
      pool.markInFlight(batch);
    }
    out.trace("vote", batch);
    slot.consensus.vote(regency.installed(), batch);
  }

  // -------- what SYNC fixed

  /** Votes for what SYNC fixed, as far as the vote window and the known values allow. */
  private void voteFixed(Iterable<Long> instances) {
    for (long t : instances) {
      Choice choice = regency.selection().choices().get(t);
      // A laggard looks at what is above its window only when it has got there.
      if (choice != null && window.isVotable(t) && t <= regency.selection().horizon()) {
        voteFixed(window.open(t), choice);
      }
    }
  }

  private void voteFixed(Slot slot, Choice choice) {
    if (slot.openSince < 0) {
      slot.openSince = clock.now();
    }
    if (slot.consensus.decision() != null
        || choice.kind() == Kind.FREE
        || slot.consensus.votedIn() >= regency.installed()
        || !voice.mayVote(slot.instance, regency.installed())) {
      return;
    }
    if (choice.kind() == Kind.NOOP) {
      long ancestor = slot.instance - genesis.window();
      if (ancestor <= log.last()) {
        Batch noop = Batch.noop(slot.view.id(), slot.instance, log.header(ancestor));
        values.add(slot, noop);
        vote(slot, noop);
      }
      return;
    }
    Batch value = slot.values.get(choice.digest());
    // Never tested for duplicates: whoever did would leave the instance open (trace S1).
    boolean votable = value != null && (genesis.byzantine() || pool.hasAllBodies(value));
    if (votable) {
      vote(slot, value);
    } else {
      lacking.lacks(slot);
    }
  }

  /** Draws the conclusions of whatever was touched: votes that have become possible are cast. */
  public void advance() {
    boolean all = work.isAll();
    List<Long> touched = work.touched();
    work.clear();
    if (regency.isSynced()) {
      voteFixed(all ? regency.selection().choices().keySet() : touched);
    }
    if (all) {
      window.copy().forEach(this::review);
    } else {
      for (long instance : touched) {
        Slot slot = window.slotOrNull(instance);
        if (slot != null) {
          review(slot);
        }
      }
    }
  }

  private void review(Slot slot) {
    // A vote may have delivered nothing here, but what it set free may have removed a slot.
    if (slot.instance > log.last()) {
      openEarly(slot);
      evaluate(slot);
      slot.consensus.review(regency.installed());
    }
  }

  // -------- change of regency

  /** No vote of a lower regency leaves any more; what was proposed there is void. */
  @Override
  public void onInstalled(long installed) {
    for (Slot slot : window.slots()) {
      slot.consensus.stop(installed);
      slot.proposal = null;
      slot.openSince = -1;
      slot.questions.end();
      values.dropUnwritten(slot, regency.lastFixedOrNull(slot.instance));
    }
    pool.restartTimers(clock.now());
    work.touchAll();
  }

  @Override
  public void onSynced(List<Batch> known) {
    for (long t : regency.selection().choices().keySet()) {
      if (window.isVotable(t) && t <= regency.selection().horizon()) {
        window.open(t).openSince = clock.now();
      }
    }
    pool.restartTimers(clock.now());
    work.touchAll();
  }
}
