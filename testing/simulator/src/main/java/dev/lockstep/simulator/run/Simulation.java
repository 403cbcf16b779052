package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.Tracer;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.adversary.catalogue.ClientAdversaries;
import dev.lockstep.simulator.adversary.catalogue.Obstructers;
import dev.lockstep.simulator.check.BoundsChecker;
import dev.lockstep.simulator.check.CheckContext;
import dev.lockstep.simulator.check.Checkers;
import dev.lockstep.simulator.check.Surroundings;
import dev.lockstep.simulator.client.ByzantineClient;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.BackupFault;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.Decay;
import dev.lockstep.simulator.machine.EventQueue;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.SimNetwork;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.simulator.plan.Geography;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.plan.RunConfigDraw;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * One run of one seed. First a phase in which faults come and go as planned; then the network
 * heals, only Byzantine replicas and clients go on, and everything that liveness promises must
 * happen within its bound.
 */
public final class Simulation {
  /** A run that takes this many events goes round in circles. */
  private static final long EVENTS_MAX = 20_000_000;

  private final RunConfig config;
  private final Cluster cluster;
  private final World world;
  private final List<ClientNode> clients = new ArrayList<>();
  private final ChangeFaults changeFaults;
  private final LostLocks lostLocks;
  private final LostWrites lostWrites;
  private final StaleLeaders staleLeaders;
  private final List<ByzantineClient> liars = new ArrayList<>();
  private final List<OldCopyFault> oldCopies = new ArrayList<>();
  private Violation violation;

  /** Null in most runs. */
  private Plot plot;

  /** Null without that fault. */
  private KeyRetry keyRetry;

  /** Null without that fault. */
  private BackupFault backups;

  /** Null if the group never changes. */
  private Changes changes;

  /** Null until the network has healed. */
  private Aftermath aftermath;

  /**
   * Prepares a run.
   *
   * @param variant the same for all correct replicas; anything but the standard is a mutant
   * @param tracer null for none
   */
  public Simulation(RunConfig config, Variant variant, List<Observer> observers, Tracer tracer) {
    this.config = config;
    int keyedCallers = config.has(Fault.KEY_RETRY) ? 1 : 0;
    int enrolled = config.view().hasAccessPolicy() ? OrganisationWork.CLIENTS : 0;
    int crowd = config.has(Fault.CROWD) ? Crowd.CALLERS : 0;
    cluster =
        new Cluster(config, variant, observers, tracer, Map.of(), keyedCallers + enrolled + crowd);
    world = cluster.world();
    if (config.seed() % 2 != 0) {
      cluster.network().closeLinksOnFaults();
    }
    changeFaults = new ChangeFaults(cluster, RunConfigDraw.stream(config.seed(), "change faults"));
    lostLocks = new LostLocks(cluster, clients, RunConfigDraw.stream(config.seed(), "lost locks"));
    lostWrites =
        new LostWrites(
            cluster.world(), clients, RunConfigDraw.stream(config.seed(), "lost writes"));
    staleLeaders =
        new StaleLeaders(cluster, clients, RunConfigDraw.stream(config.seed(), "stale leaders"));
    cluster
        .network()
        .intercept((from, to, message) ->
            changeFaults.onSend(from, to, message) == SimNetwork.Fate.PASS
                    && !staleLeaders.loses(from, to, message)
                    && !isLostByPlot(from, to, message)
                    && !lostWrites.loses(from, to, message)
                ? lostLocks.onSend(from, to, message)
                : SimNetwork.Fate.DROP);
  }

  private boolean isLostByPlot(int from, int to, Message message) {
    return plot != null
        && !world.isHealed()
        && Math.max(from, to) < world.replicas()
        && plot.loses(from, to, message);
  }

  /** A run with the standard rules and all checkers. */
  public static Simulation checked(RunConfig config, Tracer tracer) {
    return checked(config, Variant.standard(), tracer);
  }

  /** A run with all checkers. */
  public static Simulation checked(RunConfig config, Variant variant, Tracer tracer) {
    List<Observer> checkers = new ArrayList<>(Checkers.all(context(config)));
    checkers.add(bounds(config));
    checkers.addAll(Checkers.ofDelays(context(config), surroundings(config)));
    return new Simulation(config, variant, checkers, tracer);
  }

