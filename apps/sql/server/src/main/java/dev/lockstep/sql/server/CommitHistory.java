package dev.lockstep.sql.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.server.engine.RowLock;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What the order remembers of commits, to check certificates against them. Part of the replicated
 * state. The service thread writes; any thread reads.
 */
@NullMarked
final class CommitHistory {
  /** In place of a key: some row of the table. Keys of rows are odd. */
  private static final long SOME = 2;

  private static final RowLock.Mode[] MODES = RowLock.Mode.values();
  private static final int NAME_BYTES_MAX = 4096;

  /** How many locks on single rows outlast {@link #condense}. */
  static final int RECENT_MAX = 10_000;

  private static final Comparator<RowLock> ORDER =
      Comparator.comparing(RowLock::table)
          .thenComparingLong(RowLock::key)
          .thenComparing(RowLock::mode);

  /** The last commit of some kind, and the last one before it with another tenure. */
  private record Last(long version, long tenure, long other) {
    static final Last NEVER = new Last(0, Endorsement.NO_TENURE, 0);

    Last then(long later, long itsTenure) {
      return new Last(later, itsTenure, foreignTo(itsTenure));
    }

    long foreignTo(long own) {
      return own != Endorsement.NO_TENURE && own == tenure ? other : version;
    }

    void write(ByteWriter out) {
      out.i64(version).i64(tenure).i64(other);
    }

    static Last read(ByteReader in) throws RefusedException {
      return new Last(in.i64(), in.i64(), in.i64());
    }
  }

  /** By lock, the version after the commit of its last holder. */
  private final Map<RowLock, Long> locks = new HashMap<>();

  private Last any = Last.NEVER;

  /** By table, the version after the last serializable transaction that wrote it. */
  private final Map<String, Long> serialized = new TreeMap<>();

  /** The same for any transaction. */
  private final Map<String, Long> written = new TreeMap<>();

  /** After the last definition. */
  private long redefined;

  synchronized void add(Set<RowLock> held, long version, long tenure) {
    any = any.then(version, tenure);
    for (RowLock lock : held) {
      for (RowLock each : List.of(lock, lock.on(SOME))) {
        locks.put(each, version);
      }
    }
  }

  synchronized void addWritten(Set<String> tables, boolean isSerializable, long version) {
    for (String table : tables) {
      written.put(table, version);
      if (isSerializable) {
        serialized.put(table, version);
      }
    }
  }

  synchronized boolean hasWrittenSince(Set<String> tables, long version) {
    return tables.stream().anyMatch(table -> written.getOrDefault(table, 0L) > version);
  }

  /** Whether a commit since its version has changed what an effect rests on. */
  synchronized boolean hasPassed(StatementEffect effect) {
    return missesEarlierHolder(effect)
        || hasWrittenSince(effect.steady(), effect.version())
        || (effect.isExecuted() && hasDefinitionSince(effect.version()));
  }

  synchronized void addDefinition(long version) {
    redefined = version;
  }

  synchronized boolean hasDefinitionSince(long version) {
    return redefined > version;
  }

  /** Whether anything was committed since a version that this tenure's engines have not run. */
  synchronized boolean hasForeignSince(long version, long tenure) {
    return any.foreignTo(tenure) > version;
  }

  /** See {@link StatementEffect#showsEarlierHolders}. */
  private boolean missesEarlierHolder(StatementEffect effect) {
    if (!effect.showsEarlierHolders() || any.version <= effect.version()) {
      return false;
    }
    for (RowLock lock : effect.changes().locks()) {
      for (RowLock.Mode mode : MODES) {
        RowLock whole = new RowLock(lock.table(), RowLock.WHOLE, mode);
        if (mode.conflictsWith(lock.mode())
            && Stream.of(whole, whole.on(lock.key() == RowLock.WHOLE ? SOME : lock.key()))
                .anyMatch(each -> locks.getOrDefault(each, 0L) > effect.version())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a serializable transaction has written one of these tables since a snapshot. */
  synchronized boolean isOutdated(Collection<String> tables, long snapshot) {
    return hasDefinitionSince(snapshot)
        || serialized.entrySet().stream()
            .anyMatch(each ->
                each.getValue() > snapshot
                    && (tables.contains(each.getKey()) || tables.contains(Notes.ALL_TABLES)));
  }

  /**
   * From now on all but the most recent locks count for their whole tables, so that a checkpoint
   * can hold them.
   */
  synchronized void condense(Set<String> tables) {
    locks.keySet().removeIf(lock -> !tables.contains(lock.table()));
    List<Map.Entry<RowLock, Long>> old =
        locks.entrySet().stream()
            .filter(each -> each.getKey().key() != SOME && each.getKey().key() != RowLock.WHOLE)
            .map(each -> Map.entry(each.getKey(), each.getValue()))
            .sorted(
                Comparator.<Map.Entry<RowLock, Long>>comparingLong(each -> -each.getValue())
                    .thenComparing(Map.Entry::getKey, ORDER))
            .skip(RECENT_MAX)
            .toList();
    for (Map.Entry<RowLock, Long> each : old) {
      locks.remove(each.getKey());
      locks.merge(each.getKey().on(RowLock.WHOLE), each.getValue(), Math::max);
    }

    serialized.keySet().retainAll(tables);
    written.keySet().retainAll(tables);
  }

  /** Only right after {@link #condense}. */
  synchronized void write(ByteWriter out) {
    out.i32(locks.size());
    locks.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(ORDER))
        .forEach(each ->
            out.text(each.getKey().table())
                .i64(each.getKey().key())
                .u8(each.getKey().mode().ordinal())
                .i64(each.getValue()));
    any.write(out);
    for (Map<String, Long> tables : List.of(serialized, written)) {
      out.i32(tables.size());
      tables.forEach((table, version) -> out.text(table).i64(version));
    }
    out.i64(redefined);
  }

  synchronized void read(ByteReader in) throws RefusedException {
    for (int i = in.count(2 * Long.BYTES); i > 0; i--) {
      locks.put(new RowLock(in.string(NAME_BYTES_MAX), in.i64(), in.constant(MODES)), in.i64());
    }
    any = Last.read(in);
    for (Map<String, Long> tables : List.of(serialized, written)) {
      for (int i = in.count(Long.BYTES); i > 0; i--) {
        tables.put(in.string(NAME_BYTES_MAX), in.i64());
      }
    }
    redefined = in.i64();
  }
}
