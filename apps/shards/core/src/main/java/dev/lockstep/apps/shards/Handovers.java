package dev.lockstep.apps.shards;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Replicated state: the recent changes of a group's ranges, through which a {@link KeyedAttempt}
 * finds the earlier ones. A claim that names this group is a tenure that has ended. Any other names
 * the source of keys that have arrived. A claim may cover more keys than have moved.
 */
@NullMarked
final class Handovers {
  /** The 10 minutes in which a key may be repeated, and time for the lookup. */
  private static final long KEPT_MICROS = TimeUnit.MINUTES.toMicros(15);

  private final Map<Claim, Long> times = new LinkedHashMap<>();

  void add(Claim claim, long nowMicros) {
    times.values().removeIf(time -> nowMicros - time > KEPT_MICROS);
    times.replaceAll((each, time) -> Math.min(time, nowMicros)); // the time may be set back
    times.put(claim, nowMicros);
  }

  List<Claim> recent(KeyRange keys, long nowMicros) {
    return times.entrySet().stream()
        .filter(each -> nowMicros - each.getValue() <= KEPT_MICROS)
        .map(Map.Entry::getKey)
        .filter(claim -> claim.range().intersection(keys) != null)
        .toList();
  }

  boolean isEmpty() {
    return times.isEmpty();
  }

  /** Writes nothing while there are none, because the snapshot then has version 1. */
  void writeTo(ByteWriter out) {
    if (!isEmpty()) {
      Wire.list(
          out, times.entrySet(), (each, to) -> each.getKey().writeTo(to.i64(each.getValue())));
    }
  }

  void restore(ByteReader in, boolean areStored) throws RefusedException {
    times.clear();
    for (int left = areStored ? in.count(Long.BYTES) : 0; left > 0; left--) {
      long time = in.i64();
      times.put(Claim.read(in), time);
    }
  }
}
