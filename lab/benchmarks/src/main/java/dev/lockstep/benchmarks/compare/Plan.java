package dev.lockstep.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * What is run: some sides, each with its loads, several times in turns.
 *
 * @param rounds how often each side is started, warmed and measured
 * @param seconds that each load is measured
 * @param warmupSeconds for which a side is loaded before that, at most
 */
public record Plan(List<Stage> stages, int rounds, int seconds, int warmupSeconds) {
  /** What others than Lockstep there are to compare with. */
  public static final List<String> PEERS = List.of("floor", "aeron", "jraft", "ratis");

  /** Beyond that, what is measured is how buffers fill. */
  static final long MOST_BYTES = 64 << 20;

  private static final int START_SECONDS = 4;
  private static final double BETWEEN_SECONDS = 6;
  private static final int MOST_FAULTS = 3;
  private static final int OWN_CLIENTS = 200;

  /** Calls of each client beside those that were asked for, to see whether there is a cliff. */
  private static final int[] FURTHER_IN_FLIGHT = {5, 500};

  private static final int LOCAL_WARMUP_SECONDS = 10;
  private static final int[] READS = {50, 90, 100};

  /** A side and its loads, in the order in which they are measured. */
  public record Stage(Side side, List<Load> loads) {}

  /** What is asked for on the command line. */
  public record Wish(
      Set<String> peers,
      Set<Integer> payloads,
      Set<Integer> clients,
      Set<Integer> inFlight,
      Fsync fsync,
      boolean full) {}

  /** Whether what is acknowledged has to be on the disk, where there is the choice. */
  public enum Fsync {
    NO,
    YES,
    BOTH;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Makes a plan. */
  public static Plan of(Wish wish, int rounds, int seconds, int warmupSeconds) {
    List<Load> loads = new ArrayList<>();
    for (int bytes : new TreeSet<>(wish.payloads)) {
      for (int clients : new TreeSet<>(wish.clients)) {
        for (int inFlight : new TreeSet<>(wish.inFlight)) {
          if ((long) bytes * clients * inFlight <= MOST_BYTES) {
            loads.add(Load.of(bytes, clients, inFlight));
          }
        }
      }
    }
    Load own = new Load(loads.get(0).bytes(), Math.min(OWN_CLIENTS, max(wish.clients)), 1, true, 0);
    Load many =
        loads.stream().filter(each -> each.bytes() == own.bytes()).reduce((a, b) -> b).get();
    List<Stage> stages = new ArrayList<>();
    List<Boolean> syncs =
        switch (wish.fsync) {
          case NO -> List.of(false);
          case YES -> List.of(true);
          case BOTH -> List.of(false, true);
        };
    if (wish.peers.contains("floor")) {
      stages.add(new Stage(Sides.floor(1), with(loads, own)));
    }
    for (boolean synced : syncs) {
      List<Load> ofLockstep = with(loads, own);
      if (wish.full && synced == syncs.get(0)) {
        // Before larger operations come: what they leave behind would slow these.
        List<Load> further = new ArrayList<>();
        for (int inFlight : FURTHER_IN_FLIGHT) {
          further.add(Load.of(many.bytes(), many.clients(), inFlight));
        }
        further.removeIf(
            load -> loads.contains(load) || (long) load.bytes() * load.calls() > MOST_BYTES);
        ofLockstep.addAll(loads.indexOf(many) + 1, further);
        for (int reads : READS) {
          ofLockstep.add(new Load(many.bytes(), many.clients(), many.inFlight(), false, reads));
        }
      }
      stages.add(new Stage(Sides.lockstep(1, synced), ofLockstep));
      stages.add(new Stage(Sides.lockstepCrash(1, synced), with(loads, own)));
      for (String peer : PEERS) {
        if (wish.peers.contains(peer) && !peer.equals("floor")) {
          stages.add(
              new Stage(Sides.peer(peer, synced), peer.equals("jraft") ? with(loads, own) : loads));
        }
      }
    }
    if (wish.full) {
      if (wish.fsync != Fsync.BOTH) {
        stages.add(new Stage(Sides.lockstep(1, !syncs.get(0)), List.of(many)));
      }
      stages.add(new Stage(Sides.lockstepLocal(), List.of(loads.get(0))));
      stages.add(new Stage(Sides.lockstepSigned(syncs.get(0)), List.of(many)));
      for (int faults = 2; faults <= MOST_FAULTS; faults++) {
        stages.add(new Stage(Sides.lockstep(faults, syncs.get(0)), List.of(many)));
        stages.add(new Stage(Sides.lockstepCrash(faults, syncs.get(0)), List.of(many)));
        if (wish.peers.contains("floor")) {
          stages.add(new Stage(Sides.floor(faults), List.of(many)));
        }
      }
    }
    return new Plan(stages, rounds, seconds, warmupSeconds);
  }

  private static int max(Set<Integer> of) {
    return new TreeSet<>(of).last();
  }

  private static List<Load> with(List<Load> loads, Load more) {
    List<Load> all = new ArrayList<>(loads);
    all.add(more);
    return all;
  }

  /**
   * The most that a side is loaded before it is measured. More processes have more to compile; a
   * side that only loses its leader need not be warm.
   */
  int warmupSeconds(Stage stage) {
    return stage.side.equals(Sides.lockstepLocal())
        ? Math.min(LOCAL_WARMUP_SECONDS, warmupSeconds)
        : warmupSeconds * (stage.side.faults() + 1) / 2;
  }

  /** Whether the first run of Lockstep, which has all loads, syncs its log. */
  boolean isDurableFirst() {
    return stages.stream()
        .map(Stage::side)
        .filter(Sides::isLockstep)
        .limit(1)
        .anyMatch(Side::synced);
  }

  /** How long a stage takes, roughly. */
  double seconds(Stage stage) {
    return START_SECONDS + warmupSeconds(stage) + stage.loads.size() * (seconds + BETWEEN_SECONDS);
  }

  /** How long a stage may take. */
  long mostSeconds(Stage stage) {
    return warmupSeconds(stage)
        + stage.loads.size() * ((long) LoadMain.TURNS * seconds + LoadMain.SETTLE_SECONDS);
  }

  /** How long all of it takes, roughly. */
  public double estimatedSeconds() {
    return rounds * stages.stream().mapToDouble(this::seconds).sum();
  }

  /** Whether something is run that the peers' module brings. */
  public boolean needsPeers() {
    return stages.stream().anyMatch(stage -> Sides.isPeer(stage.side));
  }
}
