package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.protocol.replica.ReplicaConfig.Checkpointing;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Mode;
import dev.lockstep.protocol.view.View.RequestAuthentication;
import dev.lockstep.protocol.view.Weights;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.adversary.catalogue.Adversaries;
import dev.lockstep.simulator.adversary.catalogue.AdversaryNames;
import dev.lockstep.simulator.adversary.catalogue.ClientAdversaries;
import dev.lockstep.simulator.plan.RunConfig.Distance;
import dev.lockstep.simulator.plan.RunConfig.Network;
import dev.lockstep.simulator.plan.RunConfig.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Draws the configuration of a run (swarm testing: each run has a random subset of all faults,
 * which finds more than all of them always). Each topic has its own stream of random numbers, so
 * that a restriction of one leaves the others as they are.
 */
public final class RunConfigDraw {
  private static final int CRASH_MODE_PERCENT = 20;
  private static final int WEIGHTED_PERCENT = 35;
  private static final int WINDOW_ONE_PERCENT = 45;
  private static final int UNSIGNED_PERCENT = 35;
  private static final int LOCAL_POLICY_PERCENT = 30;

  /** Replicas that may join, where the group changes. */
  private static final int JOINERS = 5;

  private final long seed;
  private final Restrictions restrictions;
  private final boolean small;

  RunConfigDraw(long seed, Restrictions restrictions) {
    this.seed = seed;
    this.restrictions = restrictions;
    this.small = restrictions.small();
  }

  /** An independent stream of random numbers for one purpose. */
  public static SplittableRandom stream(long seed, String purpose) {
    return new SplittableRandom(SimCrypto.mix(seed, purpose.hashCode()));
  }

  static boolean chance(SplittableRandom random, int percent) {
    return random.nextInt(100) < percent;
  }

  static int between(SplittableRandom random, int least, int most) {
    return least + random.nextInt(most - least + 1);
  }

