package dev.lockstep.protocol.replica.transfer;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.ledger.CertificateCheck;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.CheckpointStorage;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.catchup.DecisionFetcher;
import dev.lockstep.protocol.replica.checkpoint.Checkpoints;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Distances;
import dev.lockstep.protocol.replica.facts.Handover;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Sources;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryGate;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.transfer.TransferStatus.Phase;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.BitSet;
import java.util.List;

/**
 * Takes the state of others when their decisions do not reach back to this replica.
 *
 * <pre>
 *   enough peers say that the next decision is gone  -> ask all for their checkpoints
 *   choose one -> manifest -> protocol's state -> service's state, piece by piece, each verified
 *              -> the service takes it up -> decisions after it, as always
 *              -> this replica's own checkpoints at the instances of other replicas' checkpoints
 *              -> f+1 replicas agree: published, done     more than f disagree: another one
 * </pre>
 *
 * <p>Replicas take their checkpoints at different instances, so one sender's claim is compared with
 * the claims of others further on: the decisions in between are certified, and execution is
 * deterministic. Until f+1 agree the replica is <em>tentative</em>: it says nothing that depends on
 * its state. Where f+1 offer the same checkpoint, and in crash mode, it is believed at once.
 */
public final class Transfer implements DeliveryListener, DeliveryGate {
  private final Genesis genesis;
  private final ViewHistory views;
  private final TransferRule rule;
  private final Clock clock;
  private final Outbox out;
  private final DecisionLog log;
  private final Peers peers;
  private final Voice voice;
  private final Checkpoints checkpoints;
  private final DecisionFetcher decisions;
  private final Adoption adoption;
  private final DeliveryListener life;
  private final long periodMicros;
  private final ProofPatience patience;
  private final Pace pace;
  private final Sources sources;
  private final Phases phases = new Phases();
  private final Candidates candidates;
  private final PieceFetcher pieces;
  private final StateProof proof;

  /** When the others were asked first, in microseconds. */
  private long since;

  private long nextAsk = Long.MAX_VALUE;
  private Candidate candidate;
  private boolean lastWasGone; // nobody had the last candidate any more

  /** The last delivery before the state became tentative: nothing below is taken (RULES 26). */
  private long floor;

  /** The newest view that was decided before the state became tentative. */
  private int floorView;

  /** The service has lost the state whose checkpoint is being published. */
  private boolean isLostAgain;

  /**
   * @param periodMicros how often the others are asked what they have
   * @param patienceMicros how long a question may take
   */
  public Transfer(
      int self,
      Genesis genesis,
      ViewHistory views,
      Clock clock,
      Outbox out,
      DecisionLog log,
      Peers peers,
      Voice voice,
      Checkpoints checkpoints,
      DecisionFetcher decisions,
      Adoption adoption,
      CertificateCheck certificateCheck,
      CheckpointStorage storage,
      TransferRule rule,
      DeliveryListener life,
      long periodMicros,
      Distances distances,
      long patienceMicros,
      int pieceBytes) {
    this.genesis = genesis;
    this.views = views;
    this.rule = rule;
    this.clock = clock;
    this.out = out;
    this.log = log;
    this.peers = peers;
    this.voice = voice;
    this.checkpoints = checkpoints;
    this.decisions = decisions;
    this.adoption = adoption;
    this.life = life;
    this.periodMicros = periodMicros;
    patience = new ProofPatience(clock, log, periodMicros);
    sources = new Sources(self, views, clock, patienceMicros);
    Handover handover = new Handover(self, views, log, peers, voice, rule);
    candidates = new Candidates(views, out, log, sources, handover, rule);
    pace = new Pace(clock, candidates, patienceMicros);
    pieces =
        new PieceFetcher(
            genesis,
            views,
            clock,
            out,
            sources,
            candidates,
            certificateCheck,
            storage,
            phases,
            distances,
            patienceMicros,
            pieceBytes,
            new Fetched());
    proof = new StateProof(views, out, candidates, checkpoints, storage, handover, rule);
  }

  /** Nothing while the service changes its state, nor past a state whose hash is wanted. */
  @Override
  public boolean mayDeliver(long instance) {
    return !phases.is(Phase.INSTALLING)
        && !voice.isContradicted()
        && canExecute(instance - 1, instance)
        && !(checkpoints.isTaking() && wantsHash(instance));
  }

