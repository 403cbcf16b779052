package dev.lockstep.cli.lab;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.protocol.rules.Forecast;
import dev.lockstep.protocol.rules.Placement;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Weights;
import dev.lockstep.simulator.plan.Geography;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep plan} command. */
@Command(
    name = "plan",
    description = {
      "Recommend sites, weights and a leader order for a group over distant sites.",
      "Searches for the lowest mean latency of a write over all clients, computed from the round trips alone. Each site gets at most one replica."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class PlanCommand implements Callable<Integer> {
  private static final int WINDOW = 32;

  @Mixin private SiteOptions sites;
  @Mixin private GroupShape shape;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  PlanCommand() {}

  private record Plan(View view, Placement placement) {}

  @Override
  public Integer call() throws IOException {
    Geography geography = sites.geography(spec, 0);
    Plan plan = search(geography);
    if (json) {
      Json.print(spec.commandLine().getOut(), summary(geography, plan));
    } else {
      print(geography, plan);
    }
    return 0;
  }

  private Plan search(Geography geography) {
    View equal;
    try {
      equal = shape.view(geography.replicaSites().size(), WINDOW);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
    }
    if (equal.size() > geography.replicaSites().size()) {
      throw new ParameterException(
          spec.commandLine(),
          "there are only %d sites for %d replicas; name a site twice in --sites to allow two there"
              .formatted(geography.replicaSites().size(), equal.size()));
    }
    int heavy = Weights.heavyCount(equal.mode(), equal.size(), equal.faults());
    return Stream.of(equal, GroupShape.withHeavy(equal, equal.leaderOrder().subList(0, heavy)))
        .distinct()
        .map(view ->
            new Plan(
                view,
                Placement.best(
                    view,
                    geography.matrix(),
                    geography.replicaSites(),
                    geography.clientSites(),
                    Set.of())))
        .min(Comparator.comparingLong(plan -> plan.placement().meanMicros()))
        .map(PlanCommand::inLeaderOrder)
        .orElseThrow();
  }

  /** Numbers the replicas in their leader order, which is the one that a new group has. */
  private static Plan inLeaderOrder(Plan plan) {
    List<Integer> order = plan.placement().leaderOrder();
    View view =
        GroupShape.weighted(
            plan.view(),
            order.stream().map(member -> plan.view().members().get(member).weight()).toList());
    return new Plan(
        view,
        new Placement(
            order.stream().map(plan.placement().sites()::get).toList(),
            view.leaderOrder(),
            plan.placement().meanMicros()));
  }

  private static double millis(Geography geography, Plan plan, int client) {
    return new Forecast(plan.view(), geography.matrix(), plan.placement().sites(), 0)
            .writeMicros(0, client)
        / 1e3;
  }

  private static Map<String, Object> summary(Geography geography, Plan plan) {
    List<String> names = geography.matrix().sites();
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("faults", plan.view().faults());
    summary.put("sites", plan.placement().sites().stream().map(names::get).toList());
    summary.put("weights", plan.view().members().stream().map(View.Member::weight).toList());
    summary.put("heavy", Weights.heavy(plan.view()));
    Map<String, Double> writes = new LinkedHashMap<>();
    geography
        .clientSites()
        .forEach(client -> writes.put(names.get(client), millis(geography, plan, client)));
    summary.put("write_ms", writes);
    summary.put("mean_ms", plan.placement().meanMicros() / 1e3);
    return summary;
  }

  private void print(Geography geography, Plan plan) {
    PrintWriter out = spec.commandLine().getOut();
    List<String> names = geography.matrix().sites();
    View view = plan.view();
    out.printf("Replicas, in leader order:%n");
    for (View.Member member : view.members()) {
      out.printf(
          "  %-3d weight %-3d %s%n",
          member.replica(),
          member.weight(),
          names.get(plan.placement().sites().get(member.replica())));
    }
    out.printf(
        Locale.ROOT, "%nA write takes %.0f ms on average:%n", plan.placement().meanMicros() / 1e3);
    for (int client : geography.clientSites()) {
      out.printf(
          Locale.ROOT, "  %5.0f ms from %s%n", millis(geography, plan, client), names.get(client));
    }
    String heavy =
        Weights.heavy(view).stream().map(String::valueOf).collect(Collectors.joining(","));
    out.printf(
        "%nWith the hosts in that order:%n  lockstep init DIR --host-list HOSTS --faults %d --window %d%s%s%n",
        view.faults(),
        WINDOW,
        view.byzantine() ? "" : " --crash-only",
        heavy.isEmpty() ? "" : " --heavy " + heavy);
    Policy.Replies replies = view.limits().policy().replies();
    if (replies != Policy.Replies.QUORUM) {
      out.println(
          "  lockstep view set-policy DIR --replies " + replies.name().toLowerCase(Locale.ROOT));
    }
    out.flush();
  }
}
