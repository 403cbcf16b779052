package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.lockstep.api.SortedStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Records in the store which methods and types each version had. Code that changed one without
 * {@link Since} is then refused, also when the commands that would show the change have left the
 * log.
 */
@NullMarked
final class Shapes {
  /** The name under which the methods are recorded. */
  static final String METHODS = "";

  /** Adds the lines of one version. */
  interface Shape {
    void describe(int version, List<String> lines);
  }

  private final Map<String, Shape> declared = new HashMap<>();

  /** A cache: the last version of each name that the store is known to have. */
  private final Map<String, Integer> recorded = new HashMap<>();

  void declare(String name, Shape shape) {
    if (declared.put(name, shape) != null) {
      throw new IllegalArgumentException("the name '" + name + "' is used twice");
    }
  }

  void record(String name, int version, SortedStore store) {
    if (recorded.getOrDefault(name, 0) != version) {
      byte[] prefix = StoreLayout.SHAPE.prefix(name);
      byte[] key =
          ByteBuffer.allocate(prefix.length + Integer.BYTES).put(prefix).putInt(version).array();
      if (store.length(key) < 0) {
        store.put(key, String.join("\n", lines(name, version)).getBytes(UTF_8));
      }
      recorded.put(name, version);
    }
  }

  void dropCache() {
    recorded.clear();
  }

  private List<String> lines(String name, int version) {
    List<String> lines = new ArrayList<>();
    requireNonNull(declared.get(name)).describe(version, lines);
    return lines;
  }

  /**
   * Throws {@link IllegalStateException} with one sentence if the store was written with other
   * types.
   */
  void check(SortedStore store, int newestVersion) {
    store.scan(
        null,
        StoreLayout.ENTRY.prefix(""),
        (key, value) -> {
          String name = StoreLayout.nameIn(key);
          int version = ByteBuffer.wrap(key).getInt(key.length - Integer.BYTES);
          if (version <= newestVersion && declared.containsKey(name)) {
            compare(version, new String(value, UTF_8).lines().toList(), lines(name, version));
          } else if (version <= newestVersion && StoreLayout.ENTRY.first(store, name) != null) {
            throw new IllegalStateException(
                "the state has entries in '" + name + "', which this code does not declare");
          }
          return true;
        });
  }

  private static void compare(int version, List<String> stored, List<String> own) {
    for (String line : own) {
      if (!stored.contains(line)) {
        throw new IllegalStateException(
            "version "
                + version
                + " of the service did not have '"
                + line
                + "'; mark what is new with @Since and a later version");
      }
    }
    for (String line : stored) {
      if (!own.contains(line)) {
        throw new IllegalStateException(
            "version " + version + " of the service had '" + line + "', which this code lacks");
      }
    }
  }
}
