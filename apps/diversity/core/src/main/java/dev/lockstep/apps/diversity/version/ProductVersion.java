package dev.lockstep.apps.diversity.version;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A version of a product in NVD, which has no common order. Numbers with dots, pre-releases like
 * {@code rc1}, updates like {@code p5} and OpenSSL's letters are understood. Other suffixes cannot
 * be compared.
 *
 * @param numbers empty if the version does not begin with a number
 * @param suffix the rest, in lower case
 */
@NullMarked
public record ProductVersion(List<BigInteger> numbers, String suffix) {
  private static final Pattern VERSION = Pattern.compile("v?(\\d{1,40}(?:\\.\\d{1,40}){0,20})(.*)");
  private static final Pattern NUMBERED = Pattern.compile("[-_.]?([a-z]+)[-_.]?(\\d*)");

  /** OpenSSL before 3.0 counts a, b, ..., z, za, zb. */
  private static final Pattern LETTERS = Pattern.compile("z*[a-z]");

  private static final List<String> PRE_RELEASES = List.of("dev", "alpha", "beta", "pre", "rc");
  private static final List<String> UPDATES = List.of("p", "u", "update", "sp");

  public static ProductVersion parse(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    Matcher parts = VERSION.matcher(lower);
    return parts.matches()
        ? new ProductVersion(
            Stream.of(parts.group(1).split("\\.")).map(BigInteger::new).toList(), parts.group(2))
        : new ProductVersion(List.of(), lower);
  }

  /** Missing numbers count as 0. The result is empty if the order is unknown. */
  public OptionalInt compare(ProductVersion other) {
    if (numbers.isEmpty() || other.numbers.isEmpty()) {
      return equals(other) ? OptionalInt.of(0) : OptionalInt.empty();
    }
    int order = compareNumbers(other, Math.max(numbers.size(), other.numbers.size()));
    return order != 0 || suffix.equals(other.suffix) ? OptionalInt.of(order) : compareSuffix(other);
  }

  /** Whether the other version is this one with more numbers or a suffix, as 14.1 is of 14. */
  public boolean isPrefixOf(ProductVersion other) {
    return suffix.isEmpty()
        && !other.numbers.isEmpty()
        && compareNumbers(other, numbers.size()) == 0;
  }

  /** Whether both are patch releases of one version, as 17.0.5 and 17.0.8, or 1.1.1a and 1.1.1k. */
  public boolean isOnBranchOf(ProductVersion other) {
    return compareNumbers(other, hasLetter() || other.hasLetter() ? 3 : 2) == 0;
  }

  /** Whether this is a release of its own with a letter, like OpenSSL 1.1.1k. */
  public boolean hasLetter() {
    return LETTERS.matcher(suffix).matches();
  }

  private int compareNumbers(ProductVersion other, int count) {
    return IntStream.range(0, count)
        .map(i -> number(i).compareTo(other.number(i)))
        .filter(order -> order != 0)
        .findFirst()
        .orElse(0);
  }

  private BigInteger number(int index) {
    return index < numbers.size() ? numbers.get(index) : BigInteger.ZERO;
  }

  private OptionalInt compareSuffix(ProductVersion other) {
    Matcher own = NUMBERED.matcher(suffix);
    Matcher theirs = NUMBERED.matcher(other.suffix);
    if (hasLetter() && other.hasLetter()) {
      return OptionalInt.of(suffix.compareTo(other.suffix));
    } else if (own.matches() && theirs.matches() && own.group(1).equals(theirs.group(1))) {
      return OptionalInt.of(
          new BigInteger("0" + own.group(2)).compareTo(new BigInteger("0" + theirs.group(2))));
    }
    OptionalInt a = stage();
    OptionalInt b = other.stage();
    return a.isEmpty() || b.isEmpty() || a.equals(b)
        ? OptionalInt.empty()
        : OptionalInt.of(Integer.compare(a.getAsInt(), b.getAsInt()));
  }

  /** Negative before the release, and 1 after it. */
  private OptionalInt stage() {
    Matcher parts = NUMBERED.matcher(suffix);
    String word = parts.matches() ? parts.group(1) : "";
    if (suffix.isEmpty()) {
      return OptionalInt.of(0);
    } else if (PRE_RELEASES.contains(word)) {
      return OptionalInt.of(PRE_RELEASES.indexOf(word) - PRE_RELEASES.size());
    }
    return hasLetter() || UPDATES.contains(word) ? OptionalInt.of(1) : OptionalInt.empty();
  }
}
