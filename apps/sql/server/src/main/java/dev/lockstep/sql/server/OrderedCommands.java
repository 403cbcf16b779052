package dev.lockstep.sql.server;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lease;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.RefusedSql;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the replicated state, and executes the commands that change it. Service thread only. */
@NullMarked
final class OrderedCommands {
  private static final Logger LOG = LoggerFactory.getLogger(SqlService.class);

  private static final SqlReply NO_PART_OF_LEASE =
      SqlReply.Failed.of("08P01", "this command cannot be part of a lease");

  /** What only a running replica does. */
  interface Host {
    /** Digests the database for a client. */
    void verify(long position, UUID client);

    SqlReply repair(SqlCommand.Repair repair);

    /** A command was executed for the first time. */
    void onExecuted(Base.Executed command);
  }

  /** A time that a client has from the replicas' clocks may be ahead of the group's. */
  private static final long AHEAD_MICROS_MAX = 60_000_000;

  private final int self;
  private final Database database;
  private final Speculation speculation;
  private final Verification verification;
  private final Outcomes outcomes;
  private final Host host;
  private final OpenTransactions open;
  private final Questions questions;
  private final Bases bases;
  private ReplicatedState state;
  private @Nullable SchemaLease lease;
  private long nowMicros;

  OrderedCommands(
      int self,
      Members founders,
      Speculation speculation,
      SqlSettings settings,
      Verification verification,
      Outcomes outcomes,
      Host host)
      throws SQLException {
    this.self = self;

    this.speculation = speculation;
    this.verification = verification;
    this.outcomes = outcomes;
    this.host = host;
    database = speculation.database();
    open = new OpenTransactions(speculation, settings);
    state = new ReplicatedState(founders);
    database.clear(state);
    questions = new Questions(database, speculation, open);
    bases = new Bases(database, open, settings, state);
    resume();
  }

  ReplicatedState state() {
    return state;
  }

  List<Need> needs(byte[] command) {
    return CommandNeeds.of(command, lease);
  }

  SqlReply ask(byte[] query, UUID client) throws RefusedException {
    return questions.answer(SqlCommand.decode(query), client, state);
  }

  /**
   * Executes the next command.
   *
   * @param earlier the command, with its outcome if a checkpoint holds one
   */
  SqlReply order(Base.Executed earlier, Members members, boolean replaying) {
    try {
      return carryOut(earlier, members, replaying);
    } finally {
      nowMicros = earlier.entry().context().timestampMicros();
      resume();
    }
  }

  /** Lets committees' statements go on, on the state as it is now. */
  private void resume() {
    speculation.workspaces().resume(mastership().standing(nowMicros), lease);
  }

