package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.SequenceState;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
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
 * its own: it draws from them without reserving, and its commit sets them.
 *
 * @param shared the other sequences; null for all of the group's
 * @param origins where the group's sequences stood when it made them its own
 * @param held its own ones that go on where one has stood that waits since a restore
 */
@NullMarked
record WorkspaceSchema(
    Database database,
    @Nullable Set<String> shared,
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
    return shared == null || shared.contains(sequence);
  }

  /** Where all its sequences stand now. May be changed. */
  Map<String, SequenceState> positions() {
    Map<String, SequenceState> positions = database.sequences().states();
    positions.keySet().removeIf(name -> !isShared(name));
    positions.putAll(own);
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

    gone.keySet().removeAll(own.keySet());
    Set<String> stillShared = new TreeSet<>(gone.keySet());
    stillShared.retainAll(now.keySet());
    stillShared.removeAll(engine.ownSequences());
    gone.keySet().removeAll(stillShared);
    now.keySet().removeAll(stillShared);
    Map<String, SequenceState> allOrigins =
        new TreeMap<>(own.keySet().containsAll(now.keySet()) ? Map.of() : gone);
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

  /**
   * Whether one of its own sequences may go on where one has stood that was shared in an earlier
   * schema.
   */
  boolean hasTakenOverSince(WorkspaceSchema earlier) {
    return origins.size() > earlier.origins.size();
  }
}
