package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.KeySpan;
import dev.lockstep.apps.etcd.store.KeyRange;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the watchers of a key without looking at the others. Each is filed under the prefix that
 * all keys of its range share.
 */
@NullMarked
final class WatcherIndex {
  private final Set<Watcher> all = new LinkedHashSet<>();

  /** By the length of the prefix, and then by the prefix. */
  private final TreeMap<Integer, Map<ByteString, Set<Watcher>>> filed = new TreeMap<>();

  Set<Watcher> all() {
    return all;
  }

  void add(Watcher watcher) {
    ByteString prefix = sharedPrefix(watcher.span);
    all.add(watcher);
    filed
        .computeIfAbsent(prefix.size(), length -> new HashMap<>())
        .computeIfAbsent(prefix, same -> new LinkedHashSet<>(2))
        .add(watcher);
  }

  boolean remove(Watcher watcher) {
    ByteString prefix = sharedPrefix(watcher.span);
    filed.computeIfPresent(
        prefix.size(),
        (length, prefixes) -> {
          prefixes.computeIfPresent(
              prefix, (same, group) -> group.remove(watcher) && group.isEmpty() ? null : group);
          return prefixes.isEmpty() ? null : prefixes;
        });
    return all.remove(watcher);
  }

  void forEachOf(ByteString key, Consumer<Watcher> action) {
    byte[] bytes = key.toByteArray();
    filed
        .headMap(key.size(), true)
        .forEach((length, prefixes) -> {
          for (Watcher watcher : prefixes.getOrDefault(key.substring(0, length), Set.of())) {
            if (watcher.range.contains(bytes)) {
              action.accept(watcher);
            }
          }
        });
  }

  private static ByteString sharedPrefix(KeySpan span) {
    ByteString from = span.getKey();
    ByteString to = span.getRangeEnd();
    if (to.equals(KeyRange.ZERO)) {
      return ByteString.EMPTY;
    } else if (to.isEmpty() || to.equals(KeyRange.prefixEnd(from))) {
      return from;
    }
    return from.substring(0, Math.max(0, Arrays.mismatch(from.toByteArray(), to.toByteArray())));
  }
}
