package dev.lockstep.cli.diversity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.diversity.feed.Report;
import dev.lockstep.apps.diversity.pool.Member;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.risk.Assessment;
import dev.lockstep.apps.diversity.risk.Exposure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code lockstep diversity check} command. */
@Command(
    name = "check",
    description =
        "Exit with 1 if a flaw is open or may be open on more than f replicas, and list those flaws.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class CheckCommand implements Callable<Integer> {
  private static final int SHOWN = 20;
  private static final Map<Report.Status, String> DOUBTS =
      Map.of(
          Report.Status.UNDATED_FIX,
          "the fix has no date; state the package's version",
          Report.Status.OLDER_BUILD,
          "the stated version is that of a later build; replace the replica",
          Report.Status.UNDECIDED,
          "the record does not show whether the stated version is affected");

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
    Assessment risks = inputs.assess(pool, options.day, members);
    List<Exposure> all = risks.open().exposures(members);
    List<Exposure> open = all.stream().filter(Exposure::needsAction).toList();
    List<Exposure> ignored = all.stream().filter(each -> !each.needsAction()).toList();
    if (options.json) {
      ObjectNode result = ReportOptions.result(risks);
      addAll(result.putArray("open"), open);
      addAll(result.putArray("ignored"), ignored);
      inputs.print(result.put("skipped", inputs.skipped()));
    } else {
      String where = "on more than f = " + pool.faults() + " replicas";
      print(
          "Flaws that are open " + where,
          open.stream().filter(each -> !each.isUncertain()).toList());
      print(
          "Flaws that may be open " + where, open.stream().filter(Exposure::isUncertain).toList());
      print("Flaws that are ignored", ignored);
      if (open.isEmpty()) {
        inputs.say(
            "No %s flaw is open on more than %d of the %d replicas%s.",
            ignored.isEmpty() ? "known" : "other known",
            pool.faults(),
            members.size(),
            inputs.skipped() == 0
                ? ""
                : ", apart from any in the skipped entries of the feeds: " + inputs.skipped());
      }
    }
    return open.isEmpty() ? 0 : 1;
  }

  private void print(String heading, List<Exposure> exposures) {
    if (!exposures.isEmpty()) {
      inputs.say("%s: %d", heading, exposures.size());
    }
    for (Exposure each : exposures.stream().limit(SHOWN).toList()) {
      String remark = remark(each);
      inputs.say(
          "  %-16s %5.2f  replicas %s%s%s%s",
          each.flaw().id(),
          each.score(),
          each.replicas().stream()
              .map(member -> member.id() + " (" + member.image().id() + ")")
              .collect(Collectors.joining(", ")),
          each.flaw().isExploited() ? "; exploited" : "",
          each.flaw().isCommon() ? "; in a part that all images have" : "",
          remark == null ? "" : "; " + remark);
    }
    if (exposures.size() > SHOWN) {
      inputs.say("  and %d more; --json lists all", exposures.size() - SHOWN);
    }
  }

  private static void addAll(ArrayNode list, List<Exposure> exposures) {
    for (Exposure each : exposures) {
      ArrayNode replicas =
          list.addObject()
              .put("id", each.flaw().id())
              .put("score", Inputs.rounded(each.score()))
              .put("exploited", each.flaw().isExploited())
              .put("common", each.flaw().isCommon())
              .put("uncertain", each.isUncertain())
              .put("remark", remark(each))
              .putArray("replicas");
      each.replicas().forEach(member -> replicas.add(member.id()));
    }
  }

  /** Why the flaw is ignored or uncertain, if it is. */
  private static @Nullable String remark(Exposure exposure) {
    return exposure.needsAction() ? DOUBTS.get(exposure.status()) : exposure.ignored();
  }
}
