package dev.lockstep.simulator.script;

import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.protocol.replica.ReplicaConfig.Checkpointing;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.Tracer;
import dev.lockstep.simulator.adversary.Adversary;
import dev.lockstep.simulator.check.Checkers;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.simulator.plan.Geography;
import dev.lockstep.simulator.plan.Restrictions;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.plan.RunConfigBuilder;
import dev.lockstep.simulator.run.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** What a cluster is made of. */
public final class SimClusterBuilder {
  private final int n;
  private int faults;
  private boolean faultsSet;
  private View.Mode mode = View.Mode.BYZANTINE;
  private List<Integer> weights;
  private int window = 1;
  private int joiners;
  private int rules = RulesVersion.FIRST;
  private View.RequestAuthentication authentication = View.RequestAuthentication.SIGNED;
  private boolean durable = true;
  private boolean codec = true;
  private boolean pushes;
  private Restrictions origin = Restrictions.free();
  private boolean checked = true;
  private Set<String> ignored = Set.of();
  private int batch = 64;
  private int clients = 6;
  private int fsync = 50;
  private int install = 20;
  private long seed = 1;
  private Timing timing = new Timing(100_000, 3, 25_000, 12_500, 0);
  private Budgets budgets = Budgets.defaults();
  private Checkpointing checkpointing = Checkpointing.NONE;
  private Variant variant = Variant.standard();
  private Tracer tracer;
  private Geography geography;
  private UnaryOperator<Limits> limits = UnaryOperator.identity();
  private final Map<Integer, Adversary> scripted = new TreeMap<>();
  private final Map<Integer, Puppet> puppets = new TreeMap<>();
  private final List<Observer> observers = new ArrayList<>();
  private final List<Integer> wrongClocks = new ArrayList<>();

  SimClusterBuilder(int n) {
    this.n = n;
    weights = new ArrayList<>(Collections.nCopies(n, 1));
  }

  /** The number of faults that the group tolerates. */
  public SimClusterBuilder tolerating(int number) {
    faults = number;
    faultsSet = true;
    return this;
  }

  public SimClusterBuilder crashMode() {
    mode = View.Mode.CRASH;
    authentication = View.RequestAuthentication.VOUCHED;
    return this;
  }

  public SimClusterBuilder weights(Integer... each) {
    weights = Arrays.asList(each);
    return this;
  }

  public SimClusterBuilder window(int instances) {
    window = instances;
    return this;
  }

  /** Requests carry no signatures; replicas vouch for them. */
  public SimClusterBuilder unsigned() {
    authentication = View.RequestAuthentication.VOUCHED;
    return this;
  }

  /** Votes do not wait for an fsync, and a power cut loses them. */
  public SimClusterBuilder inMemory() {
    durable = false;
    return this;
  }

  /** Messages are passed on as objects. By default they go through their bytes. */
  public SimClusterBuilder withoutCodec() {
    codec = false;
    return this;
  }

  /** No checker watches, for scripts that show what goes wrong with a mutant. */
  public SimClusterBuilder unchecked() {
    checked = false;
    return this;
  }

  /** These checks do not end the run, for scripts that show what a client then sees. */
  public SimClusterBuilder ignoring(String... checks) {
    ignored = Set.of(checks);
    return this;
  }

  /** The service pushes its results. */
  public SimClusterBuilder withPushes() {
    pushes = true;
    return this;
  }

  /** The service has a store with rolling checkpoints. */
  public SimClusterBuilder withStore() {
    origin = origin.withStore();
    return this;
  }

  /** Clients call through contacts, if the group suits them. */
  public SimClusterBuilder withContacts() {
    origin = origin.withContacts();
    return this;
  }

  /** The group begins with this version of the rules, and not with the first. */
  public SimClusterBuilder rules(int version) {
    rules = version;
    return this;
  }

  /** Mean time of an fsync in microseconds, for scripts in which something happens meanwhile. */
  public SimClusterBuilder fsync(int micros) {
    fsync = micros;
    return this;
  }

  /** The mean time that a service takes to install a transferred state. */
  public SimClusterBuilder install(int micros) {
    install = micros;
    return this;
  }

  /** So many more replicas can join, and {@link SimCluster#manager} changes the group. */
  public SimClusterBuilder joiners(int number) {
    joiners = number;
    return this;
  }

