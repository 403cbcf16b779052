package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.replica.admission.Admission;
import dev.lockstep.protocol.replica.admission.LateBodies;
import dev.lockstep.protocol.replica.admission.LostRequests;
import dev.lockstep.protocol.replica.admission.ReadBarrier;
import dev.lockstep.protocol.replica.admission.Replies;
import dev.lockstep.protocol.replica.admission.RequestChecks;
import dev.lockstep.protocol.replica.catchup.DecisionFetcher;
import dev.lockstep.protocol.replica.catchup.DecisionServer;
import dev.lockstep.protocol.replica.catchup.RoundTrips;
import dev.lockstep.protocol.replica.catchup.StatusExchange;
import dev.lockstep.protocol.replica.catchup.ValueServer;
import dev.lockstep.protocol.replica.catchup.VoteResender;
import dev.lockstep.protocol.replica.checkpoint.CheckpointServer;
import dev.lockstep.protocol.replica.checkpoint.Checkpoints;
import dev.lockstep.protocol.replica.delivery.Deliverer;
import dev.lockstep.protocol.replica.delivery.ExecutionQueue;
import dev.lockstep.protocol.replica.delivery.ResultComparison;
import dev.lockstep.protocol.replica.delivery.RunAhead;
import dev.lockstep.protocol.replica.membership.LatencyReporter;
import dev.lockstep.protocol.replica.membership.Membership;
import dev.lockstep.protocol.replica.membership.Retirement;
import dev.lockstep.protocol.replica.membership.ViewCertifier;
import dev.lockstep.protocol.replica.ordering.Decisions;
import dev.lockstep.protocol.replica.ordering.DurableLead;
import dev.lockstep.protocol.replica.ordering.Proposer;
import dev.lockstep.protocol.replica.ordering.ValueFetcher;
import dev.lockstep.protocol.replica.ordering.Voter;
import dev.lockstep.protocol.replica.recovery.ReadGate;
import dev.lockstep.protocol.replica.recovery.Recovery;
import dev.lockstep.protocol.replica.regency.Entries;
import dev.lockstep.protocol.replica.regency.LeaderLink;
import dev.lockstep.protocol.replica.regency.LeaderWatch;
import dev.lockstep.protocol.replica.regency.Stops;
import dev.lockstep.protocol.replica.regency.SyncFollower;
import dev.lockstep.protocol.replica.regency.SyncLeader;
import dev.lockstep.protocol.replica.regency.Testifier;
import dev.lockstep.protocol.replica.transfer.Adoption;
import dev.lockstep.protocol.replica.transfer.Transfer;
import dev.lockstep.protocol.rules.Rules;
import java.util.List;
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

  CatchUpAssembly(ReplicaConfig config, Rules rules, Signer signer, Verifier verifier, Actions ports) {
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

  final CheckpointServer checkpointServer(Checkpoints checkpoints) {
    return new CheckpointServer(
        views, clock, out, log, costs, ports, checkpoints, config.checkpointing().pieceBytes());
  }

}
