package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.replica.admission.Admission;
import dev.lockstep.protocol.replica.admission.Backlog;
import dev.lockstep.protocol.replica.admission.LateBodies;
import dev.lockstep.protocol.replica.admission.LostRequests;
import dev.lockstep.protocol.replica.admission.Pushes;
import dev.lockstep.protocol.replica.admission.ReadBarrier;
import dev.lockstep.protocol.replica.admission.Replies;
import dev.lockstep.protocol.replica.admission.RequestChecks;
import dev.lockstep.protocol.replica.admission.StaleReads;
import dev.lockstep.protocol.replica.catchup.DecisionFetcher;
import dev.lockstep.protocol.replica.catchup.DecisionServer;
import dev.lockstep.protocol.replica.catchup.RoundTrips;
import dev.lockstep.protocol.replica.catchup.StatusExchange;
import dev.lockstep.protocol.replica.catchup.ValueServer;
import dev.lockstep.protocol.replica.catchup.VoteResender;
import dev.lockstep.protocol.replica.checkpoint.CheckpointServer;
import dev.lockstep.protocol.replica.checkpoint.Checkpoints;
import dev.lockstep.protocol.replica.checkpoint.StallCheckpoints;
import dev.lockstep.protocol.replica.delivery.Deliverer;
import dev.lockstep.protocol.replica.delivery.EffectComparison;
import dev.lockstep.protocol.replica.delivery.ExecutionQueue;
import dev.lockstep.protocol.replica.delivery.RunAhead;
import dev.lockstep.protocol.replica.facts.Handover;
import dev.lockstep.protocol.replica.lease.LeaseGrantor;
import dev.lockstep.protocol.replica.lease.LeaseHolder;
import dev.lockstep.protocol.replica.membership.LatencyReporter;
import dev.lockstep.protocol.replica.membership.Membership;
import dev.lockstep.protocol.replica.membership.Retirement;
import dev.lockstep.protocol.replica.membership.ViewCertifier;
import dev.lockstep.protocol.replica.ordering.DeadlineWatch;
import dev.lockstep.protocol.replica.ordering.Decisions;
import dev.lockstep.protocol.replica.ordering.DeferredAccepts;
import dev.lockstep.protocol.replica.ordering.DurableLead;
import dev.lockstep.protocol.replica.ordering.InstanceWatch;
import dev.lockstep.protocol.replica.ordering.Proposer;
import dev.lockstep.protocol.replica.ordering.ValueFetcher;
import dev.lockstep.protocol.replica.ordering.Voter;
import dev.lockstep.protocol.replica.recovery.OldCopies;
import dev.lockstep.protocol.replica.recovery.ReadGate;
import dev.lockstep.protocol.replica.recovery.Recovery;
import dev.lockstep.protocol.replica.regency.Ability;
import dev.lockstep.protocol.replica.regency.Entries;
import dev.lockstep.protocol.replica.regency.LeaderLink;
import dev.lockstep.protocol.replica.regency.LeaderWatch;
import dev.lockstep.protocol.replica.regency.PreVote;
import dev.lockstep.protocol.replica.regency.Returns;
import dev.lockstep.protocol.replica.regency.SplitWatch;
import dev.lockstep.protocol.replica.regency.Stops;
import dev.lockstep.protocol.replica.regency.SyncFollower;
import dev.lockstep.protocol.replica.regency.SyncLeader;
import dev.lockstep.protocol.replica.regency.Testifier;
import dev.lockstep.protocol.replica.requests.ChangeAllowance;
import dev.lockstep.protocol.replica.requests.Relays;
import dev.lockstep.protocol.replica.transfer.Adoption;
import dev.lockstep.protocol.replica.transfer.Transfer;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.Rules;
import java.util.List;

/**
 * Puts a replica together: over all facts the parts, in the order in which they know each other,
 * each given the facts that it names. The table of contents of the protocol. {@link Occasions} says
 * who hears of which event, {@link Schedule} who does what when time passes.
 */
