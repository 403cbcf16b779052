package dev.lockstep.cli.view;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.client.GroupTuner;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.rules.Forecast;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code lockstep view plan} command. */
@Command(
    name = "plan",
    description = {
      "Recommend a leader order and which members get which weights, from the round trips that they have measured.",
      "Assumes one client beside each member, and changes nothing. To choose sites, see 'lockstep plan'."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class ViewPlanCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @ParentCommand private ViewCommand parent;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ViewPlanCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    parent.refuseProposal();
    try (GroupSession group = parent.open()) {
      print(group.tuner().advise(parent.timeoutSeconds()), spec.commandLine().getOut());
      return 0;
    } catch (TimeoutException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()));
    }
  }

  private void print(GroupTuner.Advice advice, PrintWriter out) {
    if (json) {
      Map<String, Object> summary = new LinkedHashMap<>();
      summary.put("leader", advice.leader());
      summary.put("mean_ms", millis(advice.meanMicros()));
      summary.put("silent", advice.silent());
      summary.put("best_weights", advice.weights());
      summary.put("best_leader_order", advice.leaderOrder());
      summary.put("best_mean_ms", millis(advice.bestMicros()));
      Json.print(out, summary);
      return;
    }
    if (!advice.silent().isEmpty()) {
      out.println(
          "Not counted, because unreachable or deposed within the last hour: replicas "
              + advice.silent());
    }
    out.printf(
        "With replica %d as the leader, a write %s.%n",
        advice.leader(), takes(advice.meanMicros()));
    if (advice.bestMicros() < advice.meanMicros()) {
      out.printf(
          "It %s after:%n  lockstep view set-weights DIR %s --leader-order %s%n",
          takes(advice.bestMicros()),
          advice.weights().entrySet().stream()
              .map(each -> each.getKey() + "=" + each.getValue())
              .collect(Collectors.joining(" ")),
          advice.leaderOrder().stream().map(String::valueOf).collect(Collectors.joining(",")));
    } else {
      out.println("No other leader or permutation of the weights is faster.");
    }
    out.flush();
  }

  private static @Nullable Long millis(long micros) {
    return micros >= Forecast.NEVER ? null : Math.round(micros / 1e3);
  }

  private static String takes(long micros) {
    Long millis = millis(micros);
    return millis == null ? "has no forecast" : "spends " + millis + " ms between sites on average";
  }
}
