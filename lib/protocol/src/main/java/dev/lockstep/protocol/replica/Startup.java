package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.replica.checkpoint.Checkpoints;
import dev.lockstep.protocol.replica.checkpoint.ReplicatedState;
import dev.lockstep.protocol.replica.delivery.Deliverer;
import dev.lockstep.protocol.replica.delivery.ExecutionQueue;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Incarnations;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Values;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.view.Genesis;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Takes up again what storage found: the state of a checkpoint, the decisions after it, then votes
 * and promises, which count as before.
 */
final class Startup implements DeliveryListener {
  private final Genesis genesis;
  private final RestartRule rule;
  private final Clock clock;
  private final DecisionLog log;
  private final Window window;
  private final Voice voice;
  private final Incarnations incarnations;
  private final Values values;
  private final RequestPool pool;
  private final ReplicatedState protocolState;
  private final Checkpoints checkpoints;
  private final Deliverer deliverer;
  private final ExecutionQueue executing;
  private final CodecLimits codecLimits;

  /** The highest regency that this replica promised to be in. */
  private long promise;

  /** The last unbroken run of stored decisions so far. */
  private long runFrom = 1;

  private long runTo;

  /** Where that run began before the first decision was delivered again. */
  private long firstServed = 1;

  /** The service's code must not execute the next stored decision. */
  private boolean isBarred;

  /** The highest instance that it voted on. */
  private long highestVoted;

  /**
   * Votes by instance until they are taken up. Some may be above the horizon, if the log lost
   * decisions that were here when they were cast; this replica is silent until the horizon reaches
   * them (RULES 26).
   */
  private final TreeMap<Long, List<Record>> votes = new TreeMap<>();

  Startup(
      Genesis genesis,
      RestartRule rule,
      Clock clock,
      DecisionLog log,
      Window window,
      Voice voice,
      Incarnations incarnations,
      Values values,
      RequestPool pool,
      ReplicatedState protocolState,
      Checkpoints checkpoints,
      Deliverer deliverer,
      ExecutionQueue executing,
      CodecLimits codecLimits) {
    this.genesis = genesis;
    this.rule = rule;
    this.clock = clock;
    this.log = log;
    this.window = window;
    this.voice = voice;
    this.incarnations = incarnations;
    this.values = values;
    this.pool = pool;
    this.protocolState = protocolState;
    this.checkpoints = checkpoints;
    this.deliverer = deliverer;
    this.executing = executing;
    this.codecLimits = codecLimits;
  }

  /** Takes up the checkpoint, if there is one; before all else. */
  void begin(StartState state) {
    if (state.checkpoint() != null) {
      restore(state.checkpoint());
      // After a restore of the group, no member lacks what came before.
      if (!genesis.isOfThisGeneration(log.last())) {
        log.setLastPassed(0);
      } else if (state.firstCovered() > 0) {
        log.setLastPassed(state.firstCovered() - 1);
        runFrom = rule.firstServed(state.firstCovered(), log.last(), genesis.window());
        runTo = log.last();
        firstServed = runFrom;
      }
    }
  }

  /** Takes up all records that count; returns the highest regency that was promised. */
  long restore(StartState state) {
    List<Record> records = state.records();
    replay(records);
    long beforeRun = log.firstStored() - 1;
    if (beforeRun >= firstServed && genesis.isOfThisGeneration(beforeRun)) {
      log.setLastPassed(beforeRun); // a transferred state has left a gap in the log
    }
    boolean lost = state.kind() == StartState.Kind.LOST;
    for (Record record : records) {
      if (record instanceof Record.Incarnation known) {
        incarnations.acknowledge(
            new Claim(known.replica(), known.incarnation(), known.claimSignature()));
      } else if (!lost) {
        note(record);
      }
    }
    openVotes();
    if (!lost) {
      voice.restoreVotes(highestVoted);
    }
    for (Slot slot : window.slots()) {
      slot.consensus.stop(promise);
    }
    return promise;
  }

  /** Goes on from a checkpoint that storage found whole. */
  private void restore(Checkpoint checkpoint) {
    try {
      protocolState.adopt(CheckpointHead.decode(checkpoint.head(), codecLimits));
    } catch (DecodeException e) {
      throw new IllegalStateException(
          "the checkpoint at instance "
              + checkpoint.instance()
              + " cannot be read; it is of another version or another group",
          e);
    }
    checkpoints.restore(checkpoint);
  }

  /** Delivers the decisions that continue the state; others may be there, of an older or newer. */
  void replay(List<? extends Record> records) {
    for (Record record : records) {
      if (record instanceof Record.Decided decided) {
        long instance = decided.batch().instance();
        runFrom = instance == runTo + 1 ? runFrom : instance;
        runTo = instance;
        if (instance == log.last() + 1) {
          isBarred = !deliverer.replay(decided);
        }
        if (isBarred) {
          voice.onDroppedVotes(instance); // storage hands over no votes on what it has decided
        }
      }
    }
    log.setFirstStored(runTo == log.last() ? runFrom : log.last() + 1);
    executing.onReplayed(log.last());
  }

  private void note(Record record) {
    if (record instanceof Record.Promised promised) {
      promise = Math.max(promise, promised.regency());
    } else if (record instanceof Record.Wrote wrote) {
      noteVote(wrote.instance(), wrote);
    } else if (record instanceof Record.Locked locked) {
      noteVote(locked.instance(), locked);
    } else if (record instanceof Record.Muted muted) {
      voice.restoreMuted(muted.incarnation(), muted.muteUntil());
    }
  }

  private void noteVote(long instance, Record vote) {
    highestVoted = Math.max(highestVoted, instance);
    if (instance > log.last()) {
      votes.computeIfAbsent(instance, any -> new ArrayList<>()).add(vote);
    } else {
      keepValue(vote);
    }
  }

  private void keepValue(Record passed) {
    if (passed instanceof Record.Wrote wrote) {
      log.keepPassed(wrote.batch(), wrote.bodies());
    }
  }

  /** Takes up the votes on instances that can be voted on now. */
  private void openVotes() {
    Iterator<Map.Entry<Long, List<Record>>> next =
        votes.headMap(window.horizon(), true).entrySet().iterator();
    while (next.hasNext()) {
      Map.Entry<Long, List<Record>> each = next.next();
      if (each.getKey() > log.last()) {
        each.getValue().forEach(this::restore);
        next.remove();
      } else if (!voice.isTentative()) {
        each.getValue().forEach(this::keepValue);
        next.remove(); // else a state below them may yet be taken up
      }
    }
  }

  /** What was voted before votes were lost is not all that was said, and is not said again. */
  private boolean isVote(long instance) {
    return instance > voice.muteUntil();
  }

  private void restore(Record record) {
    if (record instanceof Record.Wrote wrote) {
      Slot slot = window.open(wrote.instance());
      slot.openSince = clock.now();
      values.add(slot, wrote.batch());
      wrote.bodies().forEach(body -> pool.supply(body, false));
      if (isVote(wrote.instance())) {
        slot.consensus.restoreWrote(wrote.regency(), wrote.batch().digest());
      }
    } else if (record instanceof Record.Locked locked && isVote(locked.instance())) {
      Slot slot = window.open(locked.instance());
      slot.consensus.restoreLock(locked.regency(), locked.digest());
    }
  }

  @Override
  public void onInstance(long instance) {
    openVotes();
  }

  @Override
  public void onAdopted(long instance) {
    openVotes();
  }

  @Override
  public void onProved() {
    openVotes();
  }
}
