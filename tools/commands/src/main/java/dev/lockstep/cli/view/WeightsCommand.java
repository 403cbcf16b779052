package dev.lockstep.cli.view;

import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.Weights;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code lockstep view set-weights} command. */
@Command(
    name = "set-weights",
    description = "Change the weights of the members' votes, or the leader order.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
public final class WeightsCommand implements Callable<Integer> {
  public static final String HEAVY =
      "The replicas that get WHEAT's larger weight: 2F of them, or F in crash mode. Needs a spare replica.";

  @Parameters(
      paramLabel = "ID=WEIGHT",
      arity = "0..*",
      description = "A member and its new weight.")
  private Map<Integer, Integer> weights = new LinkedHashMap<>();

  @Option(names = "--heavy", paramLabel = "ID", split = ",", description = HEAVY)
  private List<Integer> heavy = new ArrayList<>();

  @Option(
      names = "--leader-order",
      paramLabel = "ID",
      split = ",",
      description = "All members, in the order in which they lead.")
  private List<Integer> order = new ArrayList<>();

  @ParentCommand private ViewCommand parent;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  WeightsCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (weights.isEmpty() && heavy.isEmpty() && order.isEmpty()) {
      throw bad("give ID=WEIGHT, --heavy or --leader-order");
    }
    if (!weights.isEmpty() && !heavy.isEmpty()) {
      throw bad("give either ID=WEIGHT or --heavy");
    }
    try (GroupSession group = parent.open()) {
      group.change(now -> changed(group.manager().view(), now));
      return 0;
    }
  }

  private ViewChange changed(View view, ViewChange same) {
    List<Integer> members = GroupSession.ids(view.members());
    if (!order.isEmpty() && !order.stream().sorted().toList().equals(members)) {
      throw bad("--leader-order must name each of the members " + members + " once");
    }
    ViewChange change = same.withLeaderOrder(order);
    for (Map.Entry<Integer, Integer> each : weights.entrySet()) {
      if (!view.contains(each.getKey())) {
        throw bad("replica " + each.getKey() + " is not a member");
      }
      change = change.withMember(view.anyOrNull(each.getKey()).withWeight(each.getValue()));
    }
    try {
      return heavy.isEmpty() ? change : Weights.withHeavy(view.mode(), change, heavy);
    } catch (IllegalArgumentException e) {
      throw bad(String.valueOf(e.getMessage()));
    }
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }
}
