package dev.lockstep.simulator.plan;

import static dev.lockstep.simulator.plan.RunConfigDraw.any;
import static dev.lockstep.simulator.plan.RunConfigDraw.between;
import static dev.lockstep.simulator.plan.RunConfigDraw.chance;
import static dev.lockstep.simulator.plan.RunConfigDraw.stream;

import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.plan.FaultEvent.Filter;
import dev.lockstep.simulator.plan.RunConfig.Workload;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Draws what the environment does to a run: a random subset of all faults, a few of each. */
final class FaultDraw {
  /** Those that change a whole run, so that it shows little else. */
  private static final Set<Fault> LONG =
      EnumSet.of(Fault.ISOLATION, Fault.TRANSFER_CRASH, Fault.LEADERLESS);

  private static final Set<Fault> ONCE =
      EnumSet.of(
          Fault.LOST_LOCK,
          Fault.LOST_WRITES,
          Fault.ROLLING_RESTART,
          Fault.STRANDED,
          Fault.STALE_LEADER,
          Fault.OLD_COPY,
          Fault.BACKUP,
          Fault.UNCONFIRMED,
          Fault.HANDOVER,
          Fault.KEY_RETRY,
          Fault.FAILED_READ,
          Fault.CROWD);

  /** Those that a run has for good; they count against f, and are drawn with the adversaries. */
  private static final Set<Fault> PERMANENT = EnumSet.of(Fault.WRONG_CLOCK, Fault.GONE);

  private final long seed;
  private final boolean small;
  private final Set<Fault> on = EnumSet.noneOf(Fault.class);

  FaultDraw(long seed, Restrictions restrictions) {
    this.seed = seed;
    small = restrictions.small();
    SplittableRandom random = stream(seed, "fault classes");
    for (Fault fault : Fault.values()) {
      boolean drawn = chance(random, percent(fault, restrictions));
      if (restrictions.fault() == null ? drawn : restrictions.fault().equals(fault.label())) {
        on.add(fault);
      }
    }
    on.removeAll(PERMANENT);
  }

  private int percent(Fault fault, Restrictions restrictions) {
    if (fault == Fault.LOST_LOCK) {
      return 100; // it strikes only where replicas execute tentatively
    }
    if (fault == Fault.STALE_LEADER) {
      return restrictions.leases() ? 75 : 0;
    }
    if (fault == Fault.DECAY) {
      return restrictions.store() ? 35 : 12;
    }
    if (fault == Fault.STRANDED) {
      return restrictions.adversary() == null && !restrictions.changes() ? 3 : 0;
    }
    if (fault == Fault.CROWD) {
      return restrictions.equals(Restrictions.free()) ? 4 : 0;
    }
    if (fault == Fault.CLOCK_LEAP || fault == Fault.KEY_RETRY) {
      return 8;
    }
    if (fault.isPlot()) {
      return restrictions.changes() && restrictions.adversary() == null ? 5 : 0;
    }
    if (fault == Fault.ROLLING_RESTART || fault == Fault.OLD_COPY) {
      return 12;
    }
    if (fault == Fault.CORRECTED_CODE) {
      return restrictions.changes() ? 8 : 0;
    }
    if (fault == Fault.FAILED_READ) {
      return restrictions.bundles() ? 0 : 8; // the checkers know no bundle with a missing result
    }
    if (fault.isAimedAtChanges()) {
      return !restrictions.changes() ? 0 : fault == Fault.CHANGE_ABSENCE ? 20 : 50;
    }
    return LONG.contains(fault) ? 12 : small ? 20 : 35;
  }

  /** Whether the run has faults of this class. */
  boolean draws(Fault fault) {
    return on.contains(fault);
  }

  /** Whether a replica is to fall so far behind that it needs the state of others. */
  boolean needsTransfer() {
    return draws(Fault.ISOLATION)
        || draws(Fault.TRANSFER_CRASH)
        || draws(Fault.CHANGE_ABSENCE)
        || draws(Fault.CORRECTED_CODE)
        || draws(Fault.STRANDED);
  }

