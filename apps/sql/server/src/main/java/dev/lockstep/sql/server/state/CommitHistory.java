package dev.lockstep.sql.server.state;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.server.statement.StatementEffect;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What the order remembers of commits, to check certificates against them. Part of the replicated
 * state. The service thread writes; any thread reads.
 */
@NullMarked
public final class CommitHistory {
  private static final int NAME_BYTES_MAX = 4096;

  /** The tenure of the last commit, and the version after it. */
  private long tenure;

  private long committed;

  /** After the last commit of another tenure. */
  private long foreign;

  /** By table, the version after the last serializable transaction that wrote it. */
  private final Map<String, Long> serialized = new TreeMap<>();

  /** The same for any transaction. */
  private final Map<String, Long> written = new TreeMap<>();

  /** By table, the position in the order of the last commit that had closed it to writers. */
  private final Map<String, Long> closed = new TreeMap<>();

  /** After the last definition. */
  private long redefined;

  /** A commit has written these tables, and led to this version. */
  public synchronized void add(
      long version, long itsTenure, Set<String> tables, boolean isSerializable) {
    foreign = foreignTo(itsTenure);
    tenure = itsTenure;
    committed = version;
    for (String table : tables) {
      written.put(table, version);
      if (isSerializable) {
        serialized.put(table, version);
      }
    }
  }

  private long foreignTo(long own) {
    return own == tenure ? foreign : committed;
  }

  public synchronized boolean hasWrittenSince(Set<String> tables, long version) {
    return tables.stream().anyMatch(table -> written.getOrDefault(table, 0L) > version);
  }

  /** Whether a commit since its version has changed what an effect rests on. */
  public synchronized boolean hasPassed(StatementEffect effect) {
    return hasWrittenSince(effect.steady(), effect.version())
        || (effect.isExecuted() && hasDefinitionSince(effect.version()));
  }

  /** Before the commit frees its locks; see {@link StatementEffect#closed}. */
  public synchronized void addClosed(Set<String> tables, long position) {
    tables.forEach(table -> closed.put(table, position));
  }

  public synchronized boolean wasClosedSince(Set<String> tables, long position) {
    return tables.stream().anyMatch(table -> closed.getOrDefault(table, 0L) > position);
  }

  public synchronized boolean wasAnyClosedSince(long position) {
    return closed.values().stream().anyMatch(each -> each > position);
  }

  public synchronized void addDefinition(long version) {
    redefined = version;
  }

  public synchronized boolean hasDefinitionSince(long version) {
    return redefined > version;
  }

  /** Whether anything was committed since a version that this tenure's engines have not run. */
  public synchronized boolean hasForeignSince(long version, long own) {
    return foreignTo(own) > version;
  }

  /** Whether a serializable transaction has written one of these tables since a snapshot. */
  public synchronized boolean isOutdated(Collection<String> tables, long snapshot) {
    return hasDefinitionSince(snapshot)
        || serialized.entrySet().stream()
            .anyMatch(each ->
                each.getValue() > snapshot
                    && (tables.contains(each.getKey()) || tables.contains(Notes.ALL_TABLES)));
  }

  /** Forgets all other tables. */
  public synchronized void retain(Set<String> tables) {
    serialized.keySet().retainAll(tables);
    written.keySet().retainAll(tables);
    closed.keySet().retainAll(tables);
  }

  synchronized void write(ByteWriter out) {
    out.i64(tenure).i64(committed).i64(foreign).i64(redefined);
    for (Map<String, Long> tables : List.of(serialized, written, closed)) {
      out.i32(tables.size());
      tables.forEach((table, version) -> out.text(table).i64(version));
    }
  }

  synchronized void read(ByteReader in) throws RefusedException {
    tenure = in.i64();
    committed = in.i64();
    foreign = in.i64();
    redefined = in.i64();
    for (Map<String, Long> tables : List.of(serialized, written, closed)) {
      for (int i = in.count(Long.BYTES); i > 0; i--) {
        tables.put(in.string(NAME_BYTES_MAX), in.i64());
      }
    }
  }
}
