package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.lockstep.api.SortedStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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

  /** What is gone or changed comes first, because no annotation repairs that. */
  private static void compare(int version, List<String> stored, List<String> own) {
    String start = "version " + version + " of the service ";
    for (String line : stored) {
      if (!own.contains(line)) {
        throw new IllegalStateException(start + difference(line, stored, own));
      }
    }
    for (String line : own) {
      if (!stored.contains(line)) {
        throw new IllegalStateException(start + addition("'" + line + "'"));
      }
    }
  }

  private static String addition(String what) {
    return "did not have " + what + "; mark what is new with @Since and a later version";
  }

  private static String difference(String old, List<String> stored, List<String> own) {
    String path = old.substring(0, old.indexOf(": ") + 2);
    String changed =
        own.stream()
            .filter(line -> line.startsWith(path) && !stored.contains(line))
            .findFirst()
            .orElse(null);
    if (changed == null) {
      return "had '" + old + "', which this code lacks; nothing can be removed or renamed";
    } else if (!withoutNames(old).equals(withoutNames(changed))) {
      return "had '" + old + "', but this code has '" + changed + "'; add a new one beside it";
    }
    String lost = firstNameOnlyIn(old, changed);
    return lost.isEmpty()
        ? addition(firstNameOnlyIn(changed, old) + " in '" + old + "'")
        : "had "
            + lost
            + " in '"
            + old
            + "', which this code lacks; keep it, and let the methods refuse it";
  }

  /** Only the constants of enums and the records of sealed interfaces are in quotes. */
  private static String withoutNames(String line) {
    int quote = line.indexOf('"');
    return quote < 0 ? line : line.substring(0, quote);
  }

  private static String firstNameOnlyIn(String line, String other) {
    return Stream.of(line.substring(withoutNames(line).length()).split(", "))
        .filter(name -> !other.contains(name))
        .findFirst()
        .orElse("");
  }
}
