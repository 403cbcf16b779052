package dev.lockstep.apps.diversity.version;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The orders of dpkg, rpm and apk, as deb-version(7), rpm-version(7) and apk-package(5) define
 * them. Each splits a version into tokens, and the first pair of tokens that differs decides.
 */
@NullMarked
final class PackageVersions {
  private static final Comparator<String> NUMERIC =
      Comparator.comparing(digits -> new BigInteger("0" + digits));

  private static final Pattern CHARACTER = Pattern.compile(".");

  /** Text and the number after it. Either may be empty. */
  private static final Pattern DPKG_TOKEN = Pattern.compile("\\D+\\d*|\\d+");

  private static final Pattern RPM_TOKEN = Pattern.compile("\\d+|[A-Za-z]+|[~^]");
  private static final Pattern APK_TOKEN =
      Pattern.compile("\\.?\\d+|_[a-z]+|~[0-9a-f]+|-r\\d+|[a-z]");

  /** In ascending order. The empty string is the end of a version, and 0 stands for any number. */
  private static final List<String> RPM_KINDS = List.of("~", "", "^", "a", "0");

  private static final List<String> APK_KINDS =
      List.of(
          "_alpha", "_beta", "_pre", "_rc", "", "-", "~", "0", "_cvs", "_svn", "_git", "_hg", "_p",
          "a", ".");

  /** The parts of {@code epoch:upstream-revision}. An absent one is empty. */
  private record Parts(String epoch, String upstream, String revision) {
    static Parts of(String version) {
      int colon = version.indexOf(':');
      int hyphen = version.lastIndexOf('-');
      return new Parts(
          version.substring(0, Math.max(0, colon)),
          version.substring(colon + 1, hyphen < 0 ? version.length() : hyphen),
          hyphen < 0 ? "" : version.substring(hyphen + 1));
    }
  }

  private PackageVersions() {}

  static int compareDpkg(String a, String b) {
    Comparator<String> tokens =
        Comparator.comparing(
                (String token) -> token.replaceAll("\\d", ""),
                byTokens(CHARACTER, Comparator.comparingInt(PackageVersions::dpkgRank)))
            .thenComparing(token -> token.replaceAll("\\D", ""), NUMERIC);
    Comparator<String> part = byTokens(DPKG_TOKEN, tokens);
    return Comparator.comparing(Parts::epoch, NUMERIC)
        .thenComparing(Parts::upstream, part)
        .thenComparing(Parts::revision, part)
        .compare(Parts.of(a), Parts.of(b));
  }

  /** A tilde sorts before the end of the text, and letters before all other characters. */
  private static int dpkgRank(String character) {
    if (character.isEmpty() || character.equals("~")) {
      return -character.length();
    }
    char code = character.charAt(0);
    return Character.isLetter(code) ? code : code + Character.MAX_VALUE;
  }

  static int compareRpm(String a, String b) {
    Comparator<String> part =
        byTokens(
            RPM_TOKEN,
            Comparator.comparingInt((String token) -> RPM_KINDS.indexOf(kind(token)))
                .thenComparing(
                    (x, y) -> kind(x).equals("0") ? NUMERIC.compare(x, y) : x.compareTo(y)));
    return Comparator.comparing(Parts::epoch, NUMERIC)
        .thenComparing(Parts::upstream, part)
        .thenComparing(parts -> !parts.revision().isEmpty())
        .thenComparing(Parts::revision, part)
        .compare(Parts.of(a), Parts.of(b));
  }

  static int compareApk(String a, String b) {
    return byTokens(
            APK_TOKEN,
            Comparator.comparingInt((String token) -> APK_KINDS.indexOf(kind(token)))
                .thenComparing(PackageVersions::compareApkTokens))
        .compare(a, b);
  }

  /** After a dot, a number with a leading zero compares as a decimal fraction would. */
  private static int compareApkTokens(String a, String b) {
    boolean isNumber = List.of("0", ".", "-").contains(kind(a));
    return isNumber && !a.startsWith(".0") && !b.startsWith(".0")
        ? NUMERIC.compare(a.replaceAll("\\D", ""), b.replaceAll("\\D", ""))
        : a.compareTo(b);
  }

  private static String kind(String token) {
    if (token.isEmpty() || token.startsWith("_")) {
      return token;
    } else if (Character.isLetterOrDigit(token.charAt(0))) {
      return Character.isDigit(token.charAt(0)) ? "0" : "a";
    }
    return token.substring(0, 1);
  }

  /** The shorter list of tokens continues with empty ones. */
  private static Comparator<String> byTokens(Pattern token, Comparator<String> order) {
    return (a, b) -> {
      List<String> left = token.matcher(a).results().map(MatchResult::group).toList();
      List<String> right = token.matcher(b).results().map(MatchResult::group).toList();
      int result = 0;
      for (int i = 0; result == 0 && i < Math.max(left.size(), right.size()); i++) {
        result =
            order.compare(i < left.size() ? left.get(i) : "", i < right.size() ? right.get(i) : "");
      }
      return result;
    };
  }
}