final class Assembly extends AllFacts {
  /** STATUS periods for which a checkpoint is kept after somebody asked for a piece of it. */
  private static final int PINNED_PERIODS = 64;

  private final ReplicaConfig config;
  private final ReplicaConfig.Timing timing;
  private final Rules rules;
  private final Signer signer;
  private final Verifier verifier;
  private final Actions ports;

  final Stops stops;
  final Ability ability;
  final SplitWatch splitWatch;
  final Returns returns;
  final LeaderWatch leaderWatch;
  final LeaderLink leaderLink;
  final Entries entries;
  final SyncFollower syncFollower;
  final SyncLeader syncLeader;
  final Testifier testimony;
  final Membership membership;
  final ViewCertifier certifier;
  final Retirement retirement;
  final LatencyReporter reporter;
  final DecisionServer server;
  final DecisionFetcher fetcher;
  final StatusExchange status;
  final RoundTrips roundTrips;
  final ValueServer valueServer;
  final Recovery recovery;
  final OldCopies oldCopies;
  final ReadGate reads;
  final Checkpoints checkpoints;
  final CheckpointServer checkpointServer;
  final StallCheckpoints stallCheckpoints;
  final Transfer transfer;
  final Replies replies;
  final Pushes pushes;
  final LostRequests lost;
  final ReadBarrier readBarrier;
  final Admission admission;
  final Backlog backlog;
  final LateBodies lateBodies;
  final ValueFetcher valueFetcher;
  final Voter voter;
  final DeferredAccepts deferred;
  final Proposer proposer;
  final LeaseGrantor leaseGrantor;
  final LeaseHolder leaseHolder;
  final InstanceWatch instanceWatch;
  final DeadlineWatch deadlineWatch;
  final Decisions decisions;
  final ExecutionQueue executing;
  final RunAhead runAhead;
  final Deliverer deliverer;

  final EffectComparison effects;
  final Startup startup;
  final Inbox inbox;

  Assembly(ReplicaConfig config, Rules rules, Signer signer, Verifier verifier, Actions ports) {
    super(config, rules, verifier, ports);
    this.config = config;
    timing = config.timing();
    this.rules = rules;
    this.signer = signer;
    this.verifier = verifier;
    this.ports = ports;

    // A change of leader.
    stops = stops();
    ability = new Ability(views, clock, regency, peers, timeouts, rules.progress());
    splitWatch = new SplitWatch(views, clock, regency, peers, timeouts, stops, rules.progress());
    returns =
        new Returns(
            views,
            clock,
            peers,
            regency,
            timeouts,
            rules.progress(),
            timing.statusPeriod(),
            stops::onBackOffEnded);
    leaderWatch = new LeaderWatch(clock, regency, timeouts, trial, pool, stops, rules.progress());
    entries = entries();
    syncFollower = syncFollower();
    syncLeader = syncLeader();
    testimony = testimony();

    // Another membership.
    membership =
        new Membership(
            genesis,
            views,
            out,
            voice,
            verifier,
            rules.views(),
            rules.tuning(),
            rules.progress(),
            life,
            stops::onDisplacedChange);
    sessions.on(Request.Kind.RECONFIGURE, membership);
    certifier = certifier();
    retirement = new Retirement(self, views, peers, ports);
    reporter =
        new LatencyReporter(
            genesis,
            clock,
            regency,
            voice,
            timeouts.distances(),
            stops::suspectedAt,
            signer,
            ports);

    // Catching up, with others and with an earlier life.
    server = new DecisionServer(views, out, log, costs, ports, rules.transfer());
    fetcher = fetcher();
    status = status();
    leaderLink =
        new LeaderLink(views, clock, regency, peers, timeouts, rules.requests(), status::send);
    roundTrips =
        new RoundTrips(
            self,
            views,
            clock,
            out,
            window,
            peers,
            timeouts,
            config.entropy(),
            timing.statusPeriod());
    valueServer = new ValueServer(views, out, log, window, costs, carrier, pool, server);
    recovery = recovery();
    oldCopies =
        new OldCopies(
            self,
            genesis,
            views,
            clock,
            out,
            log,
            regency,
            voice,
            incarnations,
            costs,
            verifier,
            rules.restart(),
            this::onOldCopy);
    reads = reads();

    // States: own ones, and those of others.
    checkpoints = checkpoints();
    checkpointServer = checkpointServer();

    // The normal phase: a request comes in, is ordered, delivered, answered.
    replies = new Replies(self, views, log, voice, held, ports);
    pushes = new Pushes(voice, rules.progress(), ports);
    lost = new LostRequests(out, sessions, replies);
    readBarrier = readBarrier();
    executing = new ExecutionQueue(views, held, replies, pushes);
    runAhead =
        new RunAhead(
            views,
            out,
            log,
            window,
            regency,
            voice,
            pool,
            sessions,
            executing,
            replies,
            readBarrier,
            rules.tentative(),
            ports);
    transfer = transfer();
    stallCheckpoints = stallCheckpoints();
    admission = admission();
    backlog =
        new Backlog(
            clock, out, window, regency, timeouts, pool, config.requestBudgets().backlogBytes());
    lateBodies = new LateBodies(clock, window, timeouts, pool, carrier);
    valueFetcher = valueFetcher();
    voter = voter();
    deferred = new DeferredAccepts(self, genesis, clock, out, window, fast, signer, rules.voting());
    proposer = proposer();
    leaseGrantor = new LeaseGrantor(out, regency, voice, grants, rules.lease());
    leaseHolder =
        new LeaseHolder(
            views, clock, out, log, regency, voice, proposer, rules.lease(), config.entropy());
    readBarrier.setLeases(leaseHolder);
    instanceWatch =
        new InstanceWatch(clock, window, regency, timeouts, pool, stops, rules.progress());
    deadlineWatch = deadlineWatch();
    decisions = decisions();

    deliverer = deliverer();

    effects = new EffectComparison(views, clock, voice, out, costs, rules.effects());

    startup = startup();
    inbox = new Inbox(this);

    Occasions.listen(this, ports);
    new Schedule(this).set();
  }