  static <T> T any(SplittableRandom random, List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private static <T> void shuffle(SplittableRandom random, List<T> list) {
    for (int i = list.size() - 1; i > 0; i--) {
      int j = random.nextInt(i + 1);
      T swapped = list.get(i);
      list.set(i, list.get(j));
      list.set(j, swapped);
    }
  }

  RunConfig draw() {
    SplittableRandom hardware = stream(seed, "hardware");
    Distance distance =
        restrictions.geo()
            ? Distance.WORLD
            : any(
                hardware,
                List.of(Distance.LAN, Distance.LAN, Distance.LAN, Distance.REGION, Distance.WAN));
    long timeout =
        1_000L * between(hardware, distance.timeoutMin / 1_000, distance.timeoutMax / 1_000);
    // Slow disks and queues must fit into a request timeout, else every leader looks faulty.
    timeout = Math.max(timeout, 40_000);
    SplittableRandom service = stream(seed, "service");
    Network network =
        new Network(
            distance,
            chance(hardware, 25),
            any(hardware, List.of(50, 200, 1_000)),
            any(hardware, List.of(5, 40, 150)),
            any(hardware, List.of(2, 20, 100)),
            any(hardware, List.of(0, 0, 50, 300)),
            any(service, List.of(0, 0, 0, 1_000, 16_000)),
            any(service, List.of(20, 2_000, (int) timeout / 4, (int) timeout * 2)),
            chance(service, 40),
            restrictions.geo() ? GeoDraw.geography(seed) : null);
    boolean durable = chance(hardware, 55);
    FaultDraw faultDraw = new FaultDraw(seed, restrictions);
    Timing timing =
        new Timing(
            timeout,
            // Many changes in a row then fit into the run.
            faultDraw.draws(Fault.LEADERLESS) ? 1 : 3,
            timeout / between(hardware, 2, 5),
            Math.max(timeout / between(hardware, 4, 10), distance.baseMax * 3L),
            drawBatchPause(timeout));

    View view = drawView(timeout);
    int joiners = 0;
    if (restrictions.changes()) {
      view =
          view.managedBy(SimCrypto.MANAGERS)
              .withRulesVersion(between(stream(seed, "rules"), 1, RulesVersion.NEWEST));
      joiners = JOINERS;
    }
    SplittableRandom work = stream(seed, "workload");
    long healAt = timeout * (small ? between(work, 8, 20) : between(work, 20, 45));
    Workload workload = drawWorkload(work, view, healAt);

    List<FaultEvent> faults = new ArrayList<>();
    TreeMap<Integer, List<String>> adversaries = new TreeMap<>();
    drawAdversaries(view, healAt, adversaries, faults);
    workload = WorkloadVariants.draw(seed, restrictions, workload, timeout, healAt, adversaries);
    List<String> clientAdversaries = drawClientAdversaries(view);
    long byzantine = 0;
    for (int replica : adversaries.keySet()) {
      byzantine |= 1L << replica;
    }
    faultDraw.draw(view, joiners, timing, healAt, workload, byzantine, faults);

    boolean attacked = attacksTransfer(adversaries);
    boolean transfers = attacked || faultDraw.needsTransfer();
    SplittableRandom points = stream(seed, "checkpoints");
    Checkpointing checkpointing =
        chance(points, 75) || transfers
            ? new Checkpointing(
                small ? between(points, 5, 20) : between(points, 10, transfers ? 30 : 100),
                // Four pieces take a round trip, so tiny ones would make a distant transfer last
                // minutes.
                any(points, restrictions.geo() ? List.of(512, 1024, 4096) : List.of(64, 256, 4096)),
                any(points, List.of(1L << 10, 16L << 10, Checkpointing.LOG_BYTES)))
            : Checkpointing.NONE;
    SplittableRandom budget = stream(seed, "budgets");
    Budgets budgets =
        chance(budget, 70)
            ? Budgets.defaults()
            : new Budgets(4 * workload.clients() * view.limits().sessionWindow() + 32, 256 << 10);
    if (chance(budget, 60) || transfers) {
      // Most decisions are then read from the disk when somebody asks for them.
      budgets =
          new Budgets(
              budgets.peerRequests(),
              budgets.peerBytes(),
              transfers ? 1L : any(budget, List.of(1L, 8L << 10, 64L << 10)),
              // Who must fetch every decision cannot follow a client that floods with less.
              Math.max(
                  checkpointing.period() == 0 ? 4L << 20 : 0,
                  any(budget, List.of(256L << 10, 4L << 20, 64L << 20))));
    }
    if (attacked) {
      // Else nobody would ask the attacker for its state.
      faults.add(faultDraw.longAbsence(view, healAt, byzantine, faults.size()));
    }
    return new RunConfigBuilder()
        .seed(seed)
        .view(view)
        .joiners(joiners)
        .durable(durable)
        .timing(timing)
        .budgets(budgets)
        .checkpointing(checkpointing)
        .network(network)
        .workload(workload)
        .adversaries(adversaries)
        .clientAdversaries(clientAdversaries)
        .faults(faults)
        .healAt(healAt)
        .origin(restrictions)
        .build();
  }

  private static final Set<String> ON_TRANSFER =
      Set.of(
          "forged-state",
          "forged-segments",
          "forged-view",
          "withhold-certify",
          "forged-pushes",
          "false-offers",
          "bad-pieces",
          "transfer-flood",
          "inflated-state",
          "inconsistent-state",
          "endless-transfer",
          "dripping",
          "silent-source");

  private static boolean attacksTransfer(SortedMap<Integer, List<String>> adversaries) {
    return adversaries.values().stream().flatMap(List::stream).anyMatch(ON_TRANSFER::contains);
  }

  // ---- the group

  /** Mostly none, so that many instances are open at a time. */
  private long drawBatchPause(long timeout) {
    SplittableRandom batching = stream(seed, "batching");
    return chance(batching, 30) ? timeout / between(batching, 10, 100) : 0;
  }

  private View drawView(long timeout) {
    SplittableRandom random = stream(seed, "view");
    boolean crash = chance(random, restrictions.changes() ? 50 : CRASH_MODE_PERCENT);
    boolean weighted = chance(random, restrictions.geo() ? 70 : WEIGHTED_PERCENT);
    boolean wheat = chance(random, 60);
    int windowDrawn = chance(random, WINDOW_ONE_PERCENT) ? 1 : between(random, 2, 8);
    boolean unsigned =
        chance(random, UNSIGNED_PERCENT) || (restrictions.contacts() && seed % 3 != 0);
    Mode mode =
        restrictions.mode() != null
            ? restrictions.mode()
            : crash && !wantsAdversary() ? Mode.CRASH : Mode.BYZANTINE;
    int window = restrictions.window() != null ? restrictions.window() : windowDrawn;
    int factor = mode == Mode.BYZANTINE ? 3 : 2;

    int faults = small ? (chance(random, 85) ? 1 : 2) : drawTolerated(random, mode);
    int spare = small || chance(random, 70) ? 0 : between(random, 1, 2);
    if (restrictions.tolerate() != null) {
      faults = restrictions.tolerate();
    } else if (restrictions.replicas() != null) {
      faults = Math.max(0, Math.min(faults, (restrictions.replicas() - 1) / factor));
    }
    if (weighted && wheat && spare == 0) {
      // WHEAT's weights differ only where there are more replicas than the fault model needs.
      spare = 1;
    }
    int n = restrictions.replicas() != null ? restrictions.replicas() : factor * faults + 1 + spare;
    Limits limits = drawLimits(random, timeout, mode == Mode.BYZANTINE && !unsigned);
    // Revocations must also be rolled back, which takes a policy with tentative replies.
    int percent = restrictions.access() ? 2 * LOCAL_POLICY_PERCENT : LOCAL_POLICY_PERCENT;
    boolean hasPolicy = !restrictions.contacts() && chance(stream(seed, "local policy"), percent);
    if (restrictions.geo() || hasPolicy) {
      limits = limits.with(GeoDraw.policy(seed));
    }
    List<Integer> weights = uniform(n);
    if (weighted) {
      weights = wheat ? wheat(mode, n, faults) : randomWeights(random, n, faults, factor);
      shuffle(random, weights);
    }
    return View.genesis(mode, window, weights, faults, limits);
  }

  private boolean wantsAdversary() {
    return restrictions.adversary() != null && !restrictions.adversary().equals(Restrictions.NONE);
  }

  private static int drawTolerated(SplittableRandom random, Mode mode) {
    int dice = random.nextInt(100);
    if (mode == Mode.CRASH) {
      return dice < 45 ? 1 : dice < 85 ? 2 : 3;
    }
    return dice < 66 ? 1 : dice < 96 ? 2 : 3;
  }

  private static List<Integer> uniform(int n) {
    List<Integer> weights = new ArrayList<>();
    for (int i = 0; i < n; i++) {
      weights.add(1);
    }
    return weights;
  }

  private static List<Integer> wheat(Mode mode, int n, int faults) {
    List<Integer> ids = IntStream.range(0, n).boxed().toList();
    return new ArrayList<>(
        Weights.of(mode, faults, ids, ids.subList(0, Weights.heavyCount(mode, n, faults))));
  }

  private static List<Integer> randomWeights(
      SplittableRandom random, int n, int faults, int factor) {
    for (int attempt = 0; attempt < 100; attempt++) {
      List<Integer> weights = new ArrayList<>();
      long total = 0;
      for (int i = 0; i < n; i++) {
        weights.add(between(random, 1, 4));
        total += weights.get(i);
      }
      List<Integer> sorted = new ArrayList<>(weights);
      sorted.sort(null);
      long heaviest = 0;
      for (int i = 0; i < faults; i++) {
        heaviest += sorted.get(n - 1 - i);
      }
      if (total > factor * heaviest && !sorted.get(0).equals(sorted.get(n - 1))) {
        return weights;
      }
    }
    return uniform(n);
  }

  private Limits drawLimits(SplittableRandom random, long timeout, boolean signed) {
    int requestBytes = restrictions.access() ? 2_048 : 1_024; // a change holds the whole policy
    int sessionWindow = between(random, 1, 8);
    SplittableRandom client = stream(seed, "client");
    int inFlight = chance(client, 50) ? 4096 : between(client, 1, 2 * sessionWindow);
    return new Limits(
        any(random, List.of(1, 2, 4, 8, 16, 64)),
        any(random, List.of(2_048, 8_192, 65_536)),
        requestBytes,
        sessionWindow,
        inFlight,
        between(random, 4, 12),
        128,
        any(random, List.of(8 << 10, 64 << 10, 1 << 20, 1 << 20)),
        chance(random, 10) ? timeout * 40 : 600_000_000L,
        chance(random, 30) ? timeout * 80 : 60_000_000L,
        1_000L * between(random, 50, 500),
        signed ? RequestAuthentication.SIGNED : RequestAuthentication.VOUCHED);
  }

  private Workload drawWorkload(SplittableRandom random, View view, long healAt) {
    int clients = small ? between(random, 1, 3) : between(random, 2, 8);
    int operations =
        small ? between(random, 10, 30) / clients + 1 : between(random, 140, 240) / clients + 1;
    int afterHeal = small ? between(random, 1, 2) : between(random, 3, 12);
    int outstanding = chance(random, 50) ? 1 : between(random, 1, view.limits().sessionWindow());
    if (restrictions.bundles()) {
      // No more than can be under way: else a slow link looks like a stall.
      Limits limits = view.limits();
      int inWindow = limits.sessionWindow() * limits.batchCommands() / 2;
      outstanding = Math.min(between(random, 4, 12), Math.min(limits.clientInFlight(), inWindow));
      operations *= 2;
    }
    // Spread over the whole fault phase: a fault in an idle group shows little.
    long think = healAt * outstanding / operations;
    int most = view.limits().sessionsPerClient() - 1;
    // Judging a history takes time exponential in what is concurrent on one register.
    int keysMin = 1 + clients * outstanding / 12;
    return new Workload(
        clients,
        operations,
        afterHeal,
        think,
        Math.min(any(stream(seed, "sessions"), List.of(1, 1, 2, 3)), most),
        outstanding,
        between(random, keysMin, keysMin + 5),
        any(random, List.of(0, 20, 50)),
        any(random, List.of(0, 50, 100)),
        any(random, List.of(0, 10, 50)),
        // Operations that a restart leaves unknown make judging just as hard.
        any(random, small ? List.of(0, 0, 20, 100) : List.of(0, 0, 10, 30)),
        chance(random, small ? 10 : 25),
        restrictions.bundles(),
        false,
        false);
  }

  // ---- Byzantine replicas and clients

  /** Byzantine replicas, and correct ones that are faulty for good: at most f together. */
  private void drawAdversaries(
      View view,
      long healAt,
      SortedMap<Integer, List<String>> adversaries,
      List<FaultEvent> faults) {
    SplittableRandom random = stream(seed, "adversaries");
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < view.size(); i++) {
      order.add(i);
    }
    shuffle(random, order);
    if (chance(random, 50)) {
      // The first leader does the most damage.
      order.remove((Integer) 0);
      order.add(0, 0);
    }
    int room = view.faults();
    int number = room > 0 && chance(random, 90) ? between(random, 1, room) : 0;
    boolean together = chance(random, 50);
    boolean wrongClock = chance(random, 12);
    List<String> names = Adversaries.usualNames();
    SplittableRandom fate = stream(seed, "gone");
    boolean goes =
        restrictions.fault() == null
            ? chance(fate, 12)
            : restrictions.fault().equals(Fault.GONE.label());
    if ((wrongClock || goes) && number == room) {
      number--;
    }
    boolean forced = wantsAdversary() && !AdversaryNames.isClient(restrictions.adversary());
    if (forced) {
      number = Math.max(number, 1);
      names = List.of(restrictions.adversary());
    } else if (restrictions.adversary() != null || restrictions.fault() != null) {
      number = 0;
    } else if (restrictions.store() && chance(stream(seed, "forger"), 25)) {
      names = List.of(Adversaries.FORGED_SEGMENTS);
    } else if (restrictions.changes() && chance(stream(seed, "focus"), 30)) {
      // These need more time than a turn among other behaviours gives them.
      names = List.of(inTurn(List.of("forged-view", "withhold-certify", "old-keys"), "focus"));
    } else if (isWeighted(view) && chance(stream(seed, "heavy liars"), 25)) {
      // Weights and counts differ most when the heaviest members lie about their locks.
      order.sort(Comparator.comparingInt(each -> -view.members().get(each).weight()));
      names = List.of(inTurn(List.of("stopdata-fake-lock", "stopdata-hide"), "heavy liars"));
    }
    if (view.byzantine()) {
      List<String> shared = behaviours(random, names, 0);
      // One of the liars may come later, as a learner first.
      int joiner = restrictions.changes() && chance(random, 40) ? view.size() : -1;
      for (int i = 0; i < number; i++) {
        List<String> own = behaviours(random, names, i);
        int who = i == number - 1 && joiner >= 0 ? joiner : order.get(i);
        adversaries.put(who, together ? shared : own);
      }
      room -= adversaries.size();
      boolean wanted =
          restrictions.fault() == null
              ? wrongClock
              : restrictions.fault().equals(Fault.WRONG_CLOCK.label());
      if (room > 0 && wanted) {
        long bound = view.limits().clockBoundMicros();
        long off = any(random, List.of(bound * 2, bound * 20, 315_360_000_000_000L));
        boolean behind = chance(random, 50) && off < bound * 100;
        faults.add(
            new FaultEvent(
                faults.size(),
                Fault.WRONG_CLOCK,
                0,
                Long.MAX_VALUE,
                1L << order.get(adversaries.size()),
                0,
                behind ? -off : off));
        room--;
      }
    }
    if (room > 0 && goes) {
      long at = fate.nextLong(healAt);
      int who = order.get(view.faults() - room);
      faults.add(new FaultEvent(faults.size(), Fault.GONE, at, Long.MAX_VALUE, 1L << who, 0, 0));
    }
  }