  /** Decisions are taken up to 256 instances ahead, votes up to 2W; peers may double a budget. */
  private static BoundsChecker bounds(RunConfig config) {
    long clients =
        config.workload().clients()
            + config.clientAdversaries().size()
            + (config.view().hasAccessPolicy() ? OrganisationWork.CLIENTS : 0);
    return new BoundsChecker(
        config.view().window(),
        config.budgets().peerRequests(),
        2 * clients * RequestBudgets.of(config.view().limits(), 0, 0).clientRequests());
  }

  private static Surroundings surroundings(RunConfig config) {
    Geography sites = config.network().geographyOrNull();
    Set<Integer> faulty = new HashSet<>(config.adversaries().keySet());
    faulty.addAll(config.gone());
    faulty.addAll(config.wrongClocks());
    for (FaultEvent each : config.faults()) {
      // Relaying to a distant leader can take a timeout, and the next one may have a link.
      if (sites != null && each.fault() == Fault.CLIENT_LINK) {
        IntStream.range(0, config.machines())
            .filter(id -> (each.targets() >>> id & 1) != 0)
            .forEach(faulty::add);
      }
    }
    return new Surroundings(
        config.timing().requestTimeout(),
        config.retransmitCap(),
        config.roundTrip(),
        faulty,
        !config.clientAdversaries().stream().allMatch(Obstructers.REVERSED::equals),
        Obstructers.LEADERS.containsAll(config.adversaryNames())
            && !config.faultNames().contains(Fault.PAUSE.label())
            && !config.faultNames().contains(Fault.CLIENT_LINK.label()),
        (from, to) -> sites == null ? 0 : sites.oneWayMicros(from, to, config.machines()));
  }

  /** What the checkers need to know of a run. */
  public static CheckContext context(RunConfig config) {
    // Once the back-off has settled only faulty leaders are replaced, each once, give or take those
    // that wait for their turn. Byzantine clients cost more where requests are vouched for, and
    // where batches are so small that a client which sends every replica other requests keeps the
    // leader from serving all of them in time.
    int faulty = config.adversaries().size() + config.wrongClocks().size() + config.gone().size();
    boolean costly =
        config.view().limits().authentication() == View.RequestAuthentication.VOUCHED
            || config.view().limits().batchRequests() <= 8;
    int byClients = costly ? 32 * config.clientAdversaries().size() : 0;
    // Under overload each member may also find a correct leader slow (RULES 43).
    int asSlow = config.view().limits().policy().deposesSlowLeader() ? config.view().size() : 0;
    return new CheckContext(
        config.view(),
        RunConfig.CLUSTER,
        new SimCrypto(config.seed()),
        config.adversaries().keySet(),
        config.durable(),
        config.wrongClocks(),
        config.view().limits().clockBoundMicros(),
        4 * config.cappedTimeout(),
        config.view().limits().policy().termMicros() > 0
            ? Integer.MAX_VALUE
            : faulty + 4 + asSlow + byClients + config.joiners());
  }

  /** Gets what each message took that a correct replica handled. */
  void onHandled(World.HandlingListener listener) {
    world.onHandled(listener);
  }

  /** Runs to the end or to the first finding. */
  public RunResult run() {
    try {
      prepare();
      if (!world.runUntil(
          () -> (aftermath != null && aftermath.isFinished()) || world.happened() > EVENTS_MAX,
          Long.MAX_VALUE)) {
        throw new Violation(
            "STALL", "nothing will ever happen any more\n" + Aftermath.describe(cluster));
      }
      if (world.happened() > EVENTS_MAX) {
        throw new Violation(
            "STALL", "too many events without an end\n" + Aftermath.describe(cluster));
      }
      world.saw(new Sighting.Ended());
      world.stopWatching();
      if (keyRetry != null) {
        keyRetry.finish(clients.get(0));
      }
      HealthCheck.run(cluster, clients.get(0));
      if (backups != null) {
        backups.restored().ifPresent(group -> RestoredRun.run(world, group));
      }
    } catch (Violation found) {
      violation = found;
      world.trace("world", "VIOLATION " + found.getMessage());
    } catch (RuntimeException broken) {
      // A client core that throws is as much a finding as a replica that does.
      StringWriter stack = new StringWriter();
      broken.printStackTrace(new PrintWriter(stack));
      violation = new Violation("EXCEPTION", stack.toString());
    }
    cluster.close();
    int completed = 0;
    int unknown = 0;
    for (ClientNode client : clients) {
      completed += client.completed();
      unknown += client.unknown();
    }
    return new RunResult(
        config,
        world.now(),
        world.happened(),
        cluster.decisions(),
        world.figures().regencyChanges(),
        world.figures().syncPhases(),
        world.figures().boundPhases(),
        world.figures().noopPhases(),
        completed,
        unknown,
        world.figures().told(),
        violation);
  }

