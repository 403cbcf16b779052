package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.api.MessageContext;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.Certificate;
import dev.lockstep.sql.reader.release6.message.Notification;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlFailure;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import dev.lockstep.sql.reader.release6.message.SqlStep;
import dev.lockstep.sql.reader.release6.message.StepResult;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import dev.lockstep.sql.reader.release6.server.engine.RowLock;
import dev.lockstep.sql.reader.release6.server.version1.Counters;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Begins and commits transactions, and changes the schema, in the order. Service thread only. */
@NullMarked
final class Transactions {
  static final SqlReply UNAPPLIED =
      SqlReply.Failed.of(
          "0A000",
          "the rows that a statement wrote cannot be written again in UTC and with the default settings, as a checkpoint would load them; make the table's constraints independent of settings, or use plain INSERT, UPDATE and DELETE");

  private final Database database;
  private final Speculation speculation;
  private final Verification verification;
  private final OpenTransactions open;
  private final Bases bases;
  private final ReplicatedState state;
  private final Mastership mastership;
  private final @Nullable SchemaLease lease;
  private long outcome = Outcomes.NOTHING;
  private long rows;

  /** For one command. */
  Transactions(
      Speculation speculation,
      Verification verification,
      OpenTransactions open,
      Bases bases,
      ReplicatedState state,
      Mastership mastership,
      @Nullable SchemaLease lease) {
    this.lease = lease;
    database = speculation.database();
    this.speculation = speculation;
    this.verification = verification;
    this.open = open;
    this.bases = bases;
    this.state = state;
    this.mastership = mastership;
  }

  /** Of the command; see {@link Outcomes}. */
  long outcome() {
    return outcome;
  }

  /** About how many rows the command has written or locked. */
  long rows() {
    return rows;
  }

  void changed(Effect effect, long now) {
    state.version++;
    outcome = Outcomes.committed(effect.checksum());
    rows = Math.max(effect.rows(), effect.locks().size());
    database.locks().add(effect.locks(), state.version);
    if (database.has(Ability.RECORDED_ROWS)) {
      state.version2OrNull.changedMicros = now;
    }
    if (database.has(Ability.COMMITTEE)) {
      lastingly(history -> history.add(effect.locks(), state.version, effect.tenure()));
    }
  }

  /** What happens within a lease counts only when that is committed. */
  private void lastingly(Consumer<CommitHistory> change) {
    if (lease != null) {
      lease.atCommit(() -> change.accept(database.history()));
    } else {
      change.accept(database.history());
    }
  }

  SqlReply publish(SqlCommand.Part part, MessageContext context) {
    try {
      byte[] whole =
          state.version5OrNull.parts.add(context.client(), part, context.timestampMicros());
      if (whole == null || whole.length == 0) {
        return whole == null ? new SqlReply.Deferred() : new SqlReply.Done();
      }
      return SqlCommand.decode(whole) instanceof SqlCommand.Publish command
          ? publish(command, context)
          : SqlReply.Failed.of("08P01", "only a commit comes in parts");
    } catch (RefusedException e) {
      return OrderedCommands.malformed(e);
    }
  }

  SqlReply publish(SqlCommand.Publish command, MessageContext context) {
    Certificate certificate = command.certificate();

    try {
      if (certificate.effects().isEmpty()
          || (lease == null && !Arrays.equals(certificate.previous(), Certificate.start()))) {
        return SqlReply.Failed.of("08P01", "a commit carries all effects of its transaction");
      } else if (!verification.isCertified(
          context.client(), certificate, context.instance(), state.membersOrNull())) {
        verification
            .falseEndorsers(
                context.client(), certificate, context.instance(), state.membersOrNull())
            .findFirst()
            .ifPresent(replica ->
                mastership.replace(replica, context.client(), context.timestampMicros()));
        return Publication.PASSED;
      }
      Publication publication = new Publication(speculation, command, lease != null);
      SqlReply failure = publication.commit();
      if (failure != null) {
        return failure;
      }
      Effect effect = publication.effect();
      changed(effect, context.timestampMicros());
      // Replicas have updated these rows, or removed and inserted them. Their engines would treat a
      // transaction of an earlier client differently.
      database
          .locks()
          .add(
              effect.locks().stream()
                  .filter(lock -> lock.mode() == RowLock.Mode.WRITE)
                  .map(lock -> new RowLock(lock.table(), lock.key(), RowLock.Mode.UPDATE))
                  .collect(Collectors.toSet()),
              state.version);
      lastingly(history -> history.addPublished(publication.serializedTables(), state.version));
      if (lease != null) {
        lease.notifications().addAll(publication.notifications());
      } else {
        send(publication.notifications());
      }
      return new SqlReply.Committed(state.version);
    } catch (RefusedException e) {
      return OrderedCommands.malformed(e);
    }
  }

