package dev.lockstep.cli.managers;

import dev.lockstep.config.Units;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** The arguments of {@code quota}. */
@NullMarked
public final class QuotaOptions {
  @Parameters(
      paramLabel = "SIZE",
      arity = "0..1",
      description =
          "The new quota, such as 500MiB or 2GB, or 'none'. A quarter of the smallest replica's"
              + " heap is safe. It needs the managers' approval.")
  private @Nullable String size;

  public boolean isChange() {
    return size != null;
  }

  /**
   * The quota that was asked for, or empty for none.
   *
   * @throws IllegalArgumentException if it is not a size
   */
  public OptionalLong bytes() {
    return parse(String.valueOf(size));
  }

  static OptionalLong parse(String size) {
    String text = size.strip().toLowerCase(Locale.ROOT);
    if (text.equals("none")) {
      return OptionalLong.empty();
    }
    long bytes = Units.SIZE.parse(text).orElse(0L);
    if (bytes > 0) {
      return OptionalLong.of(bytes);
    }
    throw new IllegalArgumentException(
        "SIZE is '" + size + "' but must be a size with its unit, such as 500MiB, or 'none'");
  }

  /** A size for people. */
  public static String format(long bytes) {
    return bytes < 1 << 20
        ? bytes + " bytes"
        : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
  }
}