  /** Replicas and clients are far apart, and the replicas have the default timing. */
  public SimClusterBuilder geography(Geography sites) {
    geography = sites;
    timing = Timing.defaults();
    return this;
  }

  public SimClusterBuilder seed(long number) {
    seed = number;
    return this;
  }

  public SimClusterBuilder timing(Timing other) {
    timing = other;
    return this;
  }

  public SimClusterBuilder budgets(Budgets other) {
    budgets = other;
    return this;
  }

  /** Every replica takes a checkpoint every so many instances, each at another point. */
  public SimClusterBuilder checkpoints(int period, int pieceBytes) {
    checkpointing = new Checkpointing(period, pieceBytes);
    return this;
  }

  /** All replicas are of this variant of the protocol. */
  public SimClusterBuilder variant(Variant mutant) {
    variant = mutant;
    return this;
  }

  /** Changes the limits of the view. */
  public SimClusterBuilder limits(UnaryOperator<Limits> change) {
    limits = change;
    return this;
  }

  /** The most clients that the script may make, without raw ones. */
  public SimClusterBuilder clients(int number) {
    clients = number;
    return this;
  }

  public SimClusterBuilder batchOf(int requests) {
    batch = requests;
    return this;
  }

  /** The replica is Byzantine and behaves so. */
  public SimClusterBuilder behaves(int replica, Adversary adversary) {
    scripted.put(replica, adversary);
    return this;
  }

  /**
   * The replica is Byzantine and says only what the script makes it say; see {@link
   * SimCluster#puppet}.
   */
  public SimClusterBuilder puppet(int replica) {
    Puppet puppet = new Puppet(replica);
    puppets.put(replica, puppet);
    scripted.put(replica, puppet);
    return this;
  }

  /** The replica's clock will be wrong beyond the bound; it counts against f. */
  public SimClusterBuilder wrongClock(int replica) {
    wrongClocks.add(replica);
    return this;
  }

  public SimClusterBuilder observer(Observer observer) {
    observers.add(observer);
    return this;
  }

  public SimClusterBuilder tracer(Tracer to) {
    tracer = to;
    return this;
  }

  /** Builds the cluster and starts all replicas. */
  public SimCluster start() {
    RunConfig config = config();
    List<Observer> watching = new ArrayList<>();
    if (checked) {
      Checkers.all(Simulation.context(config))
          .forEach(each -> watching.add(ignored.isEmpty() ? each : new Lenient(each, ignored)));
    }
    watching.addAll(observers);
    return new SimCluster(config, variant, watching, tracer, scripted, puppets);
  }

  private RunConfig config() {
    Limits standard =
        new Limits(
            batch,
            1 << 16,
            4_096,
            8,
            64,
            4,
            64,
            1 << 20,
            600_000_000L,
            60_000_000L,
            500_000L,
            authentication);
    int tolerated = faultsSet ? faults : (n - 1) / (mode == View.Mode.BYZANTINE ? 3 : 2);
    View first =
        View.genesis(mode, window, weights, tolerated, limits.apply(standard))
            .withRulesVersion(rules);
    View view = joiners == 0 ? first : first.managedBy(SimCrypto.MANAGERS);
    TreeMap<Integer, List<String>> named = new TreeMap<>();
    scripted.forEach((id, adversary) -> named.put(id, List.of(adversary.name())));
    List<FaultEvent> faultPlan = new ArrayList<>();
    for (int id : wrongClocks) {
      faultPlan.add(
          new FaultEvent(faultPlan.size(), Fault.WRONG_CLOCK, 0, Long.MAX_VALUE, 1L << id, 0, 0));
    }
    return new RunConfigBuilder()
        .seed(seed)
        .view(view)
        .joiners(joiners)
        .durable(durable)
        .timing(timing)
        .budgets(budgets)
        .checkpointing(checkpointing)
        .network(
            new RunConfig.Network(
                geography == null ? RunConfig.Distance.LAN : RunConfig.Distance.WORLD,
                codec,
                fsync,
                5,
                2,
                0,
                0,
                install,
                false,
                geography))
        .workload(
            new RunConfig.Workload(
                clients, 0, 0, 1_000, 1, 1, 1, 0, 0, 0, 0, false, false, pushes, false))
        .adversaries(named)
        .faults(faultPlan)
        .healAt(Long.MAX_VALUE / 2)
        .origin(origin)
        .build();
  }
}