  private ReadBarrier readBarrier() {
    return new ReadBarrier(
        clock,
        out,
        window,
        voice,
        timeouts,
        held,
        replies,
        new StaleReads(clocks, peers),
        config.requestBudgets(),
        rules.tentative(),
        ports);
  }

  private DeadlineWatch deadlineWatch() {
    return new DeadlineWatch(
        clock, clocks, window, regency, timeouts, deadline, stops, rules.progress());
  }

  private Stops stops() {
    ProgressRule rule = rules.progress();
    PreVote preVote =
        new PreVote(views, clock, log, regency, peers, timeouts, rule, () -> status.send());
    return new Stops(
        self, views, clock, out, log, regency, voice, timeouts, grants, preVote, rule, life);
  }

  private Entries entries() {
    return new Entries(
        genesis, log, window, incarnations, certificates, claims, verifier, rules.entries());
  }

  private SyncFollower syncFollower() {
    return new SyncFollower(
        genesis,
        views,
        out,
        window,
        regency,
        voice,
        entries,
        verifier,
        rules.selection(),
        stops,
        life,
        costs);
  }

  private SyncLeader syncLeader() {
    return new SyncLeader(
        self,
        genesis,
        views,
        out,
        window,
        regency,
        voice,
        entries,
        signer,
        rules.selection(),
        syncFollower,
        costs);
  }

  private Testifier testimony() {
    return new Testifier(
        self,
        genesis,
        out,
        durable,
        log,
        window,
        regency,
        voice,
        incarnations,
        grants,
        signer,
        rules.entries(),
        own -> syncLeader.onStopData(self, own),
        syncLeader::onPromised);
  }

  private ViewCertifier certifier() {
    return new ViewCertifier(
        self, genesis, views, out, durable, log, voice, peers, costs, signer, verifier, ports,
        life);
  }

  private StatusExchange status() {
    return new StatusExchange(
        views,
        clock,
        out,
        log,
        window,
        pool,
        regency,
        voice,
        peers,
        timeouts,
        List.of(syncFollower, testimony, stops, certifier),
        new VoteResender(genesis, out, window, regency, voice, pool, costs),
        server,
        timing.statusPeriod());
  }