  private void prepare() {
    SplittableRandom work = RunConfigDraw.stream(config.seed(), "work");
    int correct = config.workload().clients();
    for (int place = 0; place < correct; place++) {
      ClientNode client = new ClientNode(cluster, place, work.split());
      clients.add(client);
      cluster.setClient(place, client);
      client.startWork();
    }
    for (int i = 0; i < config.clientAdversaries().size(); i++) {
      ByzantineClient client =
          new ByzantineClient(
              cluster,
              correct + i,
              ClientAdversaries.create(config.clientAdversaries().get(i)),
              work.split());
      cluster.setClient(correct + i, client);
      liars.add(client);
      client.start();
    }
    if (config.joiners() > 0 && config.faults().stream().noneMatch(each -> each.fault().isPlot())) {
      changes = new Changes(cluster, liars, RunConfigDraw.stream(config.seed(), "changes"));
      if (config.view().hasAccessPolicy()) {
        OrganisationWork organisations =
            new OrganisationWork(
                cluster,
                world.managersPlace() - OrganisationWork.CLIENTS,
                RunConfigDraw.stream(config.seed(), "organisations"));
        changes.include(organisations::change);
        organisations.start();
      }
      changes.start();
    }
    for (FaultEvent event : config.faults()) {
      plan(event);
    }
    world.schedule(config.healAt(), new Heal());
    cluster.start();
  }

  // ---- the plan

  private void plan(FaultEvent event) {
    switch (event.fault()) {
      case WRONG_CLOCK -> forTargets(event, node -> node.machine().setClockOffset(event.amount()));
      case CLIENT_LINK -> cutClients(event);
      case CHANGE_SPLIT, CHANGE_POWER, CHANGE_ABSENCE ->
          world.schedule(event.at(), () -> changeFaults.arm(event));
      case LOST_LOCK -> world.schedule(event.at(), () -> lostLocks.arm(event));
      case LOST_WRITES -> world.schedule(event.at(), lostWrites::arm);
      case STALE_LEADER -> world.schedule(event.at(), staleLeaders::strike);
      case STRANDED -> forTargets(event, node -> node.machine().failInstalls((int) event.amount()));
      case CLOCK_LEAP -> TimeFaults.leap(cluster, event);
      case KEY_RETRY -> keyRetry = new KeyRetry(cluster, event);
      case FAILED_READ ->
          world.schedule(event.at(), () -> forTargets(event, node -> node.machine().failReads()));
      case CORRECTED_CODE ->
          world.schedule(
              event.at(),
              () ->
                  forTargets(
                      event,
                      node -> {
                        node.kill(event.until());
                        node.machine().deployCorrectedCode();
                      }));
      case OLD_COPY -> oldCopies.add(new OldCopyFault(cluster, event));
      case BACKUP -> {
        backups = new BackupFault(cluster, event);
        world.schedule(event.at(), backups::strike);
      }
      case UNCONFIRMED, HANDOVER -> {
        plot =
            event.fault() == Fault.HANDOVER
                ? new HandoverPlot(cluster, event)
                : new UnconfirmedPlot(cluster, event);
        plot.start();
      }
      case CROWD -> new Crowd(cluster, event).start();
      case ROLLING_RESTART -> RollingRestart.plan(cluster, event);
      default -> {
        if (event.at() >= config.healAt()) {
          return;
        }
        world.schedule(event.at(), new Begin(event));
        if (event.until() > event.at()) {
          world.schedule(Math.min(event.until(), config.healAt()), new End(event));
        }
      }
    }
  }

  /** Cuts clients from replicas, but leaves each client f+1 correct ones with right clocks. */
  private void cutClients(FaultEvent event) {
    for (int place = 0; place < config.workload().clients(); place++) {
      if ((event.peers() >>> place & 1) == 0) {
        continue;
      }
      long reachable = 0;
      for (ReplicaNode node : cluster.correctNodes()) {
        if (!config.wrongClocks().contains(node.id()) && !config.gone().contains(node.id())) {
          reachable |= 1L << node.id();
        }
      }
      reachable &= ~clients.get(place).unreachable();
      for (long rest = event.targets(); rest != 0; rest &= rest - 1) {
        int replica = Long.numberOfTrailingZeros(rest);
        long without = reachable & ~(1L << replica);
        if (Long.bitCount(without) > config.view().faults()) {
          reachable = without;
          clients.get(place).noteUnreachable(replica);
          cluster.network().kill(world.clientEndpoint(place), replica);
        }
      }
    }
  }

