package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SequenceMove;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.state.Sequences;
import dev.lockstep.sql.server.statement.AnalyzedStep;
import dev.lockstep.sql.server.statement.LoggedStatement;
import dev.lockstep.sql.server.statement.StatementEffect;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Makes the effect and the reply of a statement that the engine has executed. */
@NullMarked
final class StatementOutcome {
  /** No replica can refuse a commit for want of memory, so the members do that before. */
  private static final long COMMIT_HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 2;

  private final StatementRun run;
  private final SteadyTables steady;
  private final StatementSequences sequences;
  private Set<String> outgrown = Set.of();

  StatementOutcome(StatementRun run, SteadyTables steady, StatementSequences sequences) {
    this.run = run;
    this.steady = steady;
    this.sequences = sequences;
  }

  /** The tables that it has written, if those rows were too many to be reported. */
  Set<String> outgrown() {
    return outgrown;
  }

  /**
   * @param after the schema that it leaves
   * @param mayBeForged see {@link PostgresWorkspace#recorded}
   */
  @Nullable Reply done(
      AnalyzedStep step,
      PostgresWorkspace engine,
      PostgresWorkspace.Trace trace,
      @Nullable LoggedStatement statement,
      WorkspaceSchema after,
      boolean mayBeForged)
      throws SQLException, RefusedSql {
    RowChanges rows = trace.rows();
    List<SequenceMove> moves =
        run.header.isAlone() ? List.of() : SequenceUse.takeMoves(run.schema, rows);
    for (String name : rows.sequences().keySet()) {
      if (step.has(Trait.DRAWS) && run.schema.held().contains(name)) {
        throw Sequences.held(name);
      }
      rows.sequencesBefore().putAll(run.schema.origins());
    }
    // The version comes first: a commit that it counts has been marked as an overlap by then.
    run.chooseVersion();
    StatementEffect effect = effect(step, engine, trace, statement, after, mayBeForged);
    boolean writes =
        effect.isExecuted()
            || !rows.tables().isEmpty()
            || !rows.sequences().isEmpty()
            || !trace.notifications().isEmpty();
    boolean hasEffect =
        writes
            || !step.onlyReads()
            || step.has(Trait.SESSION)
            || (run.call.isLast() && run.workspace.count() > 0);
    if (hasEffect
        && run.host.overlaps().anySince(run.overlapMark)
        && run.host.overlaps().meet(run.overlapMark, engine.tables())) {
      run.workspace.undoStatement();
      return null;
    } else if (run.database.history().hasPassed(effect)
        || mayHaveCaughtLaterRow(step)
        || (run.header.isPinned()
            && run.database.history().hasDefinitionSince(run.header.snapshot())
            && engine.hasUsedNewerTable())) {
      run.workspace.undoStatement();
      run.results.clear();
      return run.failed(SqlFailure.conflict());
    }
    Set<Notes.Flag> all = EnumSet.copyOf(run.flags);
    // The commit of a transaction that has only locked says whether its locks have held.
    if (writes
        || (step.has(Trait.LOCKS, Trait.LOCKS_TABLE)
            && !run.header.isAlone()
            && !hasFoundNothing())) {
      all.add(Notes.Flag.PUBLISHES);
    }
    if (step.defines()) {
      all.add(Notes.Flag.DEFINES);
    }
    if (hasEffect && !effect.isChecked()) {
      all.add(Notes.Flag.DEFERS);
    }
    Notes notes =
        new Notes(
            all,
            "",
            trace.lockCalls(),
            sequences.drawn(),
            trace.statements(),
            run.header.isolation() != Isolation.SERIALIZABLE
                ? List.of()
                : step.has(Trait.CATCHES)
                    ? List.of(Notes.ALL_TABLES)
                    : List.copyOf(engine.tables()),
            moves);
    StepResult result = step.batch() ? new StepResult.Batch(run.results) : run.results.getFirst();
    if (!hasEffect) {
      run.workspace.onDone(run.call.index());
      return run.reply(result, notes);
    }
    byte[] encoded = effect.encode();
    if (encoded.length > (mayBeForged || statement != null ? run.bytesLeft() : run.room())) {
      run.workspace.undoStatement();
      return tooLarge(engine.written());
    }
    long heapBytes = effect.heapBytes(encoded.length);
    if (run.workspace.heapBytes() + heapBytes > COMMIT_HEAP_BYTES_MAX) {
      throw Refusals.of(
          SqlFailure.OUT_OF_MEMORY,
          "the transaction would take more than half of a replica's heap at its commit; do it in parts, or give all replicas more (-Xmx)");
    } else if (after.isChanged() || effect.isExecuted()) {
      engine.requireRoomForLocks();
    }
    run.workspace.onDone(run.call.index());
    run.workspace.add(encoded, heapBytes, effect.closed(), after.with(rows.sequences()));
    return run.reply(new StepResult.Wrote(result, encoded), notes);
  }

  /**
   * A function that catches the violation of a key learns of a row that the snapshot lacks. The
   * commit would not notice, if the transaction writes nothing.
   */
  private boolean mayHaveCaughtLaterRow(AnalyzedStep step) {
    if (run.header.isolation() != Isolation.SERIALIZABLE
        || !run.header.isPinned()
        || !step.has(Trait.CATCHES)
        || !step.has(Trait.WRITES)) {
      return false;
    }
    run.settled();
    return run.database.history().isOutdated(List.of(Notes.ALL_TABLES), run.header.snapshot());
  }

  private StatementEffect effect(
      AnalyzedStep step,
      PostgresWorkspace engine,
      PostgresWorkspace.Trace trace,
      @Nullable LoggedStatement statement,
      WorkspaceSchema after,
      boolean mayBeForged)
      throws SQLException {
    Set<String> closed =
        step.has(Trait.LOCKS_TABLE) || step.defines() ? engine.tablesClosedToWriters() : Set.of();
    return new StatementEffect(
        run.header.isPinned() ? run.header.snapshot() : run.version(),
        run.call.isLast() || !after.database().workspaces().defers(),
        mayBeForged
            || (run.database.workspaces().hasUnstableChecks()
                && !SessionScope.settingsOf(run.call.schema()).isEmpty()),
        trace.tables().stream().map(run.database.workspaces()::root).collect(Collectors.toSet()),
        // In PostgreSQL a snapshot that follows the lock has all commits of earlier writers.
        step.has(Trait.LOCKS_TABLE) && run.header.isPinned() ? closed : steady.tables(),
        closed.stream()
            .filter(table -> !run.workspace.closed().contains(table))
            .collect(Collectors.toSet()),
        trace.rows(),
        trace.notifications().stream()
            .map(each -> new Notification(each.channel(), each.payload(), run.header.origin()))
            .toList(),
        statement);
  }

  private boolean hasFoundNothing() {
    return run.results.getFirst() instanceof StepResult.Done done
        && done.result().isQuery()
        && done.result().rowsOrNull().rows().isEmpty();
  }

  Reply tooLarge(Set<String> written) {
    outgrown = written;
    run.results.clear();
    return run.failed(
        new SqlFailure(
            "54000",
            0,
            run.room() < Certificate.ROW_BYTES_MAX
                ? "the transaction has more than "
                    + (Certificate.BYTES_MAX >> 20)
                    + " MiB of rows and statements; do it in parts"
                : "the outcome of this statement may depend on the order of rows, so the rows that it writes are logged, and they exceed "
                    + run.room()
                    + " bytes; do it in parts"));
  }
}
