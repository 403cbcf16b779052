package dev.lockstep.cli.diversity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.diversity.pool.Member;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.risk.Assessment;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code lockstep diversity check} command. */
@Command(
    name = "check",
    description = "Exit with 1 if a flaw is open on more than f replicas, and list those flaws.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class CheckCommand implements Callable<Integer> {
  private static final int SHOWN = 20;

  @Mixin private Inputs inputs;
  @Mixin private ReportOptions options;

  /** Made by picocli. */
  CheckCommand() {}

  @Override
  public Integer call() throws IOException {
    Pool pool = inputs.pool();
    List<Member> members = inputs.journal(pool).members(pool);
    if (members.size() <= pool.faults()) {
      throw new IOException(
          "%s lists %d replicas, but check needs all members of the group"
              .formatted(pool.file(), members.size()));
    }
    Assessment risks = inputs.assess(pool, options.day);
    List<Assessment.Exposure> exposures = risks.exposures(members);
    if (options.json) {
      printJson(risks, exposures);
    } else if (exposures.isEmpty()) {
      inputs.say(
          "No known flaw is open on more than %d of the %d replicas.",
          pool.faults(), members.size());
    } else {
      print(exposures, pool.faults());
    }
    return exposures.isEmpty() ? 0 : 1;
  }

  private void print(List<Assessment.Exposure> exposures, int faults) {
    inputs.say("Flaws that are open on more than f = %d replicas: %d", faults, exposures.size());
    for (Assessment.Exposure each : exposures.stream().limit(SHOWN).toList()) {
      inputs.say(
          "  %-16s %5.2f  replicas %s%s%s",
          each.flaw().id(),
          each.score(),
          each.replicas().stream()
              .map(member -> member.id() + " (" + member.image().id() + ")")
              .collect(Collectors.joining(", ")),
          each.flaw().isExploited() ? "; exploited" : "",
          each.flaw().isCommon() ? "; in a part that all images have" : "");
    }
    if (exposures.size() > SHOWN) {
      inputs.say("  and %d more; --json lists all", exposures.size() - SHOWN);
    }
  }

  private void printJson(Assessment risks, List<Assessment.Exposure> exposures) {
    ObjectNode result = ReportOptions.result(risks);
    ArrayNode open = result.putArray("open");
    for (Assessment.Exposure each : exposures) {
      ArrayNode replicas =
          open.addObject()
              .put("id", each.flaw().id())
              .put("score", Inputs.rounded(each.score()))
              .put("exploited", each.flaw().isExploited())
              .put("common", each.flaw().isCommon())
              .putArray("replicas");
      each.replicas().forEach(member -> replicas.add(member.id()));
    }
    inputs.print(result);
  }
}
