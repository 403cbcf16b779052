package dev.lockstep.sql.wire;

import dev.lockstep.capacity.Capacity;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a connection keeps by name, within its user's share of the memory. */
@NullMarked
final class Kept<T> {
  private record Entry<T>(T value, Capacity.Claim claim) {}

  private final Memory memory;
  private final Map<String, Entry<T>> byName = new HashMap<>();

  Kept(Memory memory) {
    this.memory = memory;
  }

  /** The one without a name always fits, so that a client can still close the others. */
  void put(String name, T value, long bytes) throws SQLException {
    Capacity.Claim claim = memory.kept().claim(memory.user());
    if (name.isEmpty()) {
      claim.force(bytes);
    } else if (!claim.resize(name.length() + bytes)) {
      throw Memory.full("prepared statements, portals and cursors");
    }
    remove(name);
    byName.put(name, new Entry<>(value, claim));
  }

  /** Counts one that has grown. */
  void recount(String name, long bytes) {
    Entry<T> entry = byName.get(name);
    if (entry != null) {
      entry.claim.force(name.length() + bytes);
    }
  }

  @Nullable T get(String name) {
    Entry<T> entry = byName.get(name);
    return entry == null ? null : entry.value;
  }

  boolean has(String name) {
    return byName.containsKey(name);
  }

  int size() {
    return byName.size();
  }

  void remove(String name) {
    Entry<T> entry = byName.remove(name);
    if (entry != null) {
      entry.claim.close();
    }
  }

  void removeIf(Predicate<T> test) {
    byName.entrySet().stream()
        .filter(each -> test.test(each.getValue().value))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::remove);
  }

  void clear() {
    removeIf(any -> true);
  }
}
