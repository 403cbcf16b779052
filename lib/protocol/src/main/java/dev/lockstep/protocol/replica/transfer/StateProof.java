package dev.lockstep.protocol.replica.transfer;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.CheckpointStorage;
import dev.lockstep.protocol.replica.checkpoint.Checkpoints;
import dev.lockstep.protocol.replica.facts.Handover;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Whether a state that was taken up is right. Replicas take their checkpoints at different
 * instances, so this replica follows the decisions, which are certified, takes the hash of its own
 * state where others took theirs, and compares: execution is deterministic, so whoever claims
 * another hash than this state has, speaks of another state.
 */
final class StateProof {
  private static final class Judged {
    /** The last instance at which it agreed with a hash of this replica's own state. */
    long agreedAt;

    /** What it claims agrees with, or differs from, a hash in {@link #own}: never both. */
    boolean agrees;

    boolean differs;

    /** What it had delivered when it first answered in this transfer; -1 until then. */
    long answeredAt = -1;

    /** The claim for which a hash was last begun. A liar may withdraw it before that is done. */
    Digest tested;

    long testedAt;
  }

  private final ViewHistory views;
  private final Outbox out;
  private final Candidates candidates;
  private final Checkpoints checkpoints;
  private final CheckpointStorage storage;
  private final TransferRule rule;
  private final Handover handover;
  private final PeerTable<Judged> judged;

  /** Hashes of this replica's own state since it took up that of others, by instance. */
  private final TreeMap<Long, Digest> own = new TreeMap<>();

  /** The checkpoints behind {@link #own}. */
  private final TreeMap<Long, Checkpoint> ownCheckpoints = new TreeMap<>();

  private Checkpoint publishing;

  StateProof(
      ViewHistory views,
      Outbox out,
      Candidates candidates,
      Checkpoints checkpoints,
      CheckpointStorage storage,
      Handover handover,
      TransferRule rule) {
    this.handover = handover;
    this.views = views;
    this.out = out;
    this.candidates = candidates;
    this.checkpoints = checkpoints;
    this.storage = storage;
    this.rule = rule;
    judged = views.perPeer(id -> new Judged());
  }

  /** This replica begins to hash its state after an instance. */
  void onHashing(long instance) {
    for (int i = 0; i < judged.size(); i++) {
      Digest claim = candidates.claimOrNull(judged.idAt(i), instance);
      if (claim != null) {
        judged.at(i).tested = claim;
        judged.at(i).testedAt = instance;
      }
    }
  }

  /** This replica's own state after an instance. */
  void add(Checkpoint checkpoint, Digest hash) {
    own.put(checkpoint.instance(), hash);
    ownCheckpoints.put(checkpoint.instance(), checkpoint);
  }

  /** Nothing is to be proved with it any more. */
  void decline(Checkpoint checkpoint) {
    storage.releaseCheckpoint(checkpoint.instance());
  }

  /** Whether claims for the instance are compared. */
  boolean has(long instance) {
    return own.containsKey(instance);
  }

  Set<Long> instances() {
    return own.keySet();
  }

  /** Nothing is compared any more; storage may drop what was kept for it. */
  void drop() {
    ownCheckpoints.keySet().forEach(storage::releaseCheckpoint);
    own.clear();
    ownCheckpoints.clear();
    judged.forEachState(each -> {
      each.agrees = false;
      each.differs = false;
      each.testedAt = 0;
    });
  }

  /** Compares anew. What a member said once of a state counts, also when its claim is gone. */
  void evaluate() {
    for (int i = 0; i < judged.size(); i++) {
      int peer = judged.idAt(i);
      if (candidates.isLiar(peer)) {
        continue;
      }
      for (Map.Entry<Long, Digest> mine : own.entrySet()) {
        Digest claim =
            mine.getKey() == judged.at(i).testedAt
                ? judged.at(i).tested
                : candidates.claimOrNull(peer, mine.getKey());
        if (claim != null && claim.equals(mine.getValue())) {
          judged.at(i).agrees = true;
          judged.at(i).agreedAt = mine.getKey();
        } else if (claim != null) {
          judged.at(i).differs = true;
        }
      }
      judged.at(i).agrees &= !judged.at(i).differs;
    }
  }

