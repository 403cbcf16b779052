package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.feed.Report.Match;
import dev.lockstep.apps.diversity.pool.Value;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * An entry of {@code affected[].affectedData} in an NVD record: a product and its versions in the
 * words of the CVE's author. Many records have nothing else, because NVD has not analyzed them.
 */
@NullMarked
final class VendorStatement {
  private final Value entry;
  private final Set<String> words;

  VendorStatement(Value entry) {
    this.entry = entry;
    words =
        Stream.concat(
                Stream.of(entry.get("vendor"), entry.get("product")),
                entry.get("cpes").list().stream())
            .filter(name -> name.isPresent() && !name.is("n/a") && !name.is(""))
            .flatMap(name -> wordsOf(name.text()).stream())
            .collect(Collectors.toSet());
  }

  private static List<String> wordsOf(String name) {
    return List.of(name.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+"));
  }

  boolean namesAnything() {
    return !words.isEmpty();
  }

  /**
   * Whether it has all words of a CPE's product, as "Windows 10 Version 22H2" has those of {@code
   * microsoft:windows_10_22h2}, and the first word of its vendor.
   */
  boolean names(String cpeProduct) {
    String[] parts = cpeProduct.split(":", 2);
    return words.containsAll(wordsOf(parts[1])) && words.contains(wordsOf(parts[0]).get(0));
  }

  /** A version that the statement does not clear is in doubt. */
  Match match(CpeMatches own) {
    Set<Match> affected = EnumSet.noneOf(Match.class);
    boolean isCleared = false;
    for (Value range : entry.get("versions").list()) {
      Match match = within(own, range);
      if (range.get("status").is("unaffected") && !range.get("changes").isPresent()) {
        isCleared |= match == Match.AFFECTED;
      } else {
        affected.add(match);
      }
    }
    for (Match match : List.of(Match.AFFECTED, Match.UNDECIDED, Match.VAGUE)) {
      if (affected.contains(match)) {
        return match;
      }
    }
    Value others = entry.get("defaultStatus");
    if (affected.contains(Match.LATER) && !others.is("affected")) {
      return Match.LATER;
    }
    return isCleared || others.is("unaffected") ? Match.UNRELATED : own.overlap();
  }

  /** FreeBSD writes 14.3-RELEASE for 14.3, and gives only the patch level as the bound. */
  private static Match within(CpeMatches own, Value range) {
    String first = range.get("version").text().replace("-RELEASE", "");
    boolean isIncluded = !range.get("lessThan").isPresent();
    return range
        .get(isIncluded ? "lessThanOrEqual" : "lessThan")
        .optional(Value::text)
        .map(last -> last.matches("p\\d+") ? first + "-" + last : last)
        .map(last -> own.between(first, last, isIncluded))
        .orElseGet(() -> own.exactly(first));
  }
}
