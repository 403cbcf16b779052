package dev.lockstep.sql.server.commit;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.SqlSettings;
import dev.lockstep.sql.server.checkpoint.Base;
import dev.lockstep.sql.server.checkpoint.Bases;
import dev.lockstep.sql.server.checkpoint.Dump;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.Mastership;
import dev.lockstep.sql.server.state.Members;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.SchemaChanges;
import dev.lockstep.sql.server.state.TransactionKey;
import dev.lockstep.sql.server.state.UnreproducibleException;
import dev.lockstep.sql.server.statement.Export;
import dev.lockstep.sql.server.transaction.Workspaces;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/** Holds the replicated state, and executes the commands that change it. Service thread only. */
@NullMarked
public final class OrderedCommands {

  /** What only a running replica does. */
  public interface Host {
    /** Digests the database for a client. */
    void verify(long position, UUID client);

    SqlReply repair(SqlCommand.Repair repair);

    /** A command was executed for the first time. */
    void onExecuted(Base.Executed command);
  }

  private final int self;
  private final Database database;
  private final Workspaces workspaces;
  private final Verification verification;
  private final Outcomes outcomes;
  private final Host host;

  private final Questions questions;
  private final Bases bases;
  private ReplicatedState state;

  private long nowMicros;

  public OrderedCommands(
      int self,
      Members founders,
      Workspaces workspaces,
      SqlSettings settings,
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
    database.clear(state);
    questions = new Questions(database);
    bases = new Bases(database, settings, state);
    resume();
  }

  public ReplicatedState state() {
    return state;
  }

  public SqlReply ask(byte[] query) throws RefusedException {
    return questions.answer(SqlCommand.decode(query), state);
  }

  /**
   * Executes the next command.
   *
   * @param earlier the command, with its outcome if a checkpoint holds one
   */
  public SqlReply order(Base.Executed earlier, Members members, boolean replaying) {
    try {
      return carryOut(earlier, members, replaying);
    } finally {
      nowMicros = earlier.entry().context().timestampMicros();
      resume();
    }
  }

  /** Lets committees' statements go on, on the state as it is now. */
  private void resume() {
    workspaces.resume(mastership().standing(nowMicros));
  }

  private SqlReply carryOut(Base.Executed earlier, Members members, boolean replaying) {
    Base.Entry entry = earlier.entry();
    Outcomes.Name name = Outcomes.Name.of(state.commands + 1, entry);
    long now = entry.context().timestampMicros();
    state.sequences.enter(entry.context().batch().numberFloor(), state.commands + 1);
    try {
      SqlCommand command = SqlCommand.decode(entry.command());
      if (command instanceof SqlCommand.Pin pin) {
        return transactions()
            .pin(
                new TransactionKey(entry.context().client(), pin.transaction()),
                pin.attempt(),
                now);
      } else if (questions.isQuestion(command)) {
        return questions.answer(command, state);
      }
      if (!members.equals(state.members)) {
        mastership().follow(members);
        bases.renew(state);
      }
      Base before = bases.current();
      state.commands++;
      boolean changes = command instanceof SqlCommand.Publish || command instanceof SqlCommand.Part;
      if (changes) {
        workspaces.host().expect(state.version + 1);
      }
      boolean remembered = changes && !replaying && workspaces.isVerified();
      Long expected = remembered ? outcomes.begin(name) : null;
      Transactions transactions = transactions();

      state.parts.expire(now);
      SqlReply reply =
          outcomes.isSkipped(name) ? skip(command) : execute(transactions, command, entry);

      if (state.sequences.hasEndedLease() && !changes) {
        state.version++; // so that later statements wait for this command
      }
      long outcome = transactions.outcome();
      Base.Executed executed = outcomes.compare(name, earlier, expected, outcome);
      before.add(executed, transactions.rows());
      if (remembered && expected == null) {
        outcomes.remember(name, outcome);
      }
      bases.renewIfDue(state, now);
      verification
          .fingerprints()
          .onExecuted(state.commands, before.outcomes(), before != bases.current());
      if (!replaying) {
        host.onExecuted(executed);
        if (reply instanceof SqlReply.Verifying) {
          host.verify(state.commands, entry.context().client());
        }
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

  private Transactions transactions() {
    return new Transactions(workspaces, verification, bases, state, mastership());
  }

  private SqlReply execute(Transactions transactions, SqlCommand command, Base.Entry entry) {
    MessageContext context = entry.context();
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

    bases.retireAndAwait();
    verification.awaitReaders();
    verification.fingerprints().forget();
  }

  /** The state as of the last command. */
  public Snapshot snapshot() {
    Snapshot rows = bases.current().snapshot();
    AtomicInteger copies = workspaces.host().copies();
    return new Snapshot() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        copies.incrementAndGet();
        try {
          rows.writeTo(out);
        } finally {
          copies.decrementAndGet();
        }
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  /** Leaves the engine to others, and serves no session, until another state is taken up. */
  public void suspend() {
    drop();
    workspaces.resume(null);
  }

  /** Serves a state that the database has been given since {@link #suspend}. */
  public void adopt(ReplicatedState loaded) {
    state = loaded;
    bases.begin(state);
    resume();
  }

  /** Takes up what a snapshot wrote. */
  public void restore(DataInputStream in) throws IOException {
    drop();
    try {
      state = ReplicatedState.decode(Base.readHead(in));
      new SchemaChanges(database, state).makeAgain();
      Dump.load(database.engine(), database.tables(), in);
      bases.begin(state);
      replay(Base.readLog(in), state.members);
    } catch (RefusedException | RefusedSql | SQLException | IllegalArgumentException e) {
      throw new IOException("the state cannot be taken up: " + e.getMessage(), e);
    } catch (UnreproducibleException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (in.read() >= 0) {
      throw new IOException("something follows the state");
    }
    resume();
  }

  private void replay(List<Base.Executed> log, Members members) {

    Base.doAgain(self, log, each -> order(each, members, true));
  }
}