  /** As in PostgreSQL, a transaction sends equal notifications once. */
  void send(List<Notification> notifications) {
    if (!notifications.isEmpty()) {
      Set<Notification> distinct = new LinkedHashSet<>(notifications);
      database.notifications().add(state.version5OrNull.notified, distinct);
      state.version5OrNull.notified += distinct.size();
    }
  }

  SqlReply pin(TransactionKey key, int attempt, long now) {

    return new SqlReply.Pinned(mastership.standing(now));
  }

  Numbers numbers() {
    return database.has(Ability.RECORDED_ROWS)
        ? database.sequences()
        : new Counters(database.engine(), state.counters);
  }

  private static SqlReply noSchema(String name) {
    return new SqlReply.Failed(Refusals.noSchema(name).failure());
  }

  SqlReply begin(TransactionKey key, String schema, Plan.Circumstances circumstances, long now) {
    if (bases.isDraining()) {
      return new SqlReply.Deferred();
    }
    if (open.get(key) != null) {
      return SqlReply.Failed.of("25001", "the transaction has begun already");
    }
    if (!database.hasSchema(schema)) {
      return noSchema(schema);
    }
    SqlReply refusal = open.refusal(key.client());
    if (refusal != null) {
      return refusal;
    }
    speculation.endRead(key); // nobody could end one whose name is taken

    EngineTransaction transaction = database.begin(schema, Engine.Patience.LONG);
    SpeculativeTransaction.Beginning beginning =
        new SpeculativeTransaction.Beginning(
            key, transaction, schema, circumstances, false, state.version, state.commands);
    open.add(key, new OpenTransactions.Open(speculation.begin(beginning), now));
    return new SqlReply.Begun(now, mastership.master(), state.epoch);
  }

  SqlReply renew(SqlCommand.Renew renew, MessageContext context, Plan.Circumstances present) {
    TransactionKey earlier = new TransactionKey(context.client(), renew.earlier());
    if (renew.commit().length > 0 && !bases.isDraining()) {
      SqlReply rehearsed = rehearse(earlier, renew.commit(), context);
      if (rehearsed instanceof SqlReply.Failed) {
        return rehearsed;
      }
    }
    Plan.Circumstances kept = takeOver(earlier, present);
    SqlReply reply =
        begin(
            new TransactionKey(context.client(), renew.begin().transaction()),
            renew.begin().schema(),
            kept,
            context.timestampMicros());
    if (reply instanceof SqlReply.Deferred) {
      state.interrupt(earlier, kept);
    }
    return reply;
  }

  private SqlReply rehearse(TransactionKey key, byte[] encoded, MessageContext context) {
    try {
      return SqlCommand.decode(encoded) instanceof SqlCommand.Commit command
              && command.transaction() == key.number()
          ? end(key, command, context, true)
          : SqlReply.Failed.of("08P01", "a renewal carries the commit of its earlier transaction");
    } catch (RefusedException e) {
      return OrderedCommands.malformed(e);
    }
  }

  SqlReply commit(TransactionKey key, SqlCommand.Commit command, MessageContext context) {
    return end(key, command, context, false);
  }

  private SqlReply end(
      TransactionKey key, SqlCommand.Commit command, MessageContext context, boolean rehearses) {
    long now = context.timestampMicros();
    OpenTransactions.Open ending = open.get(key);
    if (ending == null) {
      return new SqlReply.Failed(SpeculativeTransaction.ENDED.failure());
    }
    SpeculativeTransaction.Beginning beginning = ending.transaction().beginning();
    // Under a lease, the only connection is not free for an analysis yet.
    boolean vouched =
        state.grantOrNull() != null
            || !command.written().isEmpty()
            || !Weights.areLimited(database, beginning.schema(), command.claims());
    if (vouched
        && !verification.isVouchedFor(
            key.client(),
            beginning.position(),
            command,
            context.instance(),
            state.membersOrNull())) {
      return new SqlReply.Failed(SqlFailure.untried());
    }
    open.seize(ending);
    Commit commit =
        new Commit(
            database,
            speculation,
            ending.transaction(),
            command,
            vouched,
            ending.version() != state.version);
    database.locks().announce(ending.transaction().locks());
    Commit.Verdict verdict = rehearses ? commit.rehearse() : commit.carryOut();
    if (verdict == Commit.Verdict.FALSE) {
      // Somebody lies: the master, or this client. It is believed as often as others are.
      mastership.suspect(key.client(), now);
    }
    if (rehearses || verdict == Commit.Verdict.CONFLICT) {
      state.interrupt(key, beginning.circumstances());
    } else if (verdict == Commit.Verdict.CHANGED) {
      changed(commit.effect(), now);
    }
    database.locks().announce(Set.of());
    if (verdict == Commit.Verdict.UNAPPLIED && database.has(Ability.SESSION_SCOPES)) {
      return UNAPPLIED;
    }
    return verdict.failureOrNull() == null
        ? new SqlReply.Committed(state.version)
        : new SqlReply.Failed(verdict.failureOrNull());
  }