  /**
   * Whether the service's code can take the state after one instance through another (RULES 49).
   */
  private boolean canExecute(long state, long next) {
    return !rule.skipsOtherVersions() || adoption.canExecute(views.at(state), views.at(next));
  }

  /** Whether the others are past a decision that this replica's code cannot execute. */
  private boolean isBarred() {
    return !canExecute(log.last(), log.last() + 1) && peers.highestHeard() > log.last();
  }

  /** Whether decisions cannot bring this replica up to the others. */
  public boolean isOutOfReach() {
    return decisions.isOutOfReach() || isBarred();
  }

  /** Whether a member claims a hash for the last instance, of which this replica has taken none. */
  public boolean lacksHashOfLast() {
    return phases.is(Phase.PROVING) && !proof.has(log.last()) && proof.isClaimed(log.last());
  }

  @Override
  public void onInstance(long instance) {
    boolean isWanted = wantsHash(instance);
    if (isWanted) {
      proof.onHashing(instance);
    }
    checkpoints.onDelivered(instance, isWanted);
  }

  private boolean wantsHash(long instance) {
    return phases.is(Phase.PROVING) && proof.wantsHash(instance);
  }

  public TransferStatus status() {
    if (candidate == null) {
      return new TransferStatus(phases.now(), 0, -1, 0, 0);
    }
    Manifest manifest = pieces.manifestOrNull();
    return new TransferStatus(
        phases.now(),
        candidate.instance(),
        candidate.source(),
        manifest == null ? 0 : manifest.size(),
        pieces.piecesDone());
  }

  /** When {@link #onTime} wants to be called, in microseconds. */
  public long nextDeadline() {
    return Math.min(nextAsk, pieces.nextDeadline());
  }

  /** The decisions of others do not reach back. */
  public void onOutOfReach() {
    if (phases.is(Phase.NONE)) {
      begin("the decisions of others do not reach back");
    } else if (phases.is(Phase.PROVING)
        && ((decisions.isGone() || isBarred())
                && !checkpoints.isTaking() // its hash may yet prove the state
            || decisions.isTrickling() && candidates.hasTrusted(peers.highestHeard()))) {
      giveUp("what comes after the state is gone, or comes too slowly");
    }
  }

  /**
   * The service has no state any more (RULES 50). The others may have no checkpoint beyond the last
   * delivery, so any will do from which this replica's log goes on. Its votes up to that delivery
   * are dropped, so it is silent until it is there again.
   */
  public void onStateLost() {
    if (out.others().isEmpty()) {
      voice.halt("its state is lost, and there is no other replica to give it one");
      return;
    }
    checkpoints.drop();
    if (!voice.isTentative()) {
      floor = log.firstStored() - 2;
      floorView = views.newestDecided().id();
      voice.onDroppedVotes(log.last());
      voice.onStateLost();
    }
    switch (phases.now()) {
      case NONE -> begin("the service has lost its state");
      case PROVING -> giveUp("the service has lost it");
      case PUBLISHING -> isLostAgain = true;
      // The state that is under way takes its place.
      case ASKING, MANIFEST, STATE, RECEIVING, CONTENT, INSTALLING -> {}
    }
  }

  private void begin(String why) {
    out.count(Event.TRANSFER_BEGUN);
    out.trace("transfer", "begins");
    candidates.begin();
    proof.begin();
    look(why);
  }

  private void look(String why) {
    phases.moveTo(Phase.ASKING, why);
    candidate = null;
    pieces.forget();
    sources.forgetQuestions();
    since = clock.now();
    askAll();
  }

  private void askAll() {
    nextAsk = clock.now() + periodMicros;
    out.broadcast(new Message.FetchOffers());
  }

  public void onTime() {
    if (phases.is(Phase.NONE)) {
      return;
    }
    pieces.expire();
    if (phases.is(Phase.PROVING) && voice.isContradicted()) {
      candidates.noteFailure(candidate);
      giveUp("what the group has certified contradicts it");
    }
    if (phases.isFetching() && pace.isTooSlow()) {
      abandon("it comes too slowly");
    }
    if (clock.now() < nextAsk) {
      return;
    }
    if (phases.is(Phase.ASKING) && !voice.isTentative() && !isOutOfReach()) {
      end("decisions come after all");
      return;
    }
    askAll();
    switch (phases.now()) {
      case ASKING -> {
        if (lastWasGone && hasEnoughOffers()) {
          since = clock.now(); // the answers to this question choose
        } else {
          choose();
        }
      }
      case PROVING -> lookForProof();
      // The only sender may be one to be asked again by now.
      case STATE, CONTENT -> pieces.pump();
      case NONE, MANIFEST, RECEIVING, INSTALLING, PUBLISHING -> {}
    }
  }

