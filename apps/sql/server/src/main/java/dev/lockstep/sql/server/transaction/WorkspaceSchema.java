package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.SequenceState;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.Sequences;
import dev.lockstep.sql.server.statement.LoggedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The tables and sequences as one transaction has them. Sequences that it has made or changed are
 * its own: it draws from them without reserving, and its commit sets them. As in PostgreSQL,
 * another name or owner is no such change, so a rollback gives no values back.
 *
 * @param shared the other sequences, with the names that the group has for them; null for all of
 *     the group's
 * @param origins where the group's sequences stood when it made them its own
 * @param held its own ones that go on where one has stood that waits since a restore
 */
@NullMarked
record WorkspaceSchema(
    Database database,
    @Nullable Map<String, String> shared,
    Map<String, SequenceState> own,
    Map<String, SequenceState> origins,
    Set<String> held) {

  /** Of a transaction that has changed nothing of it. */
  static WorkspaceSchema of(Database committed) {
    return new WorkspaceSchema(committed, null, Map.of(), Map.of(), Set.of());
  }

  boolean isChanged() {
    return shared != null;
  }

  boolean isShared(String sequence) {
    return shared == null || shared.containsKey(sequence);
  }

  /** The group's name for a shared sequence. */
  String sharedName(String sequence) {
    return shared == null ? sequence : shared.getOrDefault(sequence, sequence);
  }

  /** See {@link Sequences#source}. */
  String source(String sequence) {
    return database.sequences().source(sharedName(sequence));
  }

  /** Where all its sequences stand now. May be changed. */
  Map<String, SequenceState> positions() {
    Map<String, SequenceState> ofGroup = database.sequences().states();
    if (shared == null) {
      return ofGroup;
    }
    Map<String, SequenceState> positions = new TreeMap<>(own);
    shared.forEach(
        (name, sharedName) -> positions.put(name, Objects.requireNonNull(ofGroup.get(sharedName))));
    return positions;
  }

  /** After a statement has moved these sequences. */
  WorkspaceSchema with(Map<String, SequenceState> moved) {
    if (moved.isEmpty()) {
      return this;
    }
    Map<String, SequenceState> all = new TreeMap<>(own);
    all.putAll(moved);
    Set<String> stillHeld = new TreeSet<>(held);
    stillHeld.removeAll(moved.keySet());
    return new WorkspaceSchema(database, shared, all, origins, stillHeld);
  }

  /**
   * Makes a definition in an engine transaction, which must lock the schema before it keeps the
   * result. After a failure, that must return to a savepoint.
   *
   * @param positions where the engine's sequences are set first: {@link #positions}, for which the
   *     caller has them to itself, or only {@link #own}. The latter is right unless the result
   *     {@link #hasTakenOverSince} this one
   */
  WorkspaceSchema after(
      LoggedStatement definition,
      PostgresWorkspace engine,
      int lockMillis,
      Map<String, SequenceState> positions)
      throws SQLException, RefusedSql {
    Database changed = new Database(database, engine.fork(database.workspaces(), lockMillis));
    Map<String, SequenceState> gone = positions();
    gone.putAll(positions);
    Map<String, SequenceState> now;
    try {
      definition.prepare(changed).execute(positions);
      changed.onDefined();
      now = changed.engine().control().sequences(gone);
    } catch (DatabaseBroken e) {
      // Here its own queries can meet locks, and can be cancelled.
      if (e.getCause() instanceof SQLException failure) {
        throw failure;
      }
      throw e;
    }
    // The effects of others name their tables, and a schema can be renamed without a lock on them.
    Set<String> renamed =
        new TreeSet<>(changed.tables().stream().map(TableInfo::qualified).toList());
    database.tables().forEach(table -> renamed.remove(table.qualified()));
    engine.lock(renamed);

    Map<String, String> stillShared = sharedIn(changed);
    now.keySet().removeAll(stillShared.keySet());
    Map<String, SequenceState> allOrigins = new TreeMap<>();
    if (!own.keySet().containsAll(now.keySet())) {
      gone.keySet().removeAll(own.keySet());
      gone.forEach((name, state) -> allOrigins.put(sharedName(name), state));
      stillShared.values().forEach(allOrigins::remove);
    }
    allOrigins.putAll(origins);
    Set<String> nowHeld = new TreeSet<>(now.keySet());
    nowHeld.removeIf(name ->
        allOrigins.entrySet().stream()
            .noneMatch(origin ->
                database.sequences().isHeld(origin.getKey())
                    && Objects.equals(
                        origin.getValue().next(), Objects.requireNonNull(now.get(name)).next())));
    return new WorkspaceSchema(changed, stillShared, now, allOrigins, nowHeld);
  }

  /** Those of its shared sequences that are still shared after a definition. */
  private Map<String, String> sharedIn(Database changed) {
    Map<String, String> still = new TreeMap<>();
    changed
        .engine()
        .control()
        .sequencesByFile()
        .forEach((file, name) -> {
          String earlier = database.engine().control().sequencesByFile().get(file);
          if (earlier != null && isShared(earlier)) {
            still.put(name, sharedName(earlier));
          }
        });
    return still;
  }

  /**
   * Whether one of its own sequences may go on where one has stood that was shared in an earlier
   * schema.
   */
  boolean hasTakenOverSince(WorkspaceSchema earlier) {
    return origins.size() > earlier.origins.size();
  }
}
