package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Value;
import java.math.BigInteger;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Compares a version in the pool with the versions of a CPE match, by their numbers alone. */
@NullMarked
final class Versions {
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  private Versions() {}

  /** Whether the match concerns any version that begins with the numbers of {@code installed}. */
  static boolean overlap(String installed, String named, Value match) {
    List<BigInteger> own = numbers(installed);
    if (!named.equals("*") && !named.equals("-")) {
      return compare(numbers(named), own, own.size()) == 0;
    }
    for (String key : List.of("versionStartIncluding", "versionStartExcluding")) {
      if (compare(bound(match, key), own, own.size()) > 0) {
        return false;
      }
    }
    List<BigInteger> last = bound(match, "versionEndIncluding");
    List<BigInteger> limit = bound(match, "versionEndExcluding");
    return (last.isEmpty() || compare(own, last, own.size()) <= 0)
        && (limit.isEmpty() || compare(own, limit, Math.max(own.size(), limit.size())) < 0);
  }

  private static List<BigInteger> bound(Value match, String key) {
    return match.get(key).optional(Value::text).map(Versions::numbers).orElse(List.of());
  }

  private static List<BigInteger> numbers(String version) {
    return NUMBER.matcher(version).results().map(found -> new BigInteger(found.group())).toList();
  }

  /** Compares the first numbers. A missing number counts as 0. */
  private static int compare(List<BigInteger> a, List<BigInteger> b, int length) {
    for (int i = 0; i < length; i++) {
      int order = at(a, i).compareTo(at(b, i));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private static BigInteger at(List<BigInteger> numbers, int index) {
    return index < numbers.size() ? numbers.get(index) : BigInteger.ZERO;
  }
}
