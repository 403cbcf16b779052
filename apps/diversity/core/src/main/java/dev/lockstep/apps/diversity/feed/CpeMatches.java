package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.feed.Report.Match;
import dev.lockstep.apps.diversity.pool.Value;
import dev.lockstep.apps.diversity.version.ProductVersion;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Compares a version in the pool with the versions of NVD's CPE matches. */
@NullMarked
final class CpeMatches {
  private static final String ANY = "*";
  private static final String NOT_APPLICABLE = "-";

  /** For these products NVD writes 12.0 for release 12 with all its point releases. */
  private static final Pattern NAMED_BY_FIRST_RELEASE =
      Pattern.compile("debian:debian_linux|redhat:enterprise_linux.*");

  private final ProductVersion own;
  private final boolean isNamedByFirstRelease;

  /** Whether the version names a series, like 14 or 16.04.*, and not the installed code. */
  private final boolean isSeries;

  CpeMatches(String product, String stated) {
    isNamedByFirstRelease = NAMED_BY_FIRST_RELEASE.matcher(product).matches();
    own = ProductVersion.parse(stated.replace(".*", ""));
    isSeries = stated.endsWith(".*") || (own.numbers().size() == 1 && own.suffix().isEmpty());
  }

  /** The version and the update are fields of the match's CPE name. */
  Match match(String version, String update, Value match) {
    if (!version.equals(ANY) && !version.equals(NOT_APPLICABLE)) {
      return named(version, update);
    }
    Set<Match> bounds = EnumSet.noneOf(Match.class);
    for (String side : List.of("Start", "End")) {
      for (String kind : List.of("Including", "Excluding")) {
        match
            .get("version" + side + kind)
            .optional(Value::text)
            .map(this::listed)
            .map(bound ->
                side.equals("Start")
                    ? start(bound, kind.equals("Including"))
                    : end(bound, kind.equals("Including")))
            .ifPresent(bounds::add);
      }
    }
    return combined(bounds).orElse(version.equals(ANY) ? same() : overlap());
  }

  /** For a range that includes its first version. */
  Match between(String first, String last, boolean includesLast) {
    return combined(EnumSet.of(start(listed(first), true), end(listed(last), includesLast)))
        .orElseThrow();
  }

  Match exactly(String version) {
    return named(version, ANY);
  }

  /** One bound that excludes the version decides, and one that cannot tell leaves it in doubt. */
  private static Optional<Match> combined(Set<Match> bounds) {
    return List.of(Match.UNRELATED, Match.LATER, Match.UNDECIDED, Match.VAGUE, Match.AFFECTED)
        .stream()
        .filter(bounds::contains)
        .findFirst();
  }

  private ProductVersion listed(String version) {
    return ProductVersion.parse(
        isNamedByFirstRelease ? version.replaceFirst("^(\\d+)\\.0$", "$1") : version);
  }

  private Match named(String version, String update) {
    boolean hasUpdate = !update.equals(ANY) && !update.equals(NOT_APPLICABLE);
    ProductVersion named = listed(hasUpdate ? version + "-" + update : version);
    OptionalInt order = own.compare(named);
    if (order.equals(OptionalInt.of(0))) {
      return same();
    } else if (update.equals(ANY) && isWithin(named)) {
      return own.numbers().equals(named.numbers()) ? same() : overlap();
    } else if (own.isPrefixOf(named) && (isSeries || order.orElse(-1) < 0)) {
      return overlap();
    } else if (order.isEmpty()) {
      return Match.UNDECIDED;
    }
    if (order.getAsInt() > 0) {
      return later();
    }
    // Vendors often name only the latest patch release, which says nothing about earlier ones.
    return !isSeries && own.isOnBranchOf(named) ? Match.UNDECIDED : Match.UNRELATED;
  }

  private Match start(ProductVersion bound, boolean isIncluded) {
    OptionalInt order = own.compare(bound);
    if (order.isEmpty()) {
      return Match.UNDECIDED;
    } else if (order.getAsInt() > 0 || (order.getAsInt() == 0 && isIncluded)) {
      return Match.AFFECTED;
    }
    return own.isPrefixOf(bound) && (isSeries || order.getAsInt() < 0)
        ? overlap()
        : Match.UNRELATED;
  }

  private Match end(ProductVersion bound, boolean isIncluded) {
    OptionalInt order = own.compare(bound);
    if (order.isEmpty()) {
      return Match.UNDECIDED;
    } else if (order.getAsInt() < 0) {
      return own.isPrefixOf(bound) ? overlap() : Match.AFFECTED;
    } else if (isIncluded && order.getAsInt() == 0) {
      return same();
    }
    return isIncluded && isWithin(bound) ? overlap() : later();
  }

  /** A record may write 11 for all of 11.x, but OpenSSL's 1.1.1 does not stand for 1.1.1k. */
  private boolean isWithin(ProductVersion series) {
    return series.isPrefixOf(own) && !own.hasLetter();
  }

  private Match same() {
    return isSeries ? Match.VAGUE : Match.AFFECTED;
  }

  /** One of the two versions is less exact than the other. */
  Match overlap() {
    return isSeries ? Match.VAGUE : Match.UNDECIDED;
  }

  private Match later() {
    return isSeries ? Match.UNRELATED : Match.LATER;
  }
}