  private interface OnNode {
    void accept(ReplicaNode node);
  }

  private void forTargets(FaultEvent event, OnNode action) {
    for (ReplicaNode node : cluster.correctNodes()) {
      if ((event.targets() >>> node.id() & 1) != 0) {
        action.accept(node);
      }
    }
  }

  private final class Begin implements EventQueue.Event {
    private final FaultEvent event;

    Begin(FaultEvent event) {
      this.event = event;
    }

    @Override
    public void happen() {
      if (world.isHealed()) {
        return;
      }
      if (world.isTracing()) {
        world.trace("world", "FAULT " + event);
      }
      switch (event.fault()) {
        case CRASH -> forTargets(event, node -> node.kill(event.until()));
        case POWER -> forTargets(event, this::cutPower);
        case DISK_LOSS -> forTargets(event, this::loseDisk);
        case PAUSE -> forTargets(event, node -> node.machine().pause(event.until()));
        case PERSISTENCE_CRASH ->
            forTargets(
                event,
                node ->
                    node.machine().killAtPersistence((int) event.amount(), false, event.until()));
        case TRANSFER_CRASH ->
            forTargets(
                event,
                node -> {
                  node.kill(event.until());
                  long again = event.until() + 3 * config.timing().requestTimeout();
                  node.machine().killAtPersistence((int) event.amount(), true, again);
                });
        case GONE -> forTargets(event, ReplicaNode::leave);
        case BLACKOUT -> {
          world.figures().happened("blackout");
          for (ReplicaNode node : cluster.correctNodes()) {
            cutPower(node);
          }
        }
        case DISK_FULL -> forTargets(event, node -> node.machine().fillDisk(event.until()));
        case DECAY ->
            new Decay(cluster, RunConfigDraw.stream(config.seed(), "decay " + event.id()))
                .strike(event);
        case BIT_ROT -> forTargets(event, this::rot);
        case CHECKPOINT_ROT -> forTargets(event, node -> node.rotCheckpoint(event.until()));
        case CLOCK -> forTargets(event, this::setClock);
        case RECONNECT -> cluster.network().reconnect(event);
        default -> cluster.network().apply(event, true);
      }
    }

    private void cutPower(ReplicaNode node) {
      cluster.cutPower(node, event.until());
    }

    private void loseDisk(ReplicaNode node) {
      if (cluster.mayLoseVotes(node.id())) {
        node.loseDisk(event.until());
      } else {
        node.kill(event.until());
      }
    }

    private void rot(ReplicaNode node) {
      if (cluster.mayLoseVotes(node.id())) {
        node.rot(event.until());
      } else {
        node.kill(event.until());
      }
    }

    private void setClock(ReplicaNode node) {
      if (!config.wrongClocks().contains(node.id())) {
        node.machine().setClockOffset(event.amount());
      }
    }
  }

  private final class End implements EventQueue.Event {
    private final FaultEvent event;

    End(FaultEvent event) {
      this.event = event;
    }

    @Override
    public void happen() {
      if (world.isHealed()) {
        return;
      }
      if (world.isTracing()) {
        world.trace("world", "OVER  " + event);
      }
      switch (event.fault()) {
        case CRASH,
            POWER,
            DISK_LOSS,
            PERSISTENCE_CRASH,
            DISK_FULL,
            BIT_ROT,
            DECAY,
            CHECKPOINT_ROT,
            TRANSFER_CRASH,
            GONE ->
            forTargets(event, ReplicaNode::restartIfDue);
        case BLACKOUT -> cluster.correctNodes().forEach(ReplicaNode::restartIfDue);
        case PAUSE -> forTargets(event, node -> node.machine().resumeIfDue());
        case CLOCK, RECONNECT -> {}
        default -> cluster.network().apply(event, false);
      }
    }
  }

  private final class Heal implements EventQueue.Event {
    @Override
    public void happen() {
      oldCopies.forEach(OldCopyFault::strike);
      cluster.heal();
      for (ClientNode client : clients) {
        client.healed();
      }
      aftermath = new Aftermath(cluster, clients, changes);
    }
  }
}
