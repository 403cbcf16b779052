package dev.lockstep.sql.server.commit;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.KeptDatabase;
import dev.lockstep.sql.server.checkpoint.ScriptJournal;
import dev.lockstep.sql.server.checkpoint.ScriptRows;
import dev.lockstep.sql.server.checkpoint.Storage;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.Mastership;
import dev.lockstep.sql.server.state.Members;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.TransactionKey;
import dev.lockstep.sql.server.state.UnreproducibleException;
import dev.lockstep.sql.server.statement.Export;
import dev.lockstep.sql.server.transaction.Workspaces;
import java.io.DataInputStream;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** Holds the replicated state, and executes the commands that change it. Service thread only. */
@NullMarked
public final class OrderedCommands {

  /** What only a running replica does. */
  public interface Host {
    /** Digests the database for a client. */
    void verify(long position, UUID client);

    SqlReply repair(SqlCommand.Repair repair);
  }

  private final int self;
  private final Database database;
  private final Workspaces workspaces;
  private final Verification verification;
  private final Outcomes outcomes;
  private final Host host;

  private final Questions questions;
  private final Storage storage;
  private final KeptDatabase kept;
  private ReplicatedState state;

  private long nowMicros;

  public OrderedCommands(
      int self,
      Members founders,
      Workspaces workspaces,
      Storage storage,
      Verification verification,
      Outcomes outcomes,
      Host host)
      throws SQLException {
    this.self = self;

    this.workspaces = workspaces;
    this.verification = verification;
    this.outcomes = outcomes;
    this.host = host;
    database = workspaces.database();

    state = new ReplicatedState(founders);
    this.storage = storage;
    questions = new Questions(database);
    kept = new KeptDatabase(self, database, storage, this::drop);
    kept.start(state);
    resume();
  }

  public KeptDatabase kept() {
    return kept;
  }

  public ReplicatedState state() {
    return state;
  }

  /** A replica answers reads only after its log, so an engine that is not current never will be. */
  public SqlReply ask(byte[] query) throws RefusedException {
    if (!kept.isCurrent()) {
      kept.rebuild(KeptDatabase.OTHER_HISTORY);
      resume();
    }
    return questions.answer(SqlCommand.decode(query), state);
  }

  /** Executes the next command. */
  public SqlReply order(byte[] command, MessageContext context, Members members) {
    nowMicros = context.timestampMicros();
    try {
      kept.check(nowMicros);
      SqlReply reply = carryOut(command, context, members);
      kept.check(nowMicros);
      return reply;
    } finally {
      resume();
    }
  }

  /** Lets committees' statements go on, on the state as it is now. */
  private void resume() {
    workspaces.resume(kept.isCurrent() ? mastership().standing(nowMicros) : null);
  }

  private SqlReply carryOut(byte[] bytes, MessageContext context, Members members) {
    Outcomes.Name name = Outcomes.Name.of(state.commands + 1, context);
    long now = context.timestampMicros();
    state.sequences.enter(context.batch().numberFloor(), state.commands + 1);
    Transactions transactions =
        new Transactions(workspaces, verification, storage, kept, name, mastership());
    try {
      SqlCommand command = SqlCommand.decode(bytes);
      if (command instanceof SqlCommand.Pin pin) {
        return transactions.pin(
            new TransactionKey(context.client(), pin.transaction()), pin.attempt(), now);
      } else if (questions.isQuestion(command)) {
        return questions.answer(command, state);
      }
      if (!members.equals(state.members)) {
        mastership().follow(members);
      }
      state.commands++;
      boolean changes = command instanceof SqlCommand.Publish || command instanceof SqlCommand.Part;
      if (changes) {
        workspaces.host().expect(state.version + 1);
      }
      boolean remembered = changes && workspaces.isVerified();
      Long expected = remembered ? outcomes.begin(name) : null;
      state.parts.expire(now);
      SqlReply reply =
          outcomes.isSkipped(name) ? skip(command) : execute(transactions, command, context);
      if (state.sequences.hasEndedLease() && !changes) {
        state.version++; // so that later statements wait for this command
      }
      Outcomes.compare(name, expected, transactions.outcome());
      if (remembered && expected == null) {
        outcomes.remember(name, transactions.outcome());
      }
      verification.fingerprints().onExecuted(state.commands, state.lineage);
      if (reply instanceof SqlReply.Verifying && kept.isCurrent()) {
        host.verify(state.commands, context.client());
      }
      return reply;
    } catch (RefusedException e) {
      return malformed(e);
    } catch (DatabaseBroken e) {
      throw new DatabaseBroken(
          e,
          "That was at command "
              + name
              + "; if all replicas keep failing there: "
              + Outcomes.wayOut(name));
    }
  }

