package dev.lockstep.simulator.plan;

import static dev.lockstep.simulator.plan.RunConfigDraw.any;
import static dev.lockstep.simulator.plan.RunConfigDraw.between;
import static dev.lockstep.simulator.plan.RunConfigDraw.chance;

import dev.lockstep.protocol.replica.ReplicaConfig.Checkpointing;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.catalogue.Obstructers;
import dev.lockstep.simulator.plan.RunConfig.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Turns some runs into long, quiet ones: few faults, often the shipped timing and limits, an idle,
 * sparse or read-only workload, and a leader or a client that obstructs without breaking a rule.
 * Short, busy runs hide such delays, because other traffic and faults soon replace any leader.
 */
@NullMarked
final class QuietDraw {
  private static final int PERCENT = 30;
  private static final int KEPT_FAULTS_PERCENT = 10;
  private static final int RARE_CHECKPOINTS = 400;

  /** A quiet group takes long to fill such a window by itself. */
  private static final int WIDE_WINDOW = 16;

  private final RunConfig usual;
  private final Restrictions restrictions;
  private final SplittableRandom random;

  private QuietDraw(RunConfig usual, SplittableRandom random) {
    this.usual = usual;
    this.random = random;
    restrictions = usual.origin();
  }

  /** The run as it was drawn, or its quiet form. */
  static RunConfig apply(RunConfig usual) {
    SplittableRandom random = RunConfigDraw.stream(usual.seed(), "quiet");
    String adversary = usual.origin().adversary();
    String fault = usual.origin().fault();
    boolean isDrawn = chance(random, PERCENT) && adversary == null && fault == null;
    boolean isAskedFor =
        (adversary != null && Obstructers.all().contains(adversary))
            || Fault.ROLLING_RESTART.label().equals(fault);
    return isDrawn || isAskedFor ? new QuietDraw(usual, random).draw() : usual;
  }

  private RunConfig draw() {
    String obstructer = obstructer();
    Timing timing = chance(random, 70) ? Timing.defaults() : usual.timing();
    long timeout = timing.requestTimeout();
    long healAt = timeout * between(random, 12, 24);
    boolean isLeader = Obstructers.LEADERS.contains(obstructer);
    List<FaultEvent> faults = faults(healAt, isLeader);
    boolean rolls = faults.stream().anyMatch(each -> each.fault() == Fault.ROLLING_RESTART);
    Pace pace = rolls && chance(random, 50) ? Pace.IDLE : pace(obstructer);
    View view = view(obstructer, timeout);
    SortedMap<Integer, List<String>> adversaries =
        new TreeMap<>(isLeader ? Map.of(0, List.of(obstructer)) : Map.of());
    if (obstructer.equals(Obstructers.PAUSING) && view.faults() > 1 && faults.isEmpty()) {
      // Only a second slow leader shows whether replicas keep their pause, and end it.
      adversaries.put(1, List.of(obstructer));
    }
    return new RunConfigBuilder(usual)
        .pace(pace)
        .timing(timing)
        .healAt(healAt)
        .view(view)
        .checkpointing(checkpointing())
        .workload(workload(obstructer, pace, view, healAt))
        .adversaries(adversaries)
        .clientAdversaries(Collections.nCopies(obstructingClients(obstructer), obstructer))
        .faults(faults)
        .build();
  }

  private int obstructingClients(String obstructer) {
    return switch (obstructer) {
      case Obstructers.JUNK -> between(random, 1, 3);
      case Obstructers.REVERSED -> 3; // most of all clients
      default -> 0;
    };
  }

  private String obstructer() {
    if (restrictions.adversary() != null) {
      return restrictions.adversary();
    }
    View view = usual.view();
    if (restrictions.fault() != null
        || !view.byzantine()
        || view.faults() == 0
        || chance(random, 20)) {
      return Restrictions.NONE;
    }
    return any(
        random,
        Obstructers.all().stream()
            .filter(name -> restrictions.changes() || !name.equals(Obstructers.JUNK))
            .toList());
  }

  /** Mostly so rare that a restart replays the whole log, as with the shipped period. */
  private Checkpointing checkpointing() {
    Checkpointing drawn = usual.checkpointing();
    return drawn.period() > 0 && chance(random, 60)
        ? new Checkpointing(RARE_CHECKPOINTS, drawn.pieceBytes(), Checkpointing.LOG_BYTES)
        : drawn;
  }

  /** Mostly the pace at which the obstruction is hardest to notice. */
  private Pace pace(String obstructer) {
    List<Pace> all = List.of(Pace.BUSY, Pace.EAGER, Pace.SPARSE, Pace.IDLE, Pace.IDLE);
    List<Pace> suited =
        switch (obstructer) {
          case Obstructers.PAUSING -> List.of(Pace.EAGER, Pace.SPARSE);
          case Obstructers.TRICKLE -> List.of(Pace.BUSY);
          case Obstructers.STARVING -> List.of(Pace.SUSTAINED);
          case Obstructers.OPEN -> List.of(Pace.BUSY, Pace.SPARSE, Pace.IDLE, Pace.IDLE);
          case Obstructers.NO_FILLERS -> List.of(Pace.IDLE);
          case Obstructers.REVERSED -> List.of(Pace.BUSY);
          default -> all;
        };
    return any(random, chance(random, 85) ? suited : all);
  }

