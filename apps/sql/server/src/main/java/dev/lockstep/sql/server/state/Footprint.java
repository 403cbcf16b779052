package dev.lockstep.sql.server.state;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The objects that one definition has made, changed or removed, by their names. */
@NullMarked
public record Footprint(SortedMap<String, Footprint.Change> changes) {

  /** Of a definition whose objects are not known, and which therefore is never forgotten. */
  public static final Footprint LASTING =
      new Footprint(new TreeMap<>(Map.of("", new Change(true, true))));

  private static final int NAME_BYTES_MAX = 1 << 16;

  /** Whether an object was there before the definition, and whether it is after it. */
  record Change(boolean before, boolean after) {}

  /** Compares two lists of {@link dev.lockstep.sql.server.engine.EngineControl#objects}. */
  static Footprint between(Map<String, String> before, Map<String, String> after) {
    Set<String> names = new HashSet<>(before.keySet());
    names.addAll(after.keySet());
    SortedMap<String, Change> changes = new TreeMap<>();
    for (String name : names) {
      if (!Objects.equals(before.get(name), after.get(name))) {
        changes.put(name, new Change(before.containsKey(name), after.containsKey(name)));
      }
    }
    return new Footprint(changes);
  }

  /**
   * How many of the last definitions together have left the schema as it was before them: all that
   * they have touched is their own, and is gone.
   */
  static int undone(List<Footprint> all) {
    Map<String, Boolean> lasts = new HashMap<>();
    Set<String> older = new HashSet<>();
    for (int count = 1; count <= all.size(); count++) {
      for (Map.Entry<String, Change> each : all.get(all.size() - count).changes.entrySet()) {
        if (lasts.computeIfAbsent(each.getKey(), name -> each.getValue().after)) {
          return 0;
        } else if (each.getValue().before) {
          older.add(each.getKey());
        } else {
          older.remove(each.getKey());
        }
      }
      if (older.isEmpty()) {
        return count;
      }
    }
    return 0;
  }

  long characters() {
    return changes.keySet().stream().mapToLong(String::length).sum();
  }

  void write(ByteWriter out) {
    out.i32(changes.size());
    changes.forEach((name, change) -> out.text(name).flag(change.before).flag(change.after));
  }

  static Footprint read(ByteReader in) throws RefusedException {
    SortedMap<String, Change> changes = new TreeMap<>();
    for (int i = in.count(Integer.BYTES + 2); i > 0; i--) {
      changes.put(in.string(NAME_BYTES_MAX), new Change(in.flag(), in.flag()));
    }
    return new Footprint(changes);
  }
}
