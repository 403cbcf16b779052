package dev.lockstep.cli;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of {@code quota}. */
@NullMarked
final class QuotaOptions {
  private static final Pattern SIZE =
      Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?)\\s*(?:b|([kmgt])(b|ib?)?)");

  @Parameters(
      paramLabel = "SIZE",
      arity = "0..1",
      description =
          "The new quota, such as 500MiB or 2GB, or 'none'. A quarter of the smallest replica's"
              + " heap is safe. It needs the managers' approval.")
  private @Nullable String size;

  @Option(
      names = "--all-upgraded",
      description =
          "Set the first quota without asking every replica whether it supports quotas. A member"
              + " or learner of an older release would diverge.")
  private boolean allUpgraded;

  boolean isChange() {
    return size != null;
  }

  boolean allUpgraded() {
    return allUpgraded;
  }

  /**
   * The quota that was asked for, or empty for none.
   *
   * @throws IllegalArgumentException if it is not a size
   */
  OptionalLong bytes() {
    String text = String.valueOf(size).strip().toLowerCase(Locale.ROOT);
    if (text.equals("none")) {
      return OptionalLong.empty();
    }
    Matcher parts = SIZE.matcher(text);
    if (parts.matches()) {
      int power = parts.group(2) == null ? 0 : "kmgt".indexOf(parts.group(2)) + 1;
      BigDecimal unit = BigDecimal.valueOf("b".equals(parts.group(3)) ? 1000 : 1024).pow(power);
      BigDecimal bytes = new BigDecimal(parts.group(1)).multiply(unit);
      if (bytes.toBigInteger().signum() > 0 && bytes.toBigInteger().bitLength() < Long.SIZE) {
        return OptionalLong.of(bytes.longValue());
      }
    }
    throw new IllegalArgumentException(
        "SIZE is '" + size + "' but must be a size with its unit, such as 500MiB, or 'none'");
  }

  /** A size for people. */
  static String format(long bytes) {
    return bytes < 1 << 20
        ? bytes + " bytes"
        : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
  }
}
