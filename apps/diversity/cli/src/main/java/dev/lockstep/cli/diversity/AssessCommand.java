package dev.lockstep.cli.diversity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.Member;
import dev.lockstep.apps.diversity.pool.Part;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.risk.Assessment;
import dev.lockstep.apps.diversity.risk.Finding;
import dev.lockstep.report.HeatMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep diversity assess} command. */
@Command(
    name = "assess",
    description = "Show the flaws that images share, and the risk of the group.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class AssessCommand implements Callable<Integer> {
  private static final int PAIRS_SHOWN = 20;
  private static final int FLAWS_SHOWN = 10;

  private record Pair(Image a, Image b) {}

  private record Shared(Finding flaw, List<Image> images) {
    double score() {
      return flaw.score(images);
    }

    List<String> ids() {
      return images.stream().map(Image::id).toList();
    }
  }

  @Mixin private Inputs inputs;
  @Mixin private ReportOptions options;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Also write the risks of all pairs as a heat map. Replaces that .svg file.")
  private @Nullable Path svg;

  /** Made by picocli. */
  AssessCommand() {}

  @Override
  public Integer call() throws IOException {
    inputs.require(
        svg == null || svg.toString().toLowerCase(Locale.ROOT).endsWith(".svg"),
        "--svg is '" + svg + "' but must end in .svg");
    Pool pool = inputs.pool();
    List<Member> members = inputs.journal(pool).members(pool);
    Assessment risks = inputs.assess(pool, options.day);
    if (svg != null) {
      Files.writeString(svg, heatMap(risks));
    }
    if (options.json) {
      printJson(risks, members);
    } else {
      printImages(risks, members);
      printShared(risks, members);
    }
    return 0;
  }

  private static String heatMap(Assessment risks) {
    List<Image> images = risks.pool().images();
    return HeatMap.ofPairs(
        "Risk of shared flaws on " + risks.day(),
        images.stream().map(Image::id).toList(),
        (row, column) -> risks.risk(images.get(row), images.get(column)));
  }

  /** All pairs of different images, highest risk first. */
  private static List<Pair> pairs(Assessment risks) {
    List<Pair> pairs = new ArrayList<>();
    List<Image> images = risks.pool().images();
    for (Image a : images) {
      images.subList(a.index() + 1, images.size()).forEach(b -> pairs.add(new Pair(a, b)));
    }
    pairs.sort(Comparator.comparingDouble(pair -> -risks.risk(pair.a(), pair.b())));
    return pairs;
  }

  /** The worst flaws in two or more replicas, or images if the pool lists no replicas. */
  private static List<Shared> worst(Assessment risks, List<Member> members) {
    List<Image> images = members.isEmpty() ? risks.pool().images() : imagesOf(members);
    return risks.findings().stream()
        .map(flaw -> new Shared(flaw, images.stream().filter(flaw::isIn).toList()))
        .filter(shared -> shared.images().size() > 1)
        .sorted(Comparator.comparingDouble(Shared::score).reversed())
        .limit(FLAWS_SHOWN)
        .toList();
  }

  private static List<Image> imagesOf(List<Member> members) {
    return members.stream().map(Member::image).toList();
  }

  private static long exploited(Assessment risks, Pair pair) {
    return risks.findings().stream()
        .filter(flaw -> flaw.isExploited() && flaw.isIn(pair.a()) && flaw.isIn(pair.b()))
        .count();
  }

  private static long commonFlaws(Assessment risks) {
    return risks.findings().stream().filter(Finding::isCommon).count();
  }

  private static String column(Assessment risks) {
    int longest =
        risks.pool().images().stream().mapToInt(each -> each.id().length()).max().orElse(0);
    return "%-" + Math.max("image".length(), longest) + "s  ";
  }

  private void printImages(Assessment risks, List<Member> members) {
    String row = column(risks) + "%-10s %7s %7s  %s";
    inputs.say(row, "image", "built", "flaws", "CVEs", "replicas");
    for (Image image : risks.pool().images()) {
      String replicas =
          members.stream()
              .filter(member -> member.image().equals(image))
              .map(member -> Integer.toString(member.id()))
              .collect(Collectors.joining(", "));
      inputs.say(row, image.id(), image.built(), risks.flaws(image), risks.cves(image), replicas);
    }
    Set<Part> common = risks.pool().commonParts();
    if (!common.isEmpty()) {
      inputs.say(
          "%nIn all images, and left out of the risks: %s. Flaws in these: %d.",
          common.stream().map(Part::toString).collect(Collectors.joining(", ")),
          commonFlaws(risks));
    }
  }

  private void printShared(Assessment risks, List<Member> members) {
    List<Pair> sharing =
        pairs(risks).stream().filter(pair -> risks.shared(pair.a(), pair.b()) > 0).toList();
    String names = column(risks).repeat(2);
    if (sharing.isEmpty()) {
      inputs.say("%nNo two images share a flaw.");
    } else {
      inputs.say("%n" + names + "%7s %9s %10s", "pair", "", "shared", "exploited", "risk");
    }
    for (Pair pair : sharing.stream().limit(PAIRS_SHOWN).toList()) {
      inputs.say(
          names + "%7d %9d %10.2f",
          pair.a().id(),
          pair.b().id(),
          risks.shared(pair.a(), pair.b()),
          exploited(risks, pair),
          risks.risk(pair.a(), pair.b()));
    }
    if (sharing.size() > PAIRS_SHOWN) {
      inputs.say("and %d more; --json and --svg show all pairs", sharing.size() - PAIRS_SHOWN);
    }
    List<Shared> worst = worst(risks, members);
    if (!worst.isEmpty()) {
      inputs.say("%nThe worst flaws that %s share:", members.isEmpty() ? "images" : "replicas");
    }
    for (Shared each : worst) {
      inputs.say(
          "  %-16s %5.2f  %s%s",
          each.flaw().id(),
          each.score(),
          String.join(", ", each.ids()),
          each.flaw().isExploited() ? "  (exploited)" : "");
    }
    if (!members.isEmpty()) {
      inputs.say(
          "%nThe group's risk on %s is %.2f. The threshold is %.2f.",
          risks.day(), risks.risk(imagesOf(members)), risks.pool().threshold());
    }
  }

  private void printJson(Assessment risks, List<Member> members) {
    ObjectNode result = ReportOptions.result(risks);
    result.put("risk", members.isEmpty() ? null : Inputs.rounded(risks.risk(imagesOf(members))));
    ArrayNode replicas = result.putArray("replicas");
    for (Member member : members) {
      replicas
          .addObject()
          .put("id", member.id())
          .put("image", member.image().id())
          .put("built", member.built().toString());
    }
    ArrayNode images = result.putArray("images");
    for (Image image : risks.pool().images()) {
      images
          .addObject()
          .put("id", image.id())
          .put("flaws", risks.flaws(image))
          .put("cves", risks.cves(image))
          .put("supported", image.isSupportedOn(risks.day()));
    }
    ArrayNode pairs = result.putArray("pairs");
    for (Pair pair : pairs(risks)) {
      ObjectNode entry = pairs.addObject();
      entry.putArray("images").add(pair.a().id()).add(pair.b().id());
      entry
          .put("shared", risks.shared(pair.a(), pair.b()))
          .put("exploited", exploited(risks, pair))
          .put("risk", Inputs.rounded(risks.risk(pair.a(), pair.b())));
    }
    ArrayNode worst = result.putArray("worst");
    for (Shared each : worst(risks, members)) {
      ObjectNode entry = worst.addObject().put("id", each.flaw().id());
      entry.put("score", Inputs.rounded(each.score())).put("exploited", each.flaw().isExploited());
      each.ids().forEach(entry.putArray("images")::add);
    }
    ObjectNode common = result.putObject("common").put("flaws", commonFlaws(risks));
    risks.pool().commonParts().stream().map(Part::toString).forEach(common.putArray("parts")::add);
    inputs.print(result);
  }
}
