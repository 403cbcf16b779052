package dev.lockstep.protocol.replica.checkpoint;

import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.state.CheckpointSchedule;
import java.util.List;

/** Checkpoints of replica 1 of four, due after instances 10, 30, 50, and who gives them. */
final class CheckpointParts {
  static final int PIECE = 64;
  static final long PINNED = 6_400_000;

  final PartFixture facts;
  final CheckpointSchedule schedule;
  final ReplicatedState state;
  final Checkpoints checkpoints;
  final CheckpointServer server;

  CheckpointParts() {
    this(new PartFixture(1), false);
  }

  CheckpointParts(PartFixture facts, boolean grows) {
    this.facts = facts;
    schedule = new CheckpointSchedule(20, 1 << 30, grows);
    state =
        new ReplicatedState(PartFixture.W, facts.log, facts.views, List.of(schedule), List.of());
    checkpoints =
        new Checkpoints(
            facts.self,
            facts.views,
            facts.clock,
            facts.out,
            facts.log,
            facts.voice,
            facts.peers,
            state,
            facts,
            facts,
            facts,
            facts.view.codecLimits(),
            schedule,
            TransferRule.STANDARD,
            PIECE,
            PINNED);
    server =
        new CheckpointServer(
            facts.views, facts.clock, facts.out, facts.log, facts.costs, facts, checkpoints, PIECE);
  }

  /** Delivers empty instances and executes them. */
  void deliverUpTo(long last) {
    for (long t = facts.log.last() + 1; t <= last; t++) {
      facts.deliverUpTo(t);
      schedule.onDelivered(t, 0, 0);
      checkpoints.onDelivered(t, false);
      checkpoints.onExecuted(t);
    }
  }

  /** Storage has the oldest checkpoint that it was given. */
  Checkpoint finish() {
    Checkpoint done = facts.stored.remove(0);
    checkpoints.onTaken(done, CheckpointHead.manifestOfOwn(done, PIECE));
    return done;
  }

  /** Takes one at instance 10 and each one after it that is due. */
  void takeUpTo(long last) {
    for (long t = 10; t <= last; t += 20) {
      if (t > facts.log.last()) {
        deliverUpTo(t);
        finish();
      }
    }
  }
}
