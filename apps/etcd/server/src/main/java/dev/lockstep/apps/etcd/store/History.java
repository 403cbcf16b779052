package dev.lockstep.apps.etcd.store;

import dev.lockstep.apps.etcd.proto.Retention;
import dev.lockstep.services.command.SnapshotInput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when history is compacted, and when compacted versions are freed. They are kept a little
 * longer for watchers whose gateway lags, and for replies that are read in pages.
 */
@NullMarked
final class History {
  private static final long GRACE_MICROS = 10_000_000;
  private static final long HOLD_MICROS = 300_000_000;
  private static final int MAX_HOLDS = 1024;
  private static final int MAX_SAMPLES = 64;

  /** Compaction advances in steps of this part of the retention. */
  private static final int STEPS = 10;

  /** The revision that was current at a time of the group. */
  private record Sample(long micros, long revision) {}

  /** Keeps a revision readable until a time on the lease clock. */
  private record Hold(UUID client, long revision, long until) {}

  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private final ArrayDeque<Hold> holds = new ArrayDeque<>();

  /** Watchers no longer delay the freeing of versions up to this revision. */
  private long unwatched = -1;

  /** The compaction whose grace period runs, if it is above {@link #unwatched}, and its end. */
  private long inGrace = -1;

  private long graceEnd;

  static boolean isOn(Retention retention) {
    return retention.getRevisions() > 0 || retention.getMicros() > 0;
  }

  /** Compacts what is older than the retention. */
  void retain(Keyspace keys, Retention retention, long nowMicros) {
    long due = dueByCount(keys, retention);
    if (retention.getMicros() == 0) {
      samples.clear();
    } else {
      while (!samples.isEmpty() && samples.getLast().micros > nowMicros) {
        samples.removeLast(); // the group's time was set back
      }
      while (!samples.isEmpty() && nowMicros - samples.getFirst().micros >= retention.getMicros()) {
        due = samples.removeFirst().revision;
      }
      Sample last = samples.peekLast();
      boolean isNew =
          last == null
              ? keys.revision() > Math.max(1, Math.max(due, keys.compacted()))
              : keys.revision() > last.revision
                  && nowMicros - last.micros >= retention.getMicros() / STEPS;
      if (isNew && samples.size() < MAX_SAMPLES) {
        samples.add(new Sample(nowMicros, keys.revision()));
      }
    }
    if (due > Math.max(0, keys.compacted())) {
      keys.compact(due);
    }
  }

  private static long dueByCount(Keyspace keys, Retention retention) {
    long due = keys.revision() - retention.getRevisions();
    boolean isStep = due - Math.max(0, keys.compacted()) > retention.getRevisions() / STEPS;
    return retention.getRevisions() > 0 && isStep ? due : 0;
  }

  /** Raises the floor as far as watchers and holds allow. The clock is that of the leases. */
  void release(Keyspace keys, long clock, boolean isWatched) {
    while (!holds.isEmpty() && holds.getFirst().until <= clock) {
      holds.removeFirst();
    }
    if (!isWatched) {
      unwatched = keys.compacted();
    } else if (clock >= graceEnd) {
      unwatched = Math.max(unwatched, inGrace);
    }
    if (inGrace <= unwatched && keys.compacted() > unwatched) {
      inGrace = keys.compacted();
      graceEnd = clock + GRACE_MICROS;
    }
    if (unwatched > keys.floor()) {
      keys.raiseFloor(Math.min(unwatched, oldestHeld()));
    }
  }

  private long oldestHeld() {
    return holds.stream().mapToLong(Hold::revision).min().orElse(Long.MAX_VALUE);
  }

  /**
   * Gives up some history for a write that lacks space: first the grace period, and then, with a
   * retention, its oldest part. Returns whether the floor has risen.
   */
  boolean giveWay(Keyspace keys, Retention retention) {
    long floor = keys.floor();
    long from = Math.max(0, floor);
    if (floor == keys.compacted() && isOn(retention) && from < keys.revision()) {
      long upTo = Math.min(oldestHeld(), from + 1 + (keys.revision() - from - 1) / STEPS);
      if (upTo > floor) {
        keys.compact(upTo);
      }
    }
    unwatched = keys.compacted();
    keys.raiseFloor(Math.min(unwatched, oldestHeld()));
    return keys.floor() > floor;
  }

  void hold(UUID client, long revision, long clock) {
    EtcdError.TOO_MANY_REQUESTS.unless(holds.size() < MAX_HOLDS);
    holds.add(new Hold(client, revision, clock + HOLD_MICROS));
  }

  void endHold(UUID client, long revision) {
    holds.stream()
        .filter(hold -> hold.client.equals(client) && hold.revision == revision)
        .findFirst()
        .ifPresent(holds::remove);
  }

  /** Whether later batches will compact or free something, even without writes. */
  boolean expires(Keyspace keys, Retention retention) {
    return keys.floor() < keys.compacted()
        || dueByCount(keys, retention) > 0
        || (retention.getMicros() > 0 && keys.revision() > Math.max(1, keys.compacted()));
  }

  StorePart snapshot(Keyspace keys) {
    long[] numbers = {keys.compacted(), unwatched, inGrace, graceEnd};
    List<Sample> sampled = List.copyOf(samples);
    List<Hold> held = List.copyOf(holds);
    return out -> {
      for (long number : numbers) {
        out.i64(number);
      }
      out.i64(sampled.size());
      for (Sample sample : sampled) {
        out.i64(sample.micros);
        out.i64(sample.revision);
      }
      out.i64(held.size());
      for (Hold hold : held) {
        out.i64(hold.client.getMostSignificantBits());
        out.i64(hold.client.getLeastSignificantBits());
        out.i64(hold.revision);
        out.i64(hold.until);
      }
    };
  }

  static History read(SnapshotInput in, Keyspace keys) throws IOException {
    long compacted = within(in, keys.floor(), keys.revision());
    if (compacted > keys.compacted()) {
      keys.compact(compacted);
    }
    History history = new History();
    history.unwatched = within(in, -1, compacted);
    history.inGrace = within(in, -1, compacted);
    history.graceEnd = in.count();
    for (long left = within(in, 0, MAX_SAMPLES); left > 0; left--) {
      history.samples.add(new Sample(in.i64(), within(in, 0, keys.revision())));
    }
    for (long left = within(in, 0, MAX_HOLDS); left > 0; left--) {
      history.holds.add(new Hold(new UUID(in.i64(), in.i64()), in.count(), in.count()));
    }
    return history;
  }

  private static long within(SnapshotInput in, long least, long most) throws IOException {
    long number = in.i64();
    if (number < least || number > most) {
      throw in.refuse("its history has the number " + number);
    }
    return number;
  }
}
