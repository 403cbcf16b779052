package dev.lockstep.cli.diversity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.Journal;
import dev.lockstep.apps.diversity.pool.Member;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.risk.Assessment;
import dev.lockstep.apps.diversity.risk.ImageSets;
import dev.lockstep.apps.diversity.risk.Plan;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep diversity plan} command. */
@Command(
    name = "plan",
    description = {
      "Show the next replacement and its reason, or the best sets of images for a new group.",
      "Exits with 1 if the pool cannot solve a problem."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class PlanCommand implements Callable<Integer> {
  private static final int SHOWN = 10;

  @Mixin private Inputs inputs;
  @Mixin private ReportOptions options;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Show the best sets of N images (default: 3f+1 if the pool lists no replicas).")
  private @Nullable Integer replicas;

  /** Made by picocli. */
  PlanCommand() {}

  @Override
  public Integer call() throws IOException {
    Pool pool = inputs.pool();
    int size = inputs.groupSize(pool, replicas);
    Journal journal = inputs.journal(pool);
    List<Member> members = journal.members(pool);
    Assessment risks = inputs.assess(pool, options.day, members);
    if (replicas != null || members.isEmpty()) {
      return bestSets(risks, size);
    }
    Plan plan = Plan.of(risks, members, journal::isQuarantined);
    List<String> quarantined =
        pool.images().stream().filter(journal::isQuarantined).map(Image::id).toList();
    if (options.json) {
      printJson(risks, plan, quarantined);
    } else {
      printReasons(inputs, pool, plan);
      for (Plan.Choice choice : plan.choices().stream().limit(SHOWN).toList()) {
        inputs.say("  %s -> %s, risk %.2f", choice.old(), choice.image().id(), choice.risk());
      }
      if (plan.choices().size() > 1) {
        inputs.say("rotate draws one of %d replacements at random.", plan.choices().size());
      }
      if (!quarantined.isEmpty()) {
        inputs.say("In quarantine until they are rebuilt: %s.", String.join(", ", quarantined));
      }
    }
    return plan.alarms().isEmpty() ? 0 : 1;
  }

  static void printReasons(Inputs inputs, Pool pool, Plan plan) {
    plan.alarms().forEach(alarm -> inputs.say("ALARM: %s.", alarm));
    String reason = plan.reason();
    if (reason != null) {
      inputs.say("A replacement is due: %s.", reason);
    } else if (plan.alarms().isEmpty()) {
      inputs.say(
          "No replacement is due. The risk is %.2f, and the threshold is %.2f.",
          plan.risk(), pool.threshold());
    }
  }

  private void printJson(Assessment risks, Plan plan, List<String> quarantined) {
    ObjectNode result = ReportOptions.result(risks);
    result.put("risk", Inputs.rounded(plan.risk())).put("reason", plan.reason());
    ArrayNode choices = result.putArray("choices");
    for (Plan.Choice choice : plan.choices()) {
      choices
          .addObject()
          .put("replica", choice.old().id())
          .put("image", choice.image().id())
          .put("risk", Inputs.rounded(choice.risk()));
    }
    quarantined.forEach(result.putArray("quarantined")::add);
    plan.alarms().forEach(result.putArray("alarms")::add);
    inputs.print(result);
  }

  private int bestSets(Assessment risks, int size) throws IOException {
    ImageSets.Ranking ranking;
    try {
      ranking = ImageSets.rank(risks, size, SHOWN);
    } catch (IllegalArgumentException e) {
      throw new IOException(risks.pool().file() + ": " + e.getMessage(), e);
    }
    if (options.json) {
      ObjectNode result = ReportOptions.result(risks);
      result.put("sets", ranking.sets()).put("below_threshold", ranking.below());
      ArrayNode best = result.putArray("best");
      for (ImageSets.Rated set : ranking.best()) {
        ArrayNode ids =
            best.addObject()
                .put("risk", Inputs.rounded(set.risk()))
                .put("open", risks.open().sharedBy(set.images()))
                .putArray("images");
        set.images().forEach(image -> ids.add(image.id()));
      }
      inputs.print(result);
    } else {
      inputs.say(
          "%d of %d sets of %d images are below the threshold %.2f.%n%10s  images (reported flaws)",
          ranking.below(), ranking.sets(), size, risks.pool().threshold(), "risk");
      for (ImageSets.Rated set : ranking.best()) {
        long open = risks.open().sharedBy(set.images());
        inputs.say(
            "%10.2f  %s%s",
            set.risk(),
            set.images().stream()
                .map(image -> image.id() + " (" + risks.flaws(image) + ")")
                .collect(Collectors.joining(", ")),
            open == 0 ? "" : "; check would list " + open);
      }
    }
    return ranking.below() > 0 ? 0 : 1;
  }
}