  private View view(String obstructer, long timeout) {
    View view = usual.view();
    Limits drawn = view.limits();
    Limits shipped = Limits.defaults(drawn.authentication());
    // A starving leader gets far only where few requests make a portion, and its term is long.
    boolean favoursStarving = obstructer.equals(Obstructers.STARVING) && chance(random, 70);
    Limits sizes = chance(random, 70) && !favoursStarving ? shipped : drawn;
    boolean aimsAtPolicy = List.of(Obstructers.PAUSING, Obstructers.REVERSED).contains(obstructer);
    boolean deposes = chance(random, aimsAtPolicy ? 90 : 40);
    Policy policy = drawn.policy();
    Limits limits =
        new Limits(
            sizes.batchRequests(),
            sizes.batchBytes(),
            drawn.requestBytes(),
            sizes.sessionWindow(),
            sizes.clientInFlight(),
            drawn.sessionsPerClient(),
            drawn.sessions(),
            drawn.replyCacheBytes(),
            chance(random, 10) ? 40 * timeout : shipped.sessionTimeoutMicros(),
            shipped.openBoundMicros(),
            drawn.clockBoundMicros(),
            drawn.authentication(),
            0,
            policy.withLeaders(
                (deposes && !favoursStarving) || policy.tuning(),
                favoursStarving ? 0 : policy.termMicros()));
    List<Integer> weights = view.members().stream().map(View.Member::weight).toList();
    int window = restrictions.window() == null && chance(random, 50) ? WIDE_WINDOW : view.window();
    return View.genesis(view.mode(), window, weights, view.faults(), limits)
        .managedBy(view.managers())
        .withRulesVersion(view.rulesVersion());
  }

  private Workload workload(String obstructer, Pace pace, View view, long healAt) {
    Workload drawn = usual.workload();
    boolean isCrowd = obstructer.equals(Obstructers.TRICKLE) && chance(random, 60);
    boolean isPipeline = obstructer.equals(Obstructers.TRICKLE) && !isCrowd;
    boolean isShared = obstructer.equals(Obstructers.STARVING);
    int readPercent =
        obstructer.equals(Obstructers.OPEN) && chance(random, 70)
            ? 100
            : any(random, isShared ? List.of(0) : List.of(0, 0, 0, 50, 100));
    int clients =
        isCrowd && pace != Pace.EAGER ? between(random, 10, 14) : any(random, List.of(1, 2, 2));
    int outstanding = isPipeline && pace == Pace.BUSY ? between(random, 16, 24) : isShared ? 2 : 1;
    outstanding = Math.min(outstanding, view.limits().sessionWindow() * (isShared ? 2 : 1));
    int operations = pace == Pace.IDLE ? 1 : 4;
    return new Workload(
        clients,
        operations,
        2,
        healAt * outstanding / (4L * operations),
        isShared ? 2 : 1,
        outstanding,
        drawn.keys() + clients * outstanding,
        readPercent,
        100,
        drawn.largePercent(),
        0,
        true,
        drawn.bundles(),
        view.limits().policy().replies() != Policy.Replies.TENTATIVE && chance(random, 60),
        false);
  }

  /** Some of the transient faults that were drawn, and often a rolling restart after them. */
  private List<FaultEvent> faults(long healAt, boolean hasObstructingLeader) {
    List<FaultEvent> faults = new ArrayList<>();
    double scale = 0.5 * healAt / usual.healAt();
    for (FaultEvent each : usual.faults()) {
      long targets = hasObstructingLeader ? each.targets() & ~1L : each.targets();
      boolean isKept =
          restrictions.fault() != null
              || (each.fault() == Fault.LOST_LOCK
                  && (!hasObstructingLeader || random.nextBoolean()))
              || chance(random, KEPT_FAULTS_PERCENT);
      if (isKept
          && targets != 0
          && each.until() <= usual.healAt()
          && each.fault() != Fault.ROLLING_RESTART) {
        faults.add(
            new FaultEvent(
                faults.size(),
                each.fault(),
                (long) (each.at() * scale),
                (long) (each.until() * scale),
                targets,
                each.peers(),
                each.amount()));
      }
    }
    boolean rolls =
        restrictions.fault() == null
            ? chance(random, hasObstructingLeader ? 10 : 70)
            : restrictions.fault().equals(Fault.ROLLING_RESTART.label());
    if (rolls) {
      long everybody = (1L << usual.machines()) - 1;
      faults.add(
          new FaultEvent(
              faults.size(), Fault.ROLLING_RESTART, healAt / 2, healAt, everybody, 0, 0));
    }
    return faults;
  }
}
