package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.port.Monitor;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.View;

/**
 * What this replica may say. All that silences it is here, and nobody else asks why.
 *
 * <pre>
 *   mode        because                                   votes    testifies  answers  reads
 *   HALTED      more than f are faulty                      -          -         -       -
 *   TENTATIVE   its state is that of others, not proved     -          -         -       -
 *   LEARNER     it lost its votes (RULES 27)                -          -        yes      -
 *   MUTED       it did: silent until what it may have     above        -        yes      -
 *               voted on is delivered
 *   SILENT      its votes reach further than its log        -          -        yes      -
 *               (RULES 26)
 *   FOLLOWER    it is no member, or none any more           -          -        yes      -
 *   FULL                                                   yes        yes       yes     yes
 * </pre>
 *
 * A replica testifies when it says what it voted for (STOPDATA, RECOVER). It accuses a leader if it
 * testifies and is not so far behind that its complaints mean nothing. It answers reads, besides,
 * only once it has delivered all that it may have delivered before a restart.
 */
public final class Voice {
  /** Ends the reason for a halt at a decision that the group contradicts. */
  public static final String BEYOND_FAULTS =
      ". More than f replicas were faulty, absent or on old copies of their data. Keep this replica's data: it may hold acknowledged writes that the others lack";

  private final Genesis genesis;
  private final DecisionLog log;
  private final Regency regency;
  private final Peers peers;
  private final VotingRule rule;
  private final RestartRule restart;
  private final Monitor monitor;
  private final Work work;
  private final int window;

  private boolean halted;

  /** It lost its votes, and a quorum has not confirmed a new incarnation. */
  private boolean learner;

  private boolean tentative;

  /** It is tentative only because its service has lost the state. */
  private boolean hasOwnLog;

  /** What contradicts the tentative state, or null. */
  private String contradiction;

  /** This replica's own incarnation: how often it lost its votes. */
  private long incarnation;

  /** No vote up to this instance (RULES 27); 0 if it never lost its votes. */
  private long muteUntil;

  /** No word about votes before this instance is delivered (RULES 26). */
  private long silentUntil;

  /**
   * Until this instance is delivered, results may follow from a past that old keys have forged
   * (RULES 35).
   */
  private long authenticFrom;

  /** Highest instance voted on before a restart: reads wait for its delivery. */
  private long readsFrom;

  /** Whether reads wait besides for what others say of their votes (RULES 29). */
  private boolean readsWait;

  /** The instances for which {@link #mayVote} has held lie in this range. */
  private long firstVotable = Long.MAX_VALUE;

  private long lastVotable;

  public Voice(
      Genesis genesis,
      DecisionLog log,
      Regency regency,
      Peers peers,
      VotingRule rule,
      RestartRule restart,
      Monitor monitor,
      Work work) {
    this.genesis = genesis;
    this.work = work;
    this.window = genesis.window();
    this.log = log;
    this.regency = regency;
    this.peers = peers;
    this.rule = rule;
    this.restart = restart;
    this.monitor = monitor;
  }

  /** Why a replica is not heard in full; the first that holds. */
  public enum Mode {
    HALTED,
    TENTATIVE,
    LEARNER,
    MUTED,
    SILENT,
    FOLLOWER,
    FULL
  }

  public Mode mode() {
    if (halted) {
      return Mode.HALTED;
    } else if (tentative) {
      return Mode.TENTATIVE;
    } else if (isLearner()) {
      return Mode.LEARNER;
    } else if (log.last() < muteUntil) {
      return Mode.MUTED;
    }
    if (log.last() < silentUntil) {
      return Mode.SILENT;
    }
    return regency.isMember() ? Mode.FULL : Mode.FOLLOWER;
  }

  // -------- what may be said

  /** Whether a vote for the instance may be cast in the regency now. */
  public boolean mayVote(long instance, long inRegency) {
    return !tentative && mayVoteByOwnLog(instance, inRegency);
  }

  /**
   * The same for the ACCEPT of an instance that it has written in that regency. This needs no
   * service, and others may have applied the value and cannot go on without it (RULES 66).
   */
  public boolean mayFinishVote(long instance, long inRegency) {
    return (!tentative || hasOwnLog) && mayVoteByOwnLog(instance, inRegency);
  }

  private boolean mayVoteByOwnLog(long instance, long inRegency) {
    boolean may =
        !halted
            && inRegency == regency.installed()
            && regency.isSynced()
            && instance > regency.selection().prefix()
            && !isLearner()
            && instance > muteUntil
            && log.last() >= silentUntil
            && rule.isVoter(regency.viewAt(instance), regency.self())
            && isAdmitted(regency.viewAt(instance))
            && !regency.outrunsCertificate(instance)
            && instance <= rule.horizon(log.last(), window);
    if (may) {
      firstVotable = Math.min(firstVotable, instance);
      lastVotable = Math.max(lastVotable, instance);
    }
    return may;
  }

  /** Whether it has given up its votes on the instance, such as those that an old copy holds. */
  public boolean hasLostVotes(long instance) {
    return isLearner() || instance <= muteUntil;
  }

  /** False if this process has certainly cast no vote on the instance. */
  public boolean mayHaveVoted(long instance) {
    return firstVotable <= instance && instance <= lastVotable;
  }

  private boolean isAdmitted(View view) {
    // Regencies count from 0 again after a restore, and every SYNC since knows the older views.
    return !genesis.isOfThisGeneration(view.firstInstance() - window)
        || rule.admits(view, regency.installed(), regency.speaksFor(view));
  }

  /** Whether the installed regency is synced, and yet may never vote on the instance. */
  public boolean needsNewRegencyFor(long instance) {
    View view = regency.viewAt(instance);
    return regency.isSynced() && regency.installed() > view.regencyBase() && !isAdmitted(view);
  }

