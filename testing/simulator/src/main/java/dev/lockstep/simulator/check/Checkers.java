package dev.lockstep.simulator.check;

import dev.lockstep.simulator.Observer;
import java.util.List;

/** All checkers of a run. */
public final class Checkers {
  private Checkers() {}

  /**
   * Fresh checkers for one run. The order matters only for which of several findings is reported:
   * the causes of divergence come before divergence itself.
   */
  public static List<Observer> all(CheckContext context) {
    return List.of(
        new HaltChecker(),
        new RestartChecker(context),
        new DurabilityChecker(),
        new ViewChecker(context),
        new VoteChecker(context),
        new IncarnationChecker(context),
        new LockChecker(context),
        new SyncChecker(context),
        new StarterChecker(context),
        new CertificateChecker(context),
        new AgreementChecker(),
        new LogChecker(context),
        new ValidityChecker(context),
        new TimeChecker(context),
        new TimeSpeedChecker(),
        new AccessChecker(context),
        new StateChecker(),
        new RegencyChecker(context),
        new NeedlessChangeChecker(context.settleMicros(), context.changeAllowance()),
        new ResultChecker(context),
        new ReplyChecker(context),
        new LeaseChecker(context),
        new ReadChecker(context),
        new RollbackChecker(),
        new AnswerChecker(context),
        new PushChecker(),
        new NoteChecker(),
        new DivergenceChecker(),
        new WorkChecker(),
        new LinearizabilityChecker());
  }

  /** Fresh checkers of delays, for a run that reports {@code Polled}. */
  public static List<Observer> ofDelays(CheckContext context, Surroundings around) {
    return List.of(
        new DelayChecker(context, around),
        new LeaderChecker(context, around),
        new ComplaintChecker(around),
        new PushArrivalChecker(context));
  }
}
