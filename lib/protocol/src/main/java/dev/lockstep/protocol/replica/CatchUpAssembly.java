package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.replica.catchup.DecisionFetcher;
import dev.lockstep.protocol.replica.checkpoint.CheckpointServer;
import dev.lockstep.protocol.replica.checkpoint.Checkpoints;
import dev.lockstep.protocol.replica.checkpoint.StallCheckpoints;
import dev.lockstep.protocol.replica.delivery.ExecutionQueue;
import dev.lockstep.protocol.replica.delivery.RunAhead;
import dev.lockstep.protocol.replica.kernel.DeliveryGate;
import dev.lockstep.protocol.replica.recovery.ReadGate;
import dev.lockstep.protocol.replica.recovery.Recovery;
import dev.lockstep.protocol.rules.Rules;
import org.jspecify.annotations.NullMarked;

/** Makes the components with which a replica catches up, for {@link Assembly}. */
@NullMarked
abstract class CatchUpAssembly extends AllFacts {
  /** STATUS periods for which a checkpoint is kept after somebody asked for a piece of it. */
  private static final int PINNED_PERIODS = 64;

  final ReplicaConfig config;
  final ReplicaConfig.Timing timing;
  final Rules rules;
  final Signer signer;
  final Verifier verifier;
  final Actions ports;

  CatchUpAssembly(
      ReplicaConfig config, Rules rules, Signer signer, Verifier verifier, Actions ports) {
    super(config, rules, verifier, ports);
    this.config = config;
    timing = config.timing();
    this.rules = rules;
    this.signer = signer;
    this.verifier = verifier;
    this.ports = ports;
  }

  final DecisionFetcher fetcher() {
    return new DecisionFetcher(
        self,
        genesis,
        views,
        clock,
        out,
        log,
        window,
        early,
        pool,
        timeouts,
        rules.progress(),
        timing.fetchPeriod(),
        timing.statusPeriod());
  }

  final Recovery recovery() {
    return new Recovery(
        self,
        genesis,
        views,
        clock,
        out,
        durable,
        log,
        window,
        regency,
        voice,
        incarnations,
        costs,
        certificates,
        claims,
        signer,
        rules.restart(),
        config.entropy(),
        timing.statusPeriod());
  }

  final ReadGate reads() {
    return new ReadGate(
        self,
        views,
        clock,
        out,
        log,
        voice,
        rules.restart(),
        config.entropy(),
        timing.statusPeriod());
  }

  final Checkpoints checkpoints() {
    return new Checkpoints(
        self,
        views,
        clock,
        out,
        log,
        voice,
        peers,
        protocolState,
        ports,
        ports,
        ports,
        codecLimits,
        schedule,
        rules.transfer(),
        config.checkpointing().pieceBytes(),
        PINNED_PERIODS * timing.statusPeriod());
  }

  final StallCheckpoints stallCheckpoints(
      Checkpoints checkpoints, ExecutionQueue executing, RunAhead runAhead, DeliveryGate gate) {
    return new StallCheckpoints(
        views,
        clock,
        log,
        peers,
        pool,
        () -> executing.size() == 0 && gate.mayDeliver(log.last() + 1),
        runAhead::undoAll,
        checkpoints,
        rules.transfer(),
        timing.statusPeriod());
  }

  final CheckpointServer checkpointServer(Checkpoints checkpoints) {
    return new CheckpointServer(
        views, clock, out, log, costs, ports, checkpoints, config.checkpointing().pieceBytes());
  }
}