  private SqlReply carryOut(Base.Executed earlier, Members members, boolean replaying) {
    Base.Entry entry = earlier.entry();
    Outcomes.Name name = Outcomes.Name.of(state.commands + 1, entry);
    long now = entry.context().timestampMicros();
    state.sequences.enter(entry.context().batch().numberFloor());
    try {
      SqlCommand command = SqlCommand.decode(entry.command());
      boolean follows = !members.equals(state.members);
      if (lease != null && SchemaLease.holdsBack(command)) {
        if (!lease.noticesWaiter(now)) {
          return SchemaLease.refusal(command);
        }
        follows = false; // without the lease it might be a question, which no log holds
      } else if (command instanceof SqlCommand.Pin pin) {
        return transactions()
            .pin(
                new TransactionKey(entry.context().client(), pin.transaction()),
                pin.attempt(),
                now);
      } else if (questions.isQuestion(command)) {
        return questions.answer(command, entry.context().client(), state);
      }
      if (follows) {
        endLease(Lease.Action.YIELD, now);
        mastership().follow(members);
        bases.renew(state);
      }
      Base before = bases.current();
      state.commands++;
      boolean changes =
          command instanceof SqlCommand.Commit
              || command instanceof SqlCommand.Publish
              || command instanceof SqlCommand.Part
              || command instanceof SqlCommand.ExecuteNow
              || command instanceof Lease;
      if (changes) {
        speculation.workspaces().host().expect(state.version + 1);
      }
      boolean remembered = changes && !replaying && speculation.isVerified();
      Long expected = remembered ? outcomes.begin(name) : null;
      Transactions transactions = transactions();
      open.expire(now);
      state.parts.expire(now);
      SqlReply reply =
          outcomes.isSkipped(name) ? skip(command, entry) : execute(transactions, command, entry);
      if (command instanceof SqlCommand.ExecuteNow || command instanceof Lease) {
        speculation.workspaces().endDrain();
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
      throw new DatabaseBroken(e, name);
    }
  }

  static SqlReply malformed(RefusedException e) {
    return SqlReply.Failed.of("08P01", e.getMessage());
  }

  private SqlReply skip(SqlCommand command, Base.Entry entry) {
    if (command instanceof SqlCommand.Commit commit) {
      open.abandon(new TransactionKey(entry.context().client(), commit.transaction()));
    } else if (command instanceof SqlCommand.Publish || command instanceof SqlCommand.Part) {
      speculation.workspaces().giveWay();
    } else if (command instanceof Lease) {
      endLease(Lease.Action.ROLL_BACK, entry.context().timestampMicros());
    }
    return SqlReply.Failed.of("57000", "an operator has told the replicas to skip this command");
  }

  private Mastership mastership() {
    return new Mastership(state, self);
  }

  private Transactions transactions() {
    return new Transactions(speculation, verification, open, bases, state, mastership(), lease);
  }

  private SqlReply execute(Transactions transactions, SqlCommand command, Base.Entry entry) {
    long now = entry.context().timestampMicros();
    UUID client = entry.context().client();
    Plan.Circumstances circumstances = new Plan.Circumstances(now, entry.seed());
    if (lease != null && SchemaLease.holdsBack(command)) {
      if (lease.expiresByWaiter(now)) {
        LOG.warn(
            "replica {}: a transaction of client {} has kept others waiting, and is rolled back",
            self,
            state.grant.holder().client());
        endLease(Lease.Action.YIELD, now);
      }
      return SchemaLease.refusal(command);
    } else if (lease != null && command instanceof SqlCommand.Commit) {
      return new SqlReply.Failed(SpeculativeTransaction.ENDED.failure());
    } else if (command instanceof Lease use) {
      return use.action() == Lease.Action.TAKE
          ? grant(new TransactionKey(client, use.transaction()), circumstances, use.bytes())
          : useLease(transactions, use, entry.context());
    } else if (command instanceof SqlCommand.Part part) {
      return transactions.publish(part, entry.context());
    } else if (command instanceof SqlCommand.RecordLocale locale) {
      return record(locale, entry.context().instance());
    } else if (command instanceof SqlCommand.SharedLock shared) {
      return state.locks.executeShared(
          client, shared.lock(), now, key -> database.locks().release(key, state.version));
    } else if (command instanceof SqlCommand.Lock lock) {
      return state.locks.execute(
          client, lock, now, key -> database.locks().release(key, state.version));
    } else if (command instanceof SqlCommand.Verify) {
      return new SqlReply.Verifying(state.commands);
    } else if (command instanceof SqlCommand.Repair repair) {
      return host.repair(repair);
    }
    return transact(transactions, command, entry.context(), circumstances);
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

  /** Executes a command of a transaction, within a lease or without one. */
  private SqlReply transact(
      Transactions transactions,
      SqlCommand command,
      MessageContext context,
      Plan.Circumstances circumstances) {
    UUID client = context.client();
    if (command instanceof SqlCommand.Publish publish) {
      return transactions.publish(publish, context);
    } else if (command instanceof SqlCommand.Pin pin) {
      return transactions.pin(
          new TransactionKey(client, pin.transaction()), pin.attempt(), context.timestampMicros());
    } else if (command instanceof SqlCommand.MoveSequences move) {
      return database.sequences().move(move.moves());
    } else if (command instanceof SqlCommand.AskDrawn && lease != null) {
      return new SqlReply.HasDrawn(database.sequences().taken());
    } else if (command instanceof SqlCommand.Replace replace) {
      mastership().replace(replace.replica(), client, context.timestampMicros());
      return new SqlReply.Done();
    } else if (command instanceof SqlCommand.Begin begin) {
      return transactions.begin(
          new TransactionKey(client, begin.transaction()),
          begin.schema(),
          circumstances,
          context.timestampMicros());
    } else if (command instanceof SqlCommand.BeginRead begin) {
      return questions.beginRead(
          new TransactionKey(client, begin.transaction()), begin.schema(), state, circumstances);
    } else if (command instanceof SqlCommand.Commit commit
        && (lease == null || commit.claims().size() == 1)) {
      return transactions.commit(new TransactionKey(client, commit.transaction()), commit, context);
    } else if (command instanceof SqlCommand.Rollback rollback) {
      open.abandon(new TransactionKey(client, rollback.transaction()));
      return new SqlReply.Done();
    } else if (command instanceof SqlCommand.ExecuteNow execute) {
      return transactions.executeNow(execute, circumstances);
    } else if (command instanceof SqlCommand.Reserve reserve) {
      return transactions.numbers().reserve(reserve);
    } else if (command instanceof SqlCommand.Suspect suspect) {
      if (suspect.epoch() == state.epoch) {
        mastership().suspect(client, context.timestampMicros());
      }
      return new SqlReply.Master(mastership().master(), state.epoch);
    }
    return NO_PART_OF_LEASE;
  }

  /**
   * @param wanted the time and the seed that the holder asks for, or nothing
   */
  private SqlReply grant(TransactionKey holder, Plan.Circumstances present, byte[] wanted) {
    if (SchemaLease.isPausedAt(present.timestampMicros(), state.nextGrantMicros)) {
      return new SqlReply.Deferred();
    }
    Plan.Circumstances circumstances = transactions().takeOver(holder, present);
    if (wanted.length == 2 * Long.BYTES) {
      ByteBuffer given = ByteBuffer.wrap(wanted);
      circumstances =
          new Plan.Circumstances(
              Math.max(0, Math.min(given.getLong(), present.timestampMicros() + AHEAD_MICROS_MAX)),
              given.getLong());
    }
    state.grant = new ReplicatedState.Grant(holder, circumstances);
    state.interruptions.returnDrawn(holder, database.sequences());
    speculation.spareReads();
    transactions().endAll();
    bases.begin(state);
    lease = new SchemaLease(database, state);
    return new SqlReply.Done();
  }

  private SqlReply useLease(Transactions transactions, Lease command, MessageContext context) {
    SchemaLease held = lease;
    long now = context.timestampMicros();
    if (held == null
        || !held.isHeldBy(new TransactionKey(context.client(), command.transaction()))) {
      return SchemaLease.LOST;
    } else if (bases.current().logBytes() > SchemaLease.BYTES_MAX + (Certificate.BYTES_MAX)) {
      endLease(Lease.Action.ROLL_BACK, now);
      return SqlReply.Failed.of(
          "54000",
          "the transaction has more than 64 MiB of statements and rows, and was rolled back; do it in parts");
    }
    byte[] carried = held.hear(command);
    return switch (command.action()) {
      case RUN -> runInLease(transactions, carried, context, held.circumstances(command.index()));
      case SAVEPOINT, RELEASE, ROLL_BACK_TO -> {
        transactions.endOpen();
        yield held.savepoint(command.action(), command.index());
      }
      case COMMIT, ROLL_BACK, YIELD -> {
        transactions.changed(Effect.NONE, now);
        yield endLease(command.action(), now);
      }
      default -> held.isWanted() ? new SqlReply.Deferred() : new SqlReply.Done();
    };
  }

  private SqlReply runInLease(
      Transactions transactions,
      byte[] bytes,
      MessageContext context,
      Plan.Circumstances circumstances) {
    try {
      SqlCommand command = SqlCommand.decode(bytes);
      if (command instanceof SqlCommand.Begin
          || command instanceof SqlCommand.BeginRead
          || command instanceof SqlCommand.Pin
          || command instanceof SqlCommand.Publish
          || command instanceof SqlCommand.ExecuteNow) {
        transactions.endOpen(); // they share one connection
      }
      return transact(transactions, command, context, circumstances);
    } catch (RefusedException e) {
      return malformed(e);
    }
  }

  private SqlReply endLease(Lease.Action action, long now) {
    SchemaLease ending = lease;
    if (ending == null) {
      return SchemaLease.LOST;
    }
    transactions().endOpen();
    lease = null;
    SqlReply reply = ending.end(action, now);
    speculation.resumeReads();
    // Its statements may have been endorsed under definitions that are undone now.
    database.history().add(Set.of(), ++state.version, Endorsement.NO_TENURE);
    database.history().addDefinition(state.version);
    transactions().send(ending.notifications());
    bases.renew(state);
    return reply;
  }

  /** Ends all transactions in this replica's engine. */
  void drop() {
    transactions().endOpen();
    speculation.abandonSpared();
    verification.fingerprints().forget();
    if (lease != null) {
      lease.drop();
      lease = null;
    }
  }

  /**
   * The state as of the last command. A lease locks and rewrites the tables from which that is
   * read. So the first checkpoint during one undoes it, copies the rows to a file in the folder,
   * and repeats it.
   */
  Snapshot snapshot(Supplier<Path> folder) {
    Base base = bases.current();
    if (lease != null && !base.isCopied()) {
      try {
        drop();
        state = ReplicatedState.decode(base.head());
        database.returnTo(state);
        database.locks().begin(state.version);
        replay(base.copyAndRewind(folder.get()), state.members);
        speculation.disownAll();
        resume();
      } catch (IOException | RefusedException | SQLException e) {
        throw new DatabaseBroken("the rows cannot be copied for a checkpoint", e);
      }
    }
    return base.snapshot();
  }

  /** Leaves the engine to others, and serves no session, until another state is taken up. */
  void suspend() {
    drop();
    transactions().endAll();
    speculation.workspaces().resume(null, null);
  }

  /** Serves a state that the database has been given since {@link #suspend}. */
  void adopt(ReplicatedState loaded) {
    state = loaded;
    bases.begin(state);
    resume();
  }

  /** Takes up what a snapshot wrote. */
  void restore(DataInputStream in) throws IOException {
    drop();
    transactions().endAll();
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
    lease = state.grant == null ? null : new SchemaLease(database, state);
    Base.doAgain(self, log, each -> order(each, members, true));
  }
}
