package dev.lockstep.cli.view;

import dev.lockstep.api.InvocationException;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.ledger.Tuning;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code lockstep view tune} command. */
@Command(
    name = "tune",
    description = {
      "Move the weights and the leader to where measured round trips promise at least 10%% lower latency.",
      "Needs 'set-policy --tuning' once, and then no manager's key. The group allows three changes at once, and then one per hour."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class TuneCommand implements Callable<Integer> {
  private static final long PAUSE_MILLIS = 10_000;

  @Option(names = "--watch", description = "Measure again every 10 s, until interrupted.")
  private boolean watch;

  @ParentCommand private ViewCommand parent;

  private final Outages outages = new Outages();

  /** Made by picocli. */
  TuneCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    parent.refuseProposal();
    try (GroupSession group = parent.open()) {
      if (!group.manager().view().limits().policy().tuning()) {
        throw new CommandFailure(
            "tuning is off; turn it on with 'lockstep view set-policy DIR --tuning'");
      }
      String said = tune(group);
      group.say("%s", said);
      while (watch) {
        Thread.sleep(PAUSE_MILLIS);
        String outcome = tune(group);
        if (!outcome.equals(said)) {
          group.say("%s", outcome);
        }
        said = outcome;
      }
      return 0;
    }
  }

  private String tune(GroupSession group) throws InterruptedException {
    try {
      if (watch
          && outages.mayBeRestarting(
              group.tuner().advise(parent.timeoutSeconds()).silent(),
              TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()))) {
        return "Waiting: a silent member may only be restarting.";
      }
      OptionalInt view = group.tuner().tune(parent.timeoutSeconds());
      if (view.isPresent()) {
        return "Tuned: view "
            + view.getAsInt()
            + " is decided. 'lockstep view show DIR' prints it.";
      }
      if (!group.manager().view().limits().policy().tuning()) {
        return "Unchanged: tuning was turned off.";
      }
      return Tuning.hasBudget(group.manager().view(), System.currentTimeMillis() * 1_000)
          ? "Unchanged: nothing is 10% faster."
          : "Unchanged: the budget of changes is spent. 'set-policy --tuning' refills it.";
    } catch (TimeoutException | IllegalStateException | InvocationException e) {
      if (!watch) {
        throw new CommandFailure("the group was not tuned: " + e.getMessage());
      }
      return "Not tuned: " + e.getMessage();
    }
  }
}