  private DecisionFetcher fetcher() {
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
        new Handover(self, views, log, peers, voice, rules.transfer()),
        rules.progress(),
        timing.fetchPeriod(),
        timing.statusPeriod());
  }

  private Recovery recovery() {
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

  private ReadGate reads() {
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

  private Checkpoints checkpoints() {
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

  private void onOldCopy(long claim) {
    ports.loseVotes();
    if (regency.leadsInAnyOpenView()) {
      proposer.abdicate("its data is an old copy");
    }
    recovery.onOldCopy(claim);
  }

  private StallCheckpoints stallCheckpoints() {
    return new StallCheckpoints(
        views,
        clock,
        log,
        peers,
        pool,
        () ->
            window.highestVoted() > 0
                || !regency.isSynced()
                || regency.asked() > regency.installed()
                || replies.areAwaited(),
        () -> executing.size() == 0 && transfer.mayDeliver(log.last() + 1),
        runAhead::undoAll,
        checkpoints,
        rules.transfer(),
        timing.statusPeriod());
  }

  private CheckpointServer checkpointServer() {
    return new CheckpointServer(
        views, clock, out, log, costs, ports, checkpoints, config.checkpointing().pieceBytes());
  }

  private Transfer transfer() {
    return new Transfer(
        self,
        genesis,
        views,
        clock,
        out,
        log,
        peers,
        voice,
        checkpoints,
        fetcher,
        new Adoption(protocolState, codecLimits, ports, runAhead),
        certificates,
        ports,
        rules.transfer(),
        life,
        timing.statusPeriod(),
        timeouts.distances(),
        8 * timing.fetchPeriod(),
        config.checkpointing().pieceBytes());
  }

  private Admission admission() {
    return new Admission(
        views,
        clock,
        out,
        log,
        window,
        peers,
        regency,
        costs,
        carrier,
        timeouts,
        pool,
        trial,
        new Relays(rules.progress()),
        sessions,
        replies,
        stops,
        new RequestChecks(genesis, views, out, costs, ports, config.budgets().peerBytes()),
        readBarrier,
        new ChangeAllowance(
            pool, sessions, request -> membership.hasPriority(request, log.last() + 1)));
  }

  private ValueFetcher valueFetcher() {
    return new ValueFetcher(
        self,
        clock,
        work,
        out,
        window,
        regency,
        pool,
        timing.fetchPeriod(),
        timeouts,
        rules.progress());
  }

  private Voter voter() {
    return new Voter(
        genesis,
        clock,
        work,
        out,
        log,
        window,
        regency,
        voice,
        clocks,
        values,
        pool,
        sessions,
        valueFetcher,
        admission,
        stops,
        rules.validity());
  }

  private Proposer proposer() {
    return new Proposer(
        genesis,
        clock,
        out,
        log,
        window,
        regency,
        voice,
        peers,
        clocks,
        deadline,
        timeouts,
        pool,
        voter,
        stops,
        new DurableLead(regency, durable, rules.restart(), config.view().id()),
        membership::inSafeOrder,
        config.entropy(),
        timing.batchPause(),
        timing.fetchPeriod());
  }

  private Decisions decisions() {
    return new Decisions(
        views, out, costs, work, log, window, regency, values, pool, certificates::isValid);
  }

  private Deliverer deliverer() {
    return new Deliverer(
        clock,
        work,
        out,
        durable,
        views,
        log,
        window,
        voice,
        timeouts,
        trial,
        values,
        pool,
        sessions,
        schedule,
        executing,
        lost,
        valueFetcher,
        transfer,
        fast,
        checkpoints::isDueAtLastApplied,
        life,
        runAhead);
  }

  private Startup startup() {
    return new Startup(
        genesis,
        rules.restart(),
        clock,
        log,
        window,
        voice,
        incarnations,
        values,
        pool,
        protocolState,
        checkpoints,
        deliverer,
        executing,
        codecLimits);
  }
}