  /** Whether one of those that agree must be correct. */
  boolean isProved() {
    QuorumSystem former = handover.formerOrNull();
    long end = views.certified().firstInstance();
    return rule.isTrusted(those(rule.provers(views), each -> each.agrees))
        || (former != null
            && rule.isTrusted(those(former, each -> each.agrees && each.agreedAt < end)));
  }

  /** Whether one of those that differ must be correct. */
  boolean isRefuted() {
    QuorumSystem former = handover.formerOrNull();
    return those(rule.provers(views), each -> each.differs).hasOneCorrect()
        || (former != null && those(former, each -> each.differs).hasOneCorrect());
  }

  private VoteSet those(QuorumSystem among, Predicate<Judged> which) {
    VoteSet set = among.none();
    for (int i = 0; i < judged.size(); i++) {
      if (which.test(judged.at(i))) {
        set.add(judged.idAt(i));
      }
    }
    return set;
  }

  void forEachDiffering(IntConsumer each) {
    for (int i = 0; i < judged.size(); i++) {
      if (judged.at(i).differs) {
        each.accept(judged.idAt(i));
      }
    }
  }

  /** Has storage give the newest checkpoint that was proved its name. */
  void publish() {
    long last = 0;
    for (int i = 0; i < judged.size(); i++) {
      if (judged.at(i).agrees) {
        last = Math.max(last, judged.at(i).agreedAt);
      }
    }
    publishing = ownCheckpoints.remove(last);
    storage.publish(last);
  }

  boolean isPublishing(long instance) {
    return publishing != null && publishing.instance() == instance;
  }

  /** The proved checkpoint, which is durable now; it is the caller's. */
  Checkpoint takePublished() {
    Checkpoint published = publishing;
    publishing = null;
    return published;
  }

  /**
   * Whether this replica wants the hash of its own state at the instance, at which it then takes a
   * whole checkpoint. A member that agreed or differed once has said what it can say: a liar that
   * claims to have a checkpoint at every instance costs one.
   */
  boolean wantsHash(long instance) {
    if (isClaimed(instance)) {
      return true;
    }
    for (int peer : out.others()) {
      if (!isJudged(peer) && checkpoints.isDue(peer) && takesTurn(peer, instance)) {
        return instance > known();
      }
    }
    return false;
  }

  /** Whether a member that has not been judged claims a hash for the instance. */
  boolean isClaimed(long instance) {
    for (int i = 0; i < judged.size(); i++) {
      int peer = judged.idAt(i);
      if (!candidates.isLiar(peer)
          && !isJudged(peer)
          && candidates.claimOrNull(peer, instance) != null) {
        return true;
      }
    }
    return false;
  }

  /** A transfer begins. */
  void begin() {
    judged.forEachState(each -> each.answeredAt = -1);
  }

  /**
   * The peer has heard of this transfer, and leaves out no turn after what it has delivered now.
   */
  void onAnswered(int peer, long lastDelivered) {
    if (judged.of(peer).answeredAt < 0) {
      judged.of(peer).answeredAt = lastDelivered;
    }
  }

  /** Of its earlier turns it may have left out any number, and it offers those that it took. */
  private boolean takesTurn(int peer, long instance) {
    long answeredAt = judged.of(peer).answeredAt;
    return !checkpoints.mayLeaveOutTurns() || (answeredAt >= 0 && instance > answeredAt);
  }

  private boolean isJudged(int peer) {
    return judged.of(peer).agrees || judged.of(peer).differs;
  }

  /** Up to here what was offered tells at which instances there are checkpoints. */
  private long known() {
    return rule.provers(views).reachedByOneCorrect(candidates::highestClaim);
  }
}