  /**
   * Adds the events of all classes that the run has.
   *
   * @param byzantine the replicas to which nothing happens but what happens to links, as a bit mask
   */
  void draw(
      View view,
      int joiners,
      Timing timing,
      long healAt,
      Workload workload,
      long byzantine,
      List<FaultEvent> faults) {
    long everybody = (1L << (view.size() + joiners)) - 1;
    for (Fault fault : on) {
      if (joiners > 0 && fault == Fault.CLIENT_LINK) {
        continue; // it is drawn for the members of the first view only
      }
      // A stream per class: switching one off does not change the others.
      SplittableRandom dice = stream(seed, "fault " + fault.label());
      int number =
          LONG.contains(fault) || fault.isAimedAtChanges() || ONCE.contains(fault)
              ? 1
              : small ? between(dice, 1, 3) : between(dice, 1, 6);
      for (int i = 0; i < number; i++) {
        FaultEvent event =
            drawOne(
                dice,
                fault,
                faults.size(),
                view,
                timing,
                healAt,
                workload,
                everybody,
                everybody & ~byzantine);
        if (event != null) {
          faults.add(event);
        }
      }
    }
  }

  /** A correct replica is away for so long that the logs of the others do not reach back to it. */
  FaultEvent longAbsence(View view, long healAt, long byzantine, int id) {
    SplittableRandom dice = stream(seed, "absence");
    long correct = (1L << view.size()) - 1 & ~byzantine;
    long at = dice.nextLong(healAt / 4);
    return new FaultEvent(id, Fault.CRASH, at, at + healAt / 2, one(dice, correct), 0, 0);
  }

