package dev.lockstep.apps.etcd.store;

import dev.lockstep.apps.etcd.proto.Retention;
import dev.lockstep.config.Units;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The parameters of a store in {@code cluster.yaml}. */
@NullMarked
public final class StoreParameters {
  /** Marks a group as a store. Its value is always 1; later rules are part of the state. */
  public static final String MARK = "lockstep.etcd";

  /** The quota with which the store starts. */
  public static final String QUOTA = "etcd.quota";

  /** The history that the store keeps at first, as in etcd's option of this name. */
  public static final String RETENTION = "etcd.auto-compaction-retention";

  /** Whether that is a time or a number of revisions. */
  public static final String MODE = "etcd.auto-compaction-mode";

  private static final String PERIODIC = "periodic";
  private static final Set<String> NAMES = Set.of(MARK, QUOTA, RETENTION, MODE);
  private static final Pattern DURATION_PART = Pattern.compile("[0-9.]+ ?[a-zA-Z]+");
  private static final String DEFAULT_QUOTA = "512MiB";

  private StoreParameters() {}

  /**
   * Checks the parameters, and returns the first quota.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static long check(Map<String, String> parameters) {
    String version = parameters.getOrDefault(MARK, "1");
    if (!version.equals("1")) {
      throw new IllegalArgumentException(
          MARK + " is " + version + ", but this release knows only version 1");
    }
    for (String name : parameters.keySet()) {
      if (!NAMES.contains(name)) {
        throw new IllegalArgumentException(
            "an etcd store has no parameter %s, only %s, %s and %s"
                .formatted(name, QUOTA, RETENTION, MODE));
      }
    }
    retention(parameters);
    return quota(QUOTA, parameters.getOrDefault(QUOTA, DEFAULT_QUOTA));
  }

  static Retention retention(Map<String, String> parameters) {
    return retention(
        parameters.getOrDefault(MODE, PERIODIC), parameters.getOrDefault(RETENTION, "0"));
  }

  /**
   * Parses etcd's two options. A period without a unit is in hours, and 0 turns compaction off.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static Retention retention(String mode, String amount) {
    String text = amount.strip();
    if (mode.equals(PERIODIC)) {
      return Retention.newBuilder()
          .setMicros(micros(text.matches("[0-9]+") ? text + "h" : text))
          .build();
    } else if (!mode.equals("revision")) {
      throw new IllegalArgumentException(
          "the compaction mode is '" + mode + "' but must be periodic or revision");
    } else if (!text.matches("[0-9]{1,18}")) {
      throw new IllegalArgumentException(
          "the retention is '" + amount + "' but must be a number of revisions");
    }
    return Retention.newBuilder().setRevisions(Long.parseLong(text)).build();
  }

  /** Also takes sums such as 1h30m, as etcd does. */
  private static long micros(String text) {
    long sum = 0;
    Matcher part = DURATION_PART.matcher(text);
    do {
      long micros = part.lookingAt() ? Units.DURATION.parse(part.group()).orElse(-1L) : -1;
      if (micros < 0 || sum + micros < 0) {
        throw new IllegalArgumentException(
            "the retention is '" + text + "' but must be a time like 30m, or a number of hours");
      }
      sum += micros;
      part.region(part.end(), text.length());
    } while (part.regionStart() < text.length());
    return sum;
  }

  /**
   * Parses a quota.
   *
   * @throws IllegalArgumentException with one sentence that contains the name
   */
  public static long quota(String name, String text) {
    return Units.SIZE
        .parse(text.strip())
        .filter(bytes -> bytes > 0)
        .orElseThrow(() ->
            new IllegalArgumentException(
                name + " is '" + text + "' but must be a size like " + DEFAULT_QUOTA));
  }
}