  SqlReply executeNow(SqlCommand.ExecuteNow execute, Plan.Circumstances circumstances) {
    if (!database.hasSchema(execute.schema())) {
      return noSchema(execute.schema());
    }
    SqlStep step =
        execute.step() instanceof SqlStep.Checked checked ? checked.step() : execute.step();
    if (step instanceof SqlStep.Execute only) {
      try {
        SchemaChanges changes = new SchemaChanges(database, state);
        SchemaChanges.Prepared definition =
            changes.prepare(execute.schema(), only.statement().sql(), circumstances);
        if (definition != null) {
          Set<String> tables =
              database.has(Ability.COMMITTEE)
                  ? database.analyzer().tablesChangedBy(only.statement().sql())
                  : Set.of();
          return define(changes, definition, tables, circumstances.timestampMicros());
        }
      } catch (RefusedSql e) {
        return new SqlReply.Failed(e.failure());
      } catch (DatabaseBroken e) {
        throw e;
      } catch (RuntimeException | StackOverflowError e) {
        return new SqlReply.Failed(TransactionRun.stumbled(e));
      }
    }
    if (!Weights.isLimited(database, execute.schema(), execute.step())) {
      return new SqlReply.Failed(SqlFailure.untried());
    }
    Immediate immediate =
        new Immediate(database, speculation, numbers(), execute.schema(), circumstances);
    StepResult result = immediate.carryOut(execute.step());
    if (immediate.hasChanged()) {
      changed(immediate.effect(), circumstances.timestampMicros());
    }
    // An error may name the first bad row, and replies must be equal. The master's alone will do.
    return result.failureOrNull() == null || Weights.failsAlike(database, execute.schema(), step)
        ? new SqlReply.Result(result)
        : new SqlReply.Failed(SqlFailure.untried());
  }

  /**
   * Tables change while nobody uses them: all open transactions are rolled back, on all replicas.
   */
  private SqlReply define(
      SchemaChanges changes, SchemaChanges.Prepared definition, Set<String> tables, long now) {
    boolean isAlone = state.grantOrNull() == null;
    if (isAlone) {
      endAll();
    }
    speculation.abandonSpared();
    SqlReply reply = new SqlReply.Result(Immediate.NOTHING_DONE);
    try {
      definition.make();
      changed(Effect.NONE, now);
      if (database.has(Ability.COMMITTEE)) {
        lastingly(history -> history.addDefinition(tables, state.version));
      }
    } catch (RefusedSql e) {
      reply = new SqlReply.Failed(e.failure());
    } catch (DatabaseBroken e) {
      throw e;
    } catch (SQLException e) {
      if (!failsEverywhere(e)) {
        throw new DatabaseBroken("a definition failed", e);
      }
      reply =
          SqlReply.Failed.of(
              e.getSQLState() == null ? "42000" : e.getSQLState(), database.messageOf(e));
    } catch (RuntimeException | StackOverflowError e) {
      reply = new SqlReply.Failed(TransactionRun.stumbled(e));
    }
    changes.settle();
    if (isAlone) {
      bases.begin(state);
    }
    return reply;
  }

  /**
   * Whether the failure of a definition is its result. Otherwise the other replicas may have made
   * it, so this one must start again. Logs of earlier rules may hold definitions for which no
   * replica had memory, and must still replay.
   */
  private boolean failsEverywhere(SQLException failure) {
    return switch (database.engine().kindOf(failure)) {
      case STATEMENT -> true;
      case EXHAUSTED ->
          !database.has(Ability.EXHAUSTION_IS_LOCAL) || database.engine().isLockTableFull(failure);
      case CONFLICT, LOCKED, CANCELLED, FATAL -> false;
    };
  }

  /**
   * Ends a transaction that is to be repeated, under version 4 of the rules. Returns its time and
   * seed if they are known, or else the present ones.
   */
  Plan.Circumstances takeOver(TransactionKey key, Plan.Circumstances present) {
    OpenTransactions.Open earlier = open.get(key);
    if (earlier != null) {
      state.interrupt(key, earlier.transaction().beginning().circumstances());
      open.abandon(key);
    }
    return state.version4OrNull.interruptions.take(key, present);
  }

  /** Ends those of clients, but for the snapshots that a lease spares. */
  void endOpen() {
    open.abandonAll();
    speculation.abandonAll();
  }

  void endAll() {
    open.interruptAll(state);
    endOpen();
    bases.retireAndAwait();
    verification.awaitReaders();
  }
}