  private static FaultEvent drawOne(
      SplittableRandom dice,
      Fault fault,
      int id,
      View view,
      Timing timing,
      long healAt,
      Workload workload,
      long everybody,
      long correct) {
    long timeout = timing.requestTimeout();
    long at = dice.nextLong(healAt);
    long length = (long) (timeout * Math.pow(2, dice.nextDouble() * 5 - 2));
    long until = Math.min(at + length, healAt);
    long targets = subset(dice, everybody);
    long peers = 0;
    long amount = 0;
    switch (fault) {
      case LOSS -> amount = any(dice, List.of(5_000, 50_000, 200_000, 500_000));
      case DUPLICATION -> amount = any(dice, List.of(20_000, 200_000, 600_000));
      case REORDERING -> amount = any(dice, List.of(500, 5_000, (int) timeout / 2));
      case DELAY -> amount = (long) (timeout * Math.pow(2, dice.nextDouble() * 6 - 4));
      case PARTITION, STALL -> {
        targets = dice.nextInt(3) == 0 ? one(dice, everybody) : subset(dice, everybody);
        peers = everybody & ~targets;
      }
      case ONE_WAY -> {
        targets = dice.nextInt(2) == 0 ? one(dice, everybody) : subset(dice, everybody);
        peers = dice.nextInt(2) == 0 ? everybody & ~targets : subset(dice, everybody);
      }
      case RECONNECT -> {
        peers = subset(dice, everybody);
        until = at;
      }
      case TARGETED -> {
        int modulus = dice.nextInt(3) == 0 ? 1 : between(dice, 2, Math.max(2, view.window() + 1));
        amount =
            new Filter(any(dice, List.of(Filter.Type.values())), modulus, dice.nextInt(modulus))
                .encode();
      }
      case CRASH, POWER -> {
        targets = dice.nextInt(2) == 0 ? one(dice, correct) : subset(dice, everybody) & correct;
        until = dice.nextInt(2) == 0 ? Math.min(at + length / 8, healAt) : until;
      }
      case PERSISTENCE_CRASH -> {
        targets = dice.nextInt(2) == 0 ? one(dice, correct) : subset(dice, everybody) & correct;
        amount = between(dice, 1, 60);
      }
      case BLACKOUT -> targets = correct;
      case DISK_FULL, DECAY ->
          targets = dice.nextInt(2) == 0 ? one(dice, correct) : subset(dice, everybody) & correct;
      case DISK_LOSS, BIT_ROT, CHECKPOINT_ROT, BACKUP -> targets = one(dice, correct);
      case PAUSE -> targets = dice.nextInt(2) == 0 ? one(dice, correct) : targets & correct;
      case CLOCK -> {
        targets = one(dice, correct);
        long half = view.limits().clockBoundMicros() / 2;
        // Clocks of correct replicas differ by less than the bound at any time.
        amount = dice.nextLong(-half + 1, half);
      }
      case CLIENT_LINK -> {
        // Liveness is promised to clients with links to f+1 correct replicas (RULES 13).
        int spare = Long.bitCount(correct) - (view.faults() + 1);
        if (spare <= 0) {
          return null;
        }
        peers = 1L << dice.nextInt(workload.clients());
        targets = 0;
        for (int i = 0; i < between(dice, 1, spare); i++) {
          targets |= one(dice, correct);
        }
        at = 0;
        until = Long.MAX_VALUE;
      }
      case ISOLATION, TRANSFER_CRASH -> {
        targets = one(dice, correct);
        peers = fault == Fault.ISOLATION ? everybody & ~targets : 0;
        at = dice.nextLong(healAt / 4);
        until = at + healAt / 2;
        amount = fault == Fault.ISOLATION ? 0 : between(dice, 1, 24);
      }
      case LEADERLESS -> {
        targets = everybody;
        at = dice.nextLong(healAt / 3);
        until = healAt - dice.nextLong(healAt / 8);
      }
      case CHANGE_SPLIT, CHANGE_POWER, CHANGE_ABSENCE, LOST_LOCK, LOST_WRITES, STALE_LEADER -> {
        // It lies in wait, and draws the rest when it strikes.
        targets = correct;
        at = fault == Fault.LOST_LOCK ? 0 : dice.nextLong(healAt / 4);
        until = healAt;
      }
      case ROLLING_RESTART -> {
        targets = correct;
        at = dice.nextLong(healAt / 2);
        until = at + healAt / 2;
      }
      case CLOCK_LEAP -> {
        targets = dice.nextInt(3) == 0 ? one(dice, correct) : correct;
        amount = TimeDraw.leap(dice);
      }
      case KEY_RETRY -> {
        targets = correct;
        peers = dice.nextInt(2); // whether the first attempt is delayed
        at = dice.nextLong(healAt / 4);
        until = at + healAt / 2;
        amount = TimeDraw.leap(dice);
      }
      case OLD_COPY -> {
        targets = one(dice, correct);
        at = dice.nextLong(healAt / 2);
        until = healAt - timeout;
      }
      case CORRECTED_CODE, FAILED_READ -> {
        targets = one(dice, correct & (1L << view.size()) - 1);
        at = dice.nextLong(healAt / 4);
        until = healAt;
      }
      case UNCONFIRMED, HANDOVER, CROWD -> targets = everybody;
      case STRANDED -> {
        at = dice.nextLong(healAt / 8);
        amount = between(dice, 1, 2);
      }
      default -> throw new IllegalStateException(fault.label());
    }
    return targets == 0 ? null : new FaultEvent(id, fault, at, until, targets, peers, amount);
  }

  private static long one(SplittableRandom dice, long among) {
    int skip = dice.nextInt(Long.bitCount(among));
    long rest = among;
    for (int i = 0; i < skip; i++) {
      rest &= rest - 1;
    }
    return Long.lowestOneBit(rest);
  }

  private static long subset(SplittableRandom dice, long among) {
    switch (dice.nextInt(4)) {
      case 0:
        return among;
      case 1:
        return one(dice, among);
      default:
        long chosen = dice.nextLong() & among;
        return chosen == 0 ? one(dice, among) : chosen;
    }
  }
}
