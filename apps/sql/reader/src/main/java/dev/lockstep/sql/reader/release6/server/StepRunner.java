package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.DrawnId;
import dev.lockstep.sql.reader.release6.message.DrawnRange;
import dev.lockstep.sql.reader.release6.message.ResultHash;
import dev.lockstep.sql.reader.release6.message.SessionScope;
import dev.lockstep.sql.reader.release6.message.SqlFailure;
import dev.lockstep.sql.reader.release6.message.SqlStep;
import dev.lockstep.sql.reader.release6.message.StepResult;
import dev.lockstep.sql.reader.release6.server.determinism.Analysis;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.determinism.Trait;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import dev.lockstep.sql.reader.release6.server.engine.RowChanges;
import dev.lockstep.sql.reader.release6.server.engine.RowLock;
import dev.lockstep.sql.reader.release6.server.engine.SequenceState;
import dev.lockstep.sql.reader.release6.server.engine.TransactionControl;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes the statements of one transaction under versions 2 and 3 of the SQL rules. A direct
 * statement is simply executed. Any other change is executed with its rows recorded, and the commit
 * applies those rows in its place. One thread at a time.
 */
@NullMarked
final class StepRunner {
  /** No savepoint of an application has a space in its name. */
  private static final String SAVEPOINT = "recorded step";

  /** The rows travel in an answer, beside its result. */
  private static final int ROW_BYTES_MAX = 24 << 20;

  private static final long SEQUENCE_LOCK_SECONDS = 4;
  private static final byte[] NO_ROWS = new byte[0];

  private final Database database;
  private final EngineTransaction transaction;
  private final Plan.Circumstances circumstances;
  private TransactionRun.Role role;

  /** Sequences that it has set. It draws from them without reserving; the commit publishes them. */
  private final Map<String, SequenceState> ownSequences = new TreeMap<>();

  private final Set<RowLock> locks = new HashSet<>();
  private final Set<RowLock> unchecked = new HashSet<>();
  private long rows;
  private long checksum;
  private boolean changed;
  private boolean unguarded;
  private boolean escalatesLocks;

  /** The session's, for the present step. */
  private Map<String, String> settings = Map.of();

  StepRunner(
      Database database,
      EngineTransaction transaction,
      Plan.Circumstances circumstances,
      TransactionRun.Role role) {
    this.database = database;
    this.transaction = transaction;
    this.circumstances = circumstances;
    this.role = role;
  }

  /** The remaining steps are executed where the commit is ordered. */
  void enterOrder() {
    role = TransactionRun.Role.ORDERED;
  }

  /** For a step that nobody has tried before the order: its row locks might not fit the heap. */
  void allowLockEscalation() {
    escalatesLocks = database.has(Ability.LOCK_ESCALATION);
  }

  /** Of all rows that it has written. */
  long checksum() {
    return checksum;
  }

  /** About how many rows it has written; the same on all replicas. */
  long rows() {
    return rows;
  }

  /** All that it has taken, also before a rollback to a savepoint. None under version 2. */
  Set<RowLock> locks() {
    return locks;
  }

  /** Those that it has taken since the last call. */
  Set<RowLock> newLocks() {
    Set<RowLock> taken = Set.copyOf(unchecked);
    unchecked.clear();
    return taken;
  }

  private void took(Collection<RowLock> taken) {
    locks.addAll(taken);
    unchecked.addAll(taken);
  }

  /** Notes the locks that go with the rows which were just recorded or applied. */
  private void wrote(@Nullable RowChanges changes) throws SQLException {
    if (escalatesLocks) {
      took(transaction.control().escalatedLocks(changes));
    } else if (database.has(Ability.CHECKED_LOCKS)) {
      took(transaction.control().locks(changes));
    }
  }

  private static long count(StepResult result) {
    if (result instanceof StepResult.Done done) {
      return done.result().isQuery()
          ? done.result().rowsOrNull().rows().size()
          : done.result().updateCount();
    }
    return result instanceof StepResult.Batch batch
        ? batch.results().stream().mapToLong(StepRunner::count).sum()
        : 0;
  }

  boolean hasChanged() {
    return changed;
  }

  boolean isUnguarded() {
    return unguarded;
  }

  Map<String, SequenceState> ownSequences() {
    return ownSequences;
  }

