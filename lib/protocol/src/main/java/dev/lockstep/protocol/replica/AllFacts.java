package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.ReplicatedPart;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.CertificateCheck;
import dev.lockstep.protocol.ledger.ClaimCheck;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.replica.checkpoint.ReplicatedState;
import dev.lockstep.protocol.replica.facts.Clocks;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Early;
import dev.lockstep.protocol.replica.facts.FastPath;
import dev.lockstep.protocol.replica.facts.Grants;
import dev.lockstep.protocol.replica.facts.Incarnations;
import dev.lockstep.protocol.replica.facts.PeerCosts;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.RequestCarrier;
import dev.lockstep.protocol.replica.facts.ServiceDeadline;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Values;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Durable;
import dev.lockstep.protocol.replica.kernel.Life;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.replica.ordering.InstanceHost;
import dev.lockstep.protocol.replica.requests.LeaderTrial;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.state.CheckpointSchedule;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.List;
import java.util.Set;

/**
 * All that one replica knows, each fact made of those above it. No part is given this: parts name
 * the facts that they read.
 */
abstract class AllFacts {
  // -------- kernel

  final Clock clock = new Clock();
  final Work work = new Work();
  final Life life = new Life();
  final Timers timers = new Timers(clock);
  final Outbox out;
  final Durable durable;

  // -------- facts

  final int self;
  final Genesis genesis;
  final ViewHistory views;
  final DecisionLog log;
  final Regency regency;
  final Peers peers;
  final Voice voice;
  final Incarnations incarnations;
  final Grants grants;
  final PeerCosts costs;
  final RequestCarrier carrier;
  final Timeouts timeouts;
  final Clocks clocks;
  final Sessions sessions;
  final ServiceDeadline deadline;
  final ReplyCache held;
  final CheckpointSchedule schedule;
  final ReplicatedState protocolState;
  final RequestPool pool;
  final LeaderTrial trial;
  final Values values;
  final FastPath fast;
  final Window window;
  final Early early;
  final CodecLimits codecLimits;
  final CertificateCheck certificates;
  final ClaimCheck claims;

  AllFacts(ReplicaConfig config, Rules rules, Verifier verifier, Actions ports) {
    ReplicaConfig.Timing timing = config.timing();
    self = config.id();
    View view = config.view();
    genesis = config.genesis();
    views = new ViewHistory(self, view, rules.quorum(), genesis.domains()::restoredView);
    log = new DecisionLog(genesis.window(), config.budgets().logBytes(), ports.storesDecisions());
    regency = new Regency(self, views);
    out = new Outbox(self, views, ports, ports, regency::installed, log::last);
    durable = new Durable(ports);
    peers = new Peers(self, genesis, views, log, clock, rules.progress(), timing.statusPeriod());
    voice = new Voice(genesis, log, regency, peers, rules.voting(), rules.restart(), ports, work);
    incarnations = new Incarnations(views);
    grants = new Grants(views, log, clock, rules.lease());
    costs = new PeerCosts(views, clock, out, config.budgets().transferBytes());
    carrier = new RequestCarrier(out, costs);
    timeouts =
        new Timeouts(
            clock,
            () -> views.newest().limits().requestTimeoutOr(timing.requestTimeout()),
            timing.timeoutDoublings());
    clocks = new Clocks(genesis, views, clock, timeouts, work, rules.progress());
    sessions = new Sessions(view.limits(), rules.delivery());
    sessions.refuse((client, instance) -> {
      Set<Bytes> revoked = views.revoked(instance);
      return !revoked.isEmpty() && revoked.contains(client.bytes());
    });
    sessions.time().follow(views::at);
    deadline = new ServiceDeadline(clock, sessions.time());
    held = new ReplyCache(view.limits());
    schedule =
        new CheckpointSchedule(
            config.checkpointing().period(),
            config.checkpointing().logBytes(),
            config.checkpointing().grows());
    List<ReplicatedPart> delivered = List.of(sessions, schedule, views);
    protocolState = new ReplicatedState(genesis.window(), log, views, delivered, List.of(held));
    pool =
        new RequestPool(
            views,
            self,
            work,
            rules.requests(),
            rules.progress(),
            sessions,
            config.requestBudgets());
    trial = new LeaderTrial(pool, rules.progress());
    values = new Values(pool, work);
    fast = new FastPath(views, log, voice, timeouts.distances(), ports.authenticatesPeers());
    InstanceHost host =
        new InstanceHost(
            self,
            genesis,
            clock,
            out,
            durable,
            work,
            regency,
            voice,
            pool,
            timeouts,
            fast,
            rules.voting(),
            ports);
    window = new Window(genesis.window(), rules.voting(), log, regency, views, host);
    early = new Early(genesis.window(), views.peers().size(), log);
    codecLimits = view.codecLimits();
    certificates = new CertificateCheck(genesis.domains(), views, rules.voting(), verifier);
    claims = new ClaimCheck(genesis, verifier);
  }
}