  /** What nobody can prove is given up for another one. */
  private void lookForProof() {
    // Behind the others it need not wait for them, only for what they have decided already.
    if (!patience.isOver(checkpoints.isTaking(), isBehind())) {
      return;
    }
    Candidate other = candidates.nextOrNull(lowest());
    if (other != null && candidates.canBeProved(other)) {
      patience.lengthen();
      giveUp("nobody proves it");
    } else if (rule.triesAgain(other != null)) {
      candidates.forgetTried();
      candidates.markTried(candidate);
    }
  }

  private boolean isBehind() {
    return peers.highestHeard() > log.last() + 2L * genesis.window();
  }

  /** A state of others could leave that view out, and with it this replica's votes there. */
  private boolean hasUncertifiedViewOfItsOwn() {
    return !views.isCertified(voice.isTentative() ? floorView : views.newestDecided().id());
  }

  /** The instance that a checkpoint must be above to be taken. */
  private long lowest() {
    return voice.isTentative() ? floor : log.last();
  }

  /**
   * Deliveries may make a transfer needless: they pass the checkpoint, or bring this replica up to
   * the others, because somebody's log reaches back after all. Then it votes and answers again, and
   * what it said since must not be undone by a state that comes late (RULES 26, F18, F89).
   */
  @Override
  public void onDelivered() {
    boolean isOpen = !voice.isTentative() && (phases.isFetching() || phases.is(Phase.ASKING));
    if (isOpen
        && !isBarred()
        && (!isBehind() || candidate != null && candidate.instance() <= log.last())) {
      out.trace("transfer", "is overtaken");
      end("deliveries have overtaken it");
    }
  }

  private void end(String why) {
    phases.moveTo(Phase.NONE, why);
    adoption.drop();
    patience.reset();
    lastWasGone = false;
    candidate = null;
    nextAsk = Long.MAX_VALUE;
    pieces.forget();
  }

  public void onOffers(int from, Message.Offers message) {
    if (phases.is(Phase.NONE)) {
      return; // an answer to a question of a transfer that is over
    }
    sources.onHeard(from);
    proof.onAnswered(from, message.lastDelivered());
    candidates.onOffers(from, message.offers(), this::isClaimOfUse);
    if (phases.is(Phase.ASKING)) {
      if (hasEnoughOffers()) {
        choose();
      }
    } else if (phases.is(Phase.PROVING)) {
      evaluate();
    }
  }

  /**
   * Whether what is claimed of the instance may yet be compared with this replica's own state. That
   * begins with the candidate, and an instance that was delivered without taking the hash is past.
   */
  private boolean isClaimOfUse(long instance) {
    return candidate != null
        && instance >= candidate.instance()
        && (checkpoints.isTaking() || instance >= log.last() || proof.has(instance));
  }

  private boolean hasEnoughOffers() {
    long silent = out.others().stream().filter(other -> sources.heardAt(other) < since).count();
    return rule.hasEnoughOffers(silent, views.acting().faults(), lastWasGone);
  }

  private void choose() {
    Candidate chosen = candidates.nextOrNull(lowest());
    if (chosen == null) {
      candidates.forgetTried();
      return;
    }
    candidates.markTried(chosen);
    candidate = chosen;
    lastWasGone = false;
    pace.begin(chosen);
    phases.moveTo(Phase.MANIFEST, "one was chosen");
    out.trace("transfer", chosen);
    pieces.begin(chosen);
  }

  private void abandon(String why) {
    out.trace("transfer", "abandons " + candidate + ": " + why);
    out.count(Event.SOURCE_REPLACED, candidate.source());
    candidates.noteFailure(candidate);
    look(why);
  }

  /** Storage could not take what was received. That of others may be smaller, or room be made. */
  public void onReceiveFailed(long instance) {
    boolean receives = phases.is(Phase.RECEIVING) || phases.is(Phase.CONTENT);
    if (receives && candidate.instance() == instance) {
      adoption.drop();
      abandon("storage cannot take it");
    }
  }

  public void onManifestOf(int from, Message.ManifestOf message) {
    pieces.onManifestOf(from, message);
  }

  public void onPiece(int from, Message.Piece message) {
    pieces.onPiece(from, message);
  }