  public static SqlReply malformed(RefusedException e) {
    return SqlReply.Failed.of("08P01", e.getMessage());
  }

  private SqlReply skip(SqlCommand command) {
    if (command instanceof SqlCommand.Publish || command instanceof SqlCommand.Part) {
      workspaces.giveWay();
    }
    return SqlReply.Failed.of("57000", "an operator has told the replicas to skip this command");
  }

  private Mastership mastership() {
    return new Mastership(state, self);
  }

  private SqlReply execute(Transactions transactions, SqlCommand command, MessageContext context) {
    long now = context.timestampMicros();
    UUID client = context.client();
    try {
      return switch (command) {
        case SqlCommand.Publish publish -> transactions.publish(publish, context);
        case SqlCommand.Part part -> transactions.publish(part, context);
        case SqlCommand.Reserve reserve -> database.sequences().reserve(reserve);
        case SqlCommand.MoveSequences move -> database.sequences().move(move.moves());
        case SqlCommand.ListSequences list -> Export.of(database.sequences(), list.raisedBy());
        case SqlCommand.RecordLocale locale -> record(locale, context.instance());
        case SqlCommand.SharedLock shared -> state.locks.executeShared(client, shared.lock(), now);
        case SqlCommand.Lock lock -> state.locks.execute(client, lock, now);
        case SqlCommand.Verify _ -> new SqlReply.Verifying(state.commands);
        case SqlCommand.Repair repair -> host.repair(repair);
        case SqlCommand.Replace replace -> {
          mastership().replace(replace.replica(), client, now);
          yield new SqlReply.Done();
        }
        default -> throw new IllegalStateException("a question is no command: " + command);
      };
    } catch (RefusedException e) {
      return malformed(e);
    }
  }

  /** From now on a replica with another locale stops. */
  private SqlReply record(SqlCommand.RecordLocale locale, long instance) {
    if (!verification.isCommon(locale, state.members, instance)) {
      return Verification.NO_COMMON_LOCALE;
    }
    state.locale = locale.digest();
    state.requireLocale(database.locale());
    return new SqlReply.Done();
  }

  /** Ends all transactions in this replica's engine. */
  private void drop() {
    workspaces.endAll();

    verification.awaitReaders();
    verification.fingerprints().forget();
  }

  /** The state as of the last command. */
  public Snapshot snapshot() {
    Snapshot own = state.snapshot();
    Runnable flush = kept.onCheckpoint();
    return out -> {
      flush.run();
      own.writeTo(out);
    };
  }

  /** Leaves the engine to others, and serves no session, until another state is taken up. */
  public void suspend() {
    kept.suspend();
    resume();
  }

  /** Stores and serves a state that the database has been given since {@link #suspend}. */
  public void adopt(ReplicatedState loaded) throws IOException, SQLException, RefusedSql {
    state = loaded;
    state.lineage = ~state.commands;
    try (ScriptJournal journal = new ScriptJournal(storage, state.commands)) {
      new ScriptRows(database, storage, journal).onDefined(List.of(), false);
      journal.finish(new byte[0]);
    }
    ScriptJournal.apply(storage, state.commands, state.rows);
    kept.adopt();
    resume();
  }

  /** Takes up what a snapshot wrote. The store has its rows already. */
  public void restore(DataInputStream in) throws IOException {
    suspend();
    try {
      state = ReplicatedState.read(in);
      storage.quota().load(state.quota.length == 0 ? null : state.quota);
      kept.restore(state);
    } catch (RefusedException | SQLException | IllegalArgumentException e) {
      throw new IOException("the state cannot be taken up: " + e.getMessage(), e);
    } catch (UnreproducibleException e) {
      throw new IOException(e.getMessage(), e);
    }
    resume();
  }

  /** While the state is unverified, no session is served. */
  public void setVerified(boolean verified) {
    kept.setVerified(verified);
    workspaces.setVerified(verified);
    resume();
  }
}
