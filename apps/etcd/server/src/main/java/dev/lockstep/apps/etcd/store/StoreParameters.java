package dev.lockstep.apps.etcd.store;

import dev.lockstep.config.Units;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The parameters of a store in {@code cluster.yaml}. */
@NullMarked
public final class StoreParameters {
  /** Marks a group as a store. Its value is the version of the rules that replicas execute. */
  public static final String MARK = "lockstep.etcd";

  /** The quota with which the store starts. */
  public static final String QUOTA = "etcd.quota";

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
      if (!name.equals(MARK) && !name.equals(QUOTA)) {
        throw new IllegalArgumentException(
            "an etcd store has no parameter " + name + ", only " + QUOTA);
      }
    }
    return quota(QUOTA, parameters.getOrDefault(QUOTA, DEFAULT_QUOTA));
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
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    name + " is '" + text + "' but must be a size like " + DEFAULT_QUOTA));
  }
}