  private static boolean isWeighted(View view) {
    return view.members().stream().map(View.Member::weight).distinct().count() > 1;
  }

  /**
   * Three or four behaviours. They go through all names with consecutive seeds, in another order
   * each time, so that each of them gets its share of every block of seeds.
   */
  private List<String> behaviours(SplittableRandom random, List<String> names, int slot) {
    int number = random.nextInt(3) == 0 ? 4 : 3;
    List<String> chosen = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      String name = inTurn(names, "behaviour " + slot + " " + i);
      if (!chosen.contains(name)) {
        chosen.add(name);
      }
    }
    return chosen;
  }

  private String inTurn(List<String> names, String purpose) {
    long block = Math.floorDiv(seed, (long) names.size());
    List<String> order = new ArrayList<>(names);
    shuffle(stream(block, purpose), order);
    return order.get((int) Math.floorMod(seed, (long) names.size()));
  }

  private List<String> drawClientAdversaries(View view) {
    SplittableRandom random = stream(seed, "client adversaries");
    List<String> names = ClientAdversaries.usualNames();
    int number = chance(random, small ? 35 : 55) ? between(random, 1, 2) : 0;
    String first = inTurn(names, "client");
    String second = any(random, names);
    if (!view.byzantine()) {
      // Crash mode trusts its clients, as it trusts its replicas.
      return List.of();
    }
    if (restrictions.adversary() != null) {
      return wantsAdversary() && AdversaryNames.isClient(restrictions.adversary())
          ? List.of(restrictions.adversary())
          : List.of();
    }
    if (restrictions.fault() != null || number == 0) {
      return List.of();
    }
    return number == 1 || first.equals(second) ? List.of(first) : List.of(first, second);
  }
}