  /**
   * Whether this replica may say what it voted for: all of it is known (RULES 26, 27), and it knows
   * why the view is in force, else nobody would count its word (RULES 33).
   */
  public boolean mayTestify() {
    return !isLearner()
        && !tentative
        && log.last() >= muteUntil
        && log.last() >= silentUntil
        && log.last() >= regency.view().firstInstance() - window
        && regency.isMember();
  }

  /** Whether it may ask for another leader on its own account. */
  public boolean maySuspect() {
    return !halted && mayTestify() && !peers.isLagging();
  }

  /** Whether clients may be answered from its state. */
  public boolean mayReply() {
    return !tentative;
  }

  /**
   * Whether what came of the delivered instances may be pushed or compared. Such a message names no
   * view, and f+1 of them are believed.
   */
  public boolean mayPush() {
    return mayReply() && log.last() >= authenticFrom;
  }

  /**
   * Whether a read may be answered on the delivered state. Whoever was told of a write was told so
   * by a quorum, which every read quorum meets in a correct replica. That one had delivered the
   * write, but a crash may have made it forget the delivery: it must not answer before it has
   * delivered that again (RULES 29).
   */
  public boolean mayAnswerReads() {
    return mayTestify() && !readsWait && log.last() >= readsFrom;
  }

  /** The highest instance on which this replica ever voted, as far as it is not in the window. */
  public long votedBefore() {
    return readsFrom;
  }

  // -------- what is so

  public boolean isHalted() {
    return halted;
  }

  /** Whether its tentative state has turned out not to fit what the group has certified. */
  public boolean isContradicted() {
    return contradiction != null;
  }

  /** Whether its state came from others and is not proved yet. */
  public boolean isTentative() {
    return tentative;
  }

  /**
   * Whether it lost its votes and has no new incarnation yet; or has one that only members of an
   * older view know of.
   */
  public boolean isLearner() {
    return learner
        || (muteUntil > 0 && !restart.isKnownTo(regency.viewAt(muteUntil + 1), muteUntil, window));
  }

  /** How often this replica lost its votes. */
  public long incarnation() {
    return incarnation;
  }

  /** The instance with whose delivery it is not muted any more; 0 if it never was. */
  public long muteUntil() {
    return muteUntil;
  }

  /** The instance that it must deliver before it is a full member again, or 0. */
  public long learnUntil() {
    long until = Math.max(muteUntil, silentUntil);
    return !isLearner() && log.last() < until ? until : 0;
  }

  /**
   * The instance that it must deliver before it says that it is ready to become a member, or 0. The
   * first W values of the view in force name all that came before them (RULES 6, 34).
   */
  public long joinsAfter() {
    View view = regency.view();
    long last = view.firstInstance() + window - 1;
    boolean joins = !view.contains(regency.self()) && view.anyOrNull(regency.self()) != null;
    return joins && view.byzantine() && view.id() > 0 && log.last() < last ? last : 0;
  }

  // -------- what changes it

  /** More than f replicas are faulty, or this replica contradicts itself: it stops for good. */
  public void halt(String reason) {
    halted = true;
    monitor.halt(reason);
  }

  /**
   * What the group has certified does not fit this replica's state. A tentative state is wrong
   * then, and will be given up; any other one means that more than f replicas are faulty.
   */
  public void contradict(String reason) {
    if (tentative) {
      contradiction = reason;
    } else {
      halt(reason);
    }
  }

  /**
   * The instance was delivered by the keys of a view that was already known to be over. Only the
   * value W later, of a view in force, shows that it is the true one (RULES 6, trace F42).
   */
  public void onDeliveredInPastView(long instance) {
    authenticFrom = instance + window;
    peers.awaitConfirmation(authenticFrom);
  }

  /** It lost its votes. */
  public void learn() {
    learner = true;
  }

  /** Storage says that it was muted before. */
  public void restoreMuted(long known, long until) {
    incarnation = Math.max(incarnation, known);
    muteUntil = Math.max(muteUntil, until);
  }

  /**
   * It kept its votes over a restart.
   *
   * @param highestVoted the highest instance that it voted on, or 0
   */
  public void restoreVotes(long highestVoted) {
    readsFrom = Math.max(readsFrom, restart.readsFrom(highestVoted));
    silentUntil = Math.max(silentUntil, restart.silentUntil(highestVoted, window));
  }

  /**
   * Its votes up to a decided instance are gone, and count until it has delivered that (RULES 50).
   */
  public void onDroppedVotes(long instance) {
    readsFrom = Math.max(readsFrom, instance);
    silentUntil = Math.max(silentUntil, instance);
  }

  /** Reads wait until it is known what was delivered before a restart, or need not any more. */
  public void setReadsWait(boolean wait) {
    readsWait = wait;
  }

  /**
   * Another state was taken up: reads wait for everything that this replica may have voted on.
   *
   * @param highestVoted the highest instance above that state on which it may have voted, or 0
   */
  public void onLowered(long highestVoted) {
    readsFrom = Math.max(readsFrom, highestVoted);
  }

  /** A quorum knows of its new incarnation; it is muted up to here and then a full member. */
  public void mute(long confirmed, long until) {
    incarnation = confirmed;
    muteUntil = until;
    learner = false;
    work.touchAll();
  }

  /** Its service has lost the state. The log is its own until it installs one. */
  public void onStateLost() {
    setTentative(true);
    hasOwnLog = true;
  }

  /** Its state is that of others from now on, and is not proved; or it is. */
  public void setTentative(boolean tentative) {
    this.tentative = tentative;
    hasOwnLog = false;
    if (!tentative && contradiction != null) {
      halt(contradiction); // the state was right after all
    }
    contradiction = null;
  }
}
