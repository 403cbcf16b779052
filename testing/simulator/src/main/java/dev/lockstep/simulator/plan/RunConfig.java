package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Everything about one run that is known before it starts. The same configuration gives the same
 * run.
 *
 * @param seed also the source of what is drawn during the run
 * @param joiners replicas that can become members; if there are any, a manager changes the group
 * @param adversaries behaviours of each Byzantine replica; more than one take turns
 * @param clientAdversaries behaviours of the Byzantine clients, one each
 * @param faults the plan, ascending by id
 * @param healAt from here on the environment is quiet
 * @param origin what the draw was restricted to, to print the command that repeats the run
 */
public record RunConfig(
    long seed,
    View view,
    int joiners,
    boolean durable,
    ReplicaConfig.Timing timing,
    ReplicaConfig.Budgets budgets,
    ReplicaConfig.Checkpointing checkpointing,
    Network network,
    Workload workload,
    Pace pace,
    SortedMap<Integer, List<String>> adversaries,
    List<String> clientAdversaries,
    List<FaultEvent> faults,
    long healAt,
    Restrictions origin) {

  /** Names every simulated cluster in what is signed. */
  public static final Digest CLUSTER =
      Digest.hash("lockstep simulator".getBytes(StandardCharsets.US_ASCII));

  /** Outstanding requests must complete within this many times the longest request timeout. */
  private static final int PATIENCE = 10;

  /** How far apart the replicas are. */
  public enum Distance {
    LAN(50, 150, 60, 100, 10_000, 100_000),
    REGION(300, 1_500, 400, 40, 60_000, 200_000),
    WAN(3_000, 20_000, 3_000, 8, 200_000, 400_000),
    /** For runs with a {@link Geography}, which gives the times of the links. */
    WORLD(0, 0, 0, 125, 400_000, 800_000);

    public final int baseMin;
    public final int baseMax;
    public final int jitter;

    /** How fast one link is; a megabyte per second is 1. */
    public final int bytesPerMicro;

    final int timeoutMin;
    final int timeoutMax;

    Distance(
        int baseMin, int baseMax, int jitter, int bytesPerMicro, int timeoutMin, int timeoutMax) {
      this.baseMin = baseMin;
      this.baseMax = baseMax;
      this.jitter = jitter;
      this.bytesPerMicro = bytesPerMicro;
      this.timeoutMin = timeoutMin;
      this.timeoutMax = timeoutMax;
    }
  }

  /**
   * The hardware. All times in microseconds.
   *
   * @param codec every message passes through its bytes
   * @param fsync mean time of an fsync
   * @param crypto mean time to sign or to check a signature
   * @param execution mean time to execute a request
   * @param bundle a replica handles what arrives within this time before it proposes
   * @param stateBytes what the state of the service has beside its registers
   * @param install mean time that the service needs to take up a state
   * @param quick whether the service lets the protocol's thread execute its batches
   * @param geographyOrNull the times of the links; without it, they follow from the distance
   */
  public record Network(
      Distance distance,
      boolean codec,
      int fsync,
      int crypto,
      int execution,
      int bundle,
      int stateBytes,
      int install,
      boolean quick,
      Geography geographyOrNull) {}

  /**
   * What the correct clients do.
   *
   * @param operations per client before the network heals
   * @param operationsAfterHeal per client
   * @param thinkMicros mean pause between the end of an operation and the next
   * @param sessions of one client at the same time
   * @param outstanding operations of one client at the same time
   * @param keys number of registers
   * @param readPercent operations that only read
   * @param unorderedPercent reads that are first tried without ordering them
   * @param largePercent operations with large requests and large replies
   * @param reopenPermille operations before which the client opens a new session
   * @param calm whether the group is watched for long after the network has healed
   * @param bundles whether operations come in bursts, and are sent together
   * @param pushes whether the service pushes the results of writes to clients
   * @param repeats whether written values repeat, while clients read eagerly and links lag
   */
  public record Workload(
      int clients,
      int operations,
      int operationsAfterHeal,
      long thinkMicros,
      int sessions,
      int outstanding,
      int keys,
      int readPercent,
      int unorderedPercent,
      int largePercent,
      int reopenPermille,
      boolean calm,
      boolean bundles,
      boolean pushes,
      boolean repeats) {}

  public RunConfig {
    TreeMap<Integer, List<String>> copy = new TreeMap<>();
    adversaries.forEach((replica, names) -> copy.put(replica, List.copyOf(names)));
    adversaries = Collections.unmodifiableSortedMap(copy);
    clientAdversaries = List.copyOf(clientAdversaries);
    faults = List.copyOf(faults);
  }

  /** Draws a configuration. */
  public static RunConfig draw(long seed, Restrictions restrictions) {
    RunConfig usual = new RunConfigDraw(seed, restrictions).draw();
    if (usual.has(Fault.CROWD)) {
      return CrowdDraw.stage(usual);
    }
    return TimeDraw.apply(
        PlotDraw.of(usual)
            .orElseGet(() ->
                AccessDraw.apply(
                    ContactDraw.apply(
                        LeaseDraw.apply(
                            StoreDraw.apply(QuietDraw.apply(StrandedDraw.apply(usual))))))));
  }

  /** Whether the plan has a fault of this class. */
  public boolean has(Fault fault) {
    return faults.stream().anyMatch(each -> each.fault() == fault);
  }

  /** Whether the service has a store with rolling checkpoints. */
  public boolean rolls() {
    return origin.store() && !checkpointing.grows();
  }

  public int replicas() {
    return view.size();
  }

  /** All that there are machines for: members of the first view, and those who may join. */
  public int machines() {
    return view.size() + joiners;
  }

  public boolean isByzantine(int replica) {
    return adversaries.containsKey(replica);
  }

  /** Correct replicas whose clocks are wrong for the whole run. */
  public TreeSet<Integer> wrongClocks() {
    return concernedBy(Fault.WRONG_CLOCK);
  }

  /** Correct replicas that die and never come back. */
  public TreeSet<Integer> gone() {
    return concernedBy(Fault.GONE);
  }

  private TreeSet<Integer> concernedBy(Fault fault) {
    TreeSet<Integer> replicas = new TreeSet<>();
    for (FaultEvent event : faults) {
      if (event.fault() == fault) {
        for (long rest = event.targets(); rest != 0; rest &= rest - 1) {
          replicas.add(Long.numberOfTrailingZeros(rest));
        }
      }
    }
    return replicas;
  }

  /** The longest request timeout that back-off can reach. */
  public long cappedTimeout() {
    return timing.requestTimeout() << timing.timeoutDoublings();
  }

  /** Within this time everything must happen that liveness promises. */
  public long livenessBound() {
    return PATIENCE * Math.max(cappedTimeout(), timing.requestTimeout() * 8);
  }

  /** Where values repeat: each period of this length has one burst of calls, and its own lags. */
  public long burstPeriod() {
    return 2 * timing.requestTimeout();
  }

  /** Until then the clients keep the group busy, whatever else they have to do. */
  public long calmUntil() {
    return pace == Pace.STEADY
        ? healAt + (workload.calm() ? 8 * cappedTimeout() : 0)
        : healAt + pace.calmTimeouts() * timing.requestTimeout();
  }

  /** The longest pause between a client's retransmissions; 8 s with the shipped timing. */
  public long retransmitCap() {
    return Math.min(cappedTimeout(), 20 * timing.requestTimeout());
  }

  /** No round trip between two endpoints is usually longer. */
  public long roundTrip() {
    Geography sites = network.geographyOrNull();
    return sites == null
        ? 2L * (network.distance().baseMax + network.distance().jitter)
        : sites.longestRoundTrip();
  }

  /** The same run without some of its faults. */
  public RunConfig withFaults(List<FaultEvent> kept) {
    return new RunConfigBuilder(this).faults(kept).build();
  }

  /** The same run with other work. */
  public RunConfig withWorkload(Workload other) {
    return new RunConfigBuilder(this).workload(other).build();
  }

  /** The same run with other Byzantine replicas and clients. */
  public RunConfig withAdversaries(
      SortedMap<Integer, List<String>> replicas, List<String> clients) {
    return new RunConfigBuilder(this).adversaries(replicas).clientAdversaries(clients).build();
  }

  /** A short name of the shape of the group, for counts. */
  public List<String> labels() {
    List<String> labels = new ArrayList<>();
    labels.add("n=" + replicas() + " f=" + view.faults());
    labels.add(view.byzantine() ? "bft" : "cft");
    labels.add("window=" + view.window());
    if (view.window() > 1) {
      labels.add("window>1");
    }
    if (hasWeights()) {
      labels.add("weighted");
    }
    labels.add(
        view.limits().authentication() == View.RequestAuthentication.SIGNED
            ? "signed"
            : "unsigned");
    labels.add(durable ? "durable" : "memory");
    if (checkpointing.period() > 0) {
      labels.add("checkpoints");
    }
    if (rolls() || checkpointing.grows()) {
      labels.add(rolls() ? "rolling" : "growing-interval");
    }
    labels.add(network.distance().name().toLowerCase(java.util.Locale.ROOT));
    if (network.codec()) {
      labels.add("codec");
    }
    if (origin.leases()) {
      labels.add("leases");
    }
    if (origin.contacts()) {
      labels.add("contacts");
    }
    if (view.hasAccessPolicy()) {
      labels.add("access");
    }
    if (workload.pushes()) {
      labels.add("pushes");
    }
    if (workload.repeats()) {
      labels.add("repeating-values");
    }
    if (!view.limits().policy().equals(Policy.DEFAULT)) {
      labels.add(
          "replies=" + view.limits().policy().replies().name().toLowerCase(java.util.Locale.ROOT));
    }
    if (pace != Pace.STEADY) {
      labels.add("quiet");
      labels.add("pace=" + pace.name().toLowerCase(java.util.Locale.ROOT));
    }
    if (timing.equals(ReplicaConfig.Timing.defaults())) {
      labels.add("shipped-timing");
    }
    if (joiners > 0) {
      labels.add("rules=" + view.rulesVersion());
      labels.add("changes");
    }
    return labels;
  }

  public boolean hasWeights() {
    int first = view.members().get(0).weight();
    return view.members().stream().anyMatch(member -> member.weight() != first);
  }

  /** Names of all behaviours in the run, each once. */
  public TreeSet<String> adversaryNames() {
    TreeSet<String> names = new TreeSet<>(clientAdversaries);
    adversaries.values().forEach(names::addAll);
    return names;
  }

  /** Fault classes in the plan, each once. */
  public TreeSet<String> faultNames() {
    TreeSet<String> names = new TreeSet<>();
    faults.forEach(event -> names.add(event.fault().label()));
    return names;
  }

  /** Several lines for a human. */
  public String describe() {
    StringBuilder out = new StringBuilder();
    out.append("seed ").append(seed).append(": ").append(String.join(", ", labels())).append('\n');
    out.append("weights ");
    out.append(view.members().stream().map(View.Member::weight).toList());
    out.append(", batch ").append(view.limits().batchRequests());
    out.append(", session window ").append(view.limits().sessionWindow());
    out.append(", ").append(timing).append(", ").append(network).append('\n');
    out.append(checkpointing).append(", ").append(budgets).append('\n');
    out.append(workload).append('\n');
    out.append("adversaries ").append(adversaries);
    out.append(", clients ").append(clientAdversaries).append('\n');
    out.append(
        String.format(
            "heals at %.6f, liveness bound %.3f s%n", healAt / 1e6, livenessBound() / 1e6));
    for (FaultEvent event : faults) {
      out.append("  ").append(event).append('\n');
    }
    return out.toString();
  }
}