  private final class Fetched implements PieceFetcher.Host {
    @Override
    public void onState(Bytes state, List<Certificate> certificates) {
      View newest;
      try {
        newest = adoption.read(pieces.manifestOrNull(), state, certificates);
      } catch (DecodeException e) {
        candidates.blameClaiming(candidate, e.getMessage());
        look("its state is none");
        return;
      }
      if (!rule.mayAdopt(newest, views) || hasUncertifiedViewOfItsOwn()) {
        // Nobody is blamed: the certificate may be on its way.
        abandon("a view is not certified here");
        return;
      }
      if (!canExecute(candidate.instance(), candidate.instance())) {
        abandon("the service's code has dropped its version");
        return;
      }
      phases.moveTo(Phase.RECEIVING, "the protocol's state is whole");
      adoption.receive();
    }

    @Override
    public void onWhole() {
      phases.moveTo(Phase.INSTALLING, "everything is here");
      checkpoints.forget();
      adoption.install();
    }

    @Override
    public void onNobody() {
      lastWasGone = true;
      abandon("nobody gives more of it");
    }
  }

  /** Storage is ready; these pieces of the content are there. */
  public void onReceiving(long instance, BitSet there) {
    if (!phases.is(Phase.RECEIVING) || candidate.instance() != instance) {
      return;
    }
    phases.moveTo(Phase.CONTENT, "storage has room");
    pieces.onRoom(there);
  }

  public void onPieceStored(long instance, int piece) {
    if (phases.is(Phase.CONTENT) && candidate.instance() == instance) {
      pieces.onStored(piece);
    }
  }

  /** The service has taken up the state, or could not. */
  public void onInstalled(long instance, boolean done) {
    if (!phases.is(Phase.INSTALLING) || candidate.instance() != instance) {
      return;
    }
    proof.drop();
    if (!voice.isTentative()) {
      floor = log.last();
      floorView = views.newestDecided().id();
    }
    voice.setTentative(true);
    if (!done) {
      look("the service cannot take it up");
      return;
    }
    if (!adoption.stillFits() || hasUncertifiedViewOfItsOwn()) {
      abandon("it lacks a view that became known meanwhile");
      return;
    }
    out.count(Event.TRANSFER_INSTALLED);
    proof.add(adoption.complete(), candidate.hash());
    phases.moveTo(Phase.PROVING, "the service has taken it up");
    patience.begin();
    decisions.onTransferred(pace.elapsed());
    life.onAdopted(instance);
    evaluate();
  }

  /** This replica's own state at an instance since it took up that of others. */
  public void onHash(Checkpoint taken, Digest hash) {
    if (!phases.is(Phase.PROVING)) {
      proof.decline(taken);
      return;
    }
    proof.add(taken, hash);
    evaluate();
  }

  private void evaluate() {
    proof.evaluate();
    if (proof.isProved()) {
      proof.forEachDiffering(peer -> candidates.blame(peer, "hash of its state"));
      phases.moveTo(Phase.PUBLISHING, "enough others have the same state");
      pieces.forgetQuestions();
      proof.publish();
    } else if (proof.isRefuted()) {
      candidates.blame(candidate.source(), "hash of its state");
      giveUp("enough others have another state");
    }
  }

  private void giveUp(String why) {
    out.trace("transfer", "gives up " + candidate);
    checkpoints.forget();
    proof.drop();
    look(why);
  }

  /** The proved checkpoint is durable: this replica is one like all others again. */
  public void onPublished(long instance) {
    if (!phases.is(Phase.PUBLISHING) || !proof.isPublishing(instance)) {
      return;
    }
    Checkpoint published = proof.takePublished();
    proof.drop();
    checkpoints.forget();
    if (isLostAgain) {
      isLostAgain = false;
      end("it is proved, but lost");
      checkpoints.adopt(published);
      floor = instance - 1;
      begin("the service has lost its state");
      return;
    }
    voice.setTentative(false);
    if (voice.isHalted()) {
      return;
    }
    decisions.onTransferred(pace.elapsed());
    end("it is proved");
    checkpoints.adopt(published);
    out.count(Event.TRANSFER_DONE);
    out.trace("transfer", "done at " + instance);
    life.onProved();
  }

  /** For stall reports. */
  public String describe() {
    String state = voice.isTentative() ? " tentative" : "";
    return phases.is(Phase.NONE)
        ? ""
        : ", transfer " + phases.now() + " of " + candidate + state + " with " + proof.instances();
  }
}