  /** Executes a statement or a batch, which is the transaction's step with this index. */
  StepResult run(String schema, SqlStep given, int index, Ids ids)
      throws SQLException, RefusedSql, TransactionRun.Disturbed {
    SqlStep.Checked checked = given instanceof SqlStep.Checked wrapper ? wrapper : null;
    AnalyzedStep step = AnalyzedStep.of(database, schema, given);
    StepChecks.check(step, role, checked != null);
    if (step.has(Trait.SESSION)) {
      throw Refusals.of(
          SqlFailure.NEEDS_COMMITTEE,
          "advisory locks within a statement, notifications, currval and SKIP LOCKED need a client of release 0.6, and a transaction that is not read-only at its default level");
    }
    settings = SessionScope.settingsOf(schema);
    if (role == TransactionRun.Role.READ_ONLY
        && checked != null
        && checked.clockMicros() == SqlStep.Checked.NO_CLOCK
        && step.has(Trait.TIME)) {
      throw Refusals.of("25006", "the statement needs the time of its transaction");
    }
    boolean recorded =
        (step.writes() || step.locks())
            && (step.mode() != Analysis.Mode.DIRECT
                || (!ownSequences.isEmpty() && step.has(Trait.DRAWS)));
    if (recorded && checked == null) {
      StepChecks.checkForOldDriver(database, schema, step);
    }
    if (database.engine().dialect() == Dialect.H2
        || step.has(Trait.TIME, Trait.CHANCE, Trait.CODE)) {
      long time =
          Math.max(
              circumstances.timestampMicros(),
              checked != null && role == TransactionRun.Role.READ_ONLY ? clock(checked) : 0);
      transaction.control().setContext(time, seed(circumstances.seed(), index));
    }
    if (role == TransactionRun.Role.READ_ONLY && step.needsVouchers()) {
      transaction.control().planForValues();
    }
    if (recorded && checked != null) {
      return recorded(step, checked);
    }
    if (!step.writes() && step.has(Trait.READS_SEQUENCE) && role != TransactionRun.Role.ORDERED) {
      changed |= !step.onlyReads();
      return atSequences(
          positions(List.of()), () -> new Execution(database, transaction, step, settings).plain());
    }
    SqlStep inner = checked == null ? given : checked.step();
    return direct(
        step,
        inner instanceof SqlStep.Batch batch ? batch.ids() : ((SqlStep.Execute) inner).ids(),
        ids,
        checked != null,
        recorded);
  }

  /** The seed of a step. Applied twice with one index, it gives the transaction's again. */
  static long seed(long ofTransaction, int index) {
    return ofTransaction ^ (index + 1) * 0x9E3779B97F4A7C15L;
  }

  /** Within the years that engines can write. */
  private static long clock(SqlStep.Checked checked) {
    return Math.min(checked.clockMicros(), TimeUnit.DAYS.toMicros(8000 * 365L));
  }

  /**
   * @param watched whether rows are recorded for the checksum although the statement could return
   *     it
   */
  private StepResult direct(
      AnalyzedStep step, List<DrawnId> given, Ids ids, boolean checked, boolean watched)
      throws SQLException, RefusedSql {
    Sequences sequences = database.sequences();
    List<String> sources = new ArrayList<>();
    for (Analysis analysis : step.analyses()) {
      Objects.requireNonNull(analysis.numbered())
          .ids()
          .forEach(name -> sources.add(sequences.source(name)));
      unguarded |= analysis.plain().skips();
    }
    List<Long> reserved = ids.valuesOrNull(sources, given);
    if (reserved == null) {
      return new StepResult.NeedsIds(sources);
    }
    List<Long> values = new ArrayList<>();
    for (int i = 0; i < sources.size(); i++) {
      values.add(sequences.value(sources.get(i), reserved.get(i)));
    }
    changed |= !step.onlyReads();
    boolean records =
        step.has(Trait.WRITES) && (watched || database.engine().dialect() == Dialect.H2);
    if (records) {
      transaction.control().startRecording();
    }
    Execution execution = new Execution(database, transaction, step, settings);
    StepResult result = execution.numbered(values);
    if (result.failureOrNull() != null) {
      return result;
    }
    // Without an agreement, other replicas may have locked other rows.
    took(execution.locks().stream().map(lock -> watched ? lock.on(RowLock.WHOLE) : lock).toList());
    if (!step.has(Trait.WRITES)) {
      return result;
    }
    rows += count(result);
    TransactionControl.Recording recording =
        records ? transaction.control().stopRecording(0) : null;
    if (recording != null) {
      wrote(recording.changes());
    }
    byte[] digest = noted(bytesOf(recording == null ? execution.checksum() : recording.checksum()));
    return checked
        ? new StepResult.Wrote(result, digest, StepResult.Wrote.Carry.NEVER, NO_ROWS)
        : result;
  }

  private static byte[] bytesOf(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private byte[] noted(byte[] digest) {
    checksum = 31 * checksum + ByteBuffer.wrap(digest).getLong();
    return digest;
  }

  private StepResult recorded(AnalyzedStep step, SqlStep.Checked checked)
      throws SQLException, RefusedSql, TransactionRun.Disturbed {
    boolean sequences = step.has(Trait.DRAWS, Trait.SETS_SEQUENCE, Trait.READS_SEQUENCE);
    boolean repeatable =
        step.mode() == Analysis.Mode.REPEATABLE && !step.locks() && ownSequences.isEmpty();
    if (role == TransactionRun.Role.ORDERED && !repeatable) {
      throw Refusals.of("08P01", "the commit lacks the rows that a step wrote");
    }
    changed = true;
    unguarded = true;
    if (!sequences || repeatable) {
      return record(step, checked, repeatable, Map.of());
    }
    Map<String, SequenceState> before = positions(checked.ranges());
    return atSequences(before, () -> record(step, checked, false, before));
  }

  private Map<String, SequenceState> positions(List<DrawnRange> ranges) throws RefusedSql {
    return SequenceUse.positions(database.sequences(), ranges, ownSequences);
  }

  private interface Work {
    StepResult run() throws SQLException;
  }

  /** Does something while the engine's sequences are this transaction's alone. */
  private StepResult atSequences(Map<String, SequenceState> positions, Work work)
      throws SQLException, TransactionRun.Disturbed {
    try {
      if (!database.sequenceLock().tryLock(SEQUENCE_LOCK_SECONDS, TimeUnit.SECONDS)) {
        throw new TransactionRun.Disturbed(Engine.FailureKind.LOCKED, "the sequences are in use");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransactionRun.Disturbed(Engine.FailureKind.CANCELLED, "interrupted");
    }
    try {
      transaction.control().position(positions);
      return work.run();
    } finally {
      database.sequenceLock().unlock();
    }
  }

  private StepResult record(
      AnalyzedStep step,
      SqlStep.Checked checked,
      boolean repeatable,
      Map<String, SequenceState> before)
      throws SQLException {
    TransactionControl control = transaction.control();
    transaction.savepoint(SAVEPOINT);
    if (step.writes()) {
      control.startRecording();
    }
    Execution execution = new Execution(database, transaction, step, settings);
    StepResult result = execution.plain();
    if (result.failureOrNull() != null && result.failureOrNull().isConflict()) {
      return result;
    }
    int bytesMax = Math.max(0, Math.min(ROW_BYTES_MAX, checked.rowBytesMax()));
    TransactionControl.Recording recording =
        result.failureOrNull() != null
            ? null
            : step.writes()
                ? control.stopRecording(bytesMax)
                : new TransactionControl.Recording(0, new RowChanges());
    RowChanges changes = recording == null ? null : recording.changes();
    if (recording != null && (changes != null || repeatable)) {
      took(execution.locks());
      if (step.writes()) {
        wrote(changes);
        rows += count(result);
      }
      if (changes != null) {
        changes.locks().addAll(execution.locks());
      }
    }
    if (recording != null && changes == null && repeatable) {
      transaction.release(SAVEPOINT);
      return new StepResult.Wrote(
          result, noted(bytesOf(recording.checksum())), StepResult.Wrote.Carry.NEVER, NO_ROWS);
    }
    if (changes == null) {
      transaction.rollbackTo(SAVEPOINT);
      changes = new RowChanges();
      result = recording == null ? result : tooLarge(bytesMax);
    }
    StepResult request =
        before.isEmpty()
            ? null
            : account(step, checked, before, control.positions(before), changes);
    if (request != null) {
      transaction.rollbackTo(SAVEPOINT);
    }
    transaction.release(SAVEPOINT);
    if (request != null) {
      return request;
    }
    ownSequences.putAll(changes.sequences());
    byte[] encoded = changes.encode();
    boolean optional = repeatable && result.failureOrNull() == null;
    return new StepResult.Wrote(
        result,
        noted(ResultHash.digest(encoded)),
        optional ? StepResult.Wrote.Carry.IF_ROOM : StepResult.Wrote.Carry.ALWAYS,
        encoded);
  }

  static StepResult tooLarge(int bytesMax) {
    return new StepResult.Failed(
        new SqlFailure(
            "54000",
            SqlFailure.TOO_LARGE,
            "the outcome of this statement may depend on the order of rows, so the rows that it writes are logged, and they exceed "
                + bytesMax
                + " bytes; do it in parts, or raise the limit on the size of a transaction"));
  }

  /** Notes sequences that were set; returns a request if more was drawn than is reserved. */
  private @Nullable StepResult account(
      AnalyzedStep step,
      SqlStep.Checked checked,
      Map<String, SequenceState> before,
      Map<String, SequenceState> after,
      RowChanges changes) {
    Map<String, Integer> needed =
        SequenceUse.account(
            database.sequences(),
            step,
            checked.ranges(),
            ownSequences.keySet(),
            before,
            after,
            changes);
    if (needed.isEmpty()) {
      return null;
    }
    return checked.ranges().isEmpty()
        ? new StepResult.NeedsRanges(needed)
        : new StepResult.Failed(
            "40001",
            "the statement drew more values from a sequence than at its first attempt; run it again");
  }

  /** Writes the rows that replicas have agreed on, in place of the step that wrote them. */
  void apply(RowChanges changes, byte[] encoded) throws SQLException {
    changed = true;
    transaction.control().apply(changes);
    wrote(changes);
    took(changes.locks());
    rows += changes.size();
    ownSequences.putAll(changes.sequences());
    noted(ResultHash.digest(encoded));
  }
}
