package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.Certificate;
import dev.lockstep.sql.reader.release6.message.Endorsement;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlCommand.Lease;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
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
  private final int replicas;
  private final Database database;
  private final Speculation speculation;
  private final Verification verification;
  private final Outcomes outcomes;
  private final Host host;
  private final OpenTransactions open;
  private final CommandDecoder decoder;
  private final Questions questions;
  private final Bases bases;
  private ReplicatedState state = new ReplicatedState();
  private @Nullable SchemaLease lease;
  private long nowMicros;

  OrderedCommands(
      int self,
      int replicas,
      Speculation speculation,
      SqlSettings settings,
      Verification verification,
      Outcomes outcomes,
      Host host) {
    this.self = self;
    this.replicas = replicas;
    this.speculation = speculation;
    this.verification = verification;
    this.outcomes = outcomes;
    this.host = host;
    database = speculation.database();
    open = new OpenTransactions(speculation, settings);
    decoder = new CommandDecoder(verification);
    questions = new Questions(database, speculation, open);
    bases = new Bases(database, open, settings, state);
  }

  ReplicatedState state() {
    return state;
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
    }
  }

  private SqlReply carryOut(Base.Executed earlier, Members members, boolean replaying) {
    Base.Entry entry = earlier.entry();
    Outcomes.Name name = Outcomes.Name.of(state.commands + 1, entry);
    long now = entry.context().timestampMicros();
    try {
      SqlCommand command =
          decoder.decode(entry.command(), entry.context().instance(), state, members);
      boolean follows =
          database.has(Ability.CHANGING_MEMBERS) && !members.equals(state.membersOrNull());
      if (lease != null && SchemaLease.holdsBack(command)) {
        if (!lease.noticesWaiter(now)) {
          return SchemaLease.refusal(command);
        }
        follows = false; // without the lease it might be a question, which no log holds
      } else if (command instanceof SqlCommand.Pin pin && database.has(Ability.COMMITTEE)) {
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

      boolean remembered = changes && !replaying && speculation.isVerified();
      Long expected = remembered ? outcomes.begin(name) : null;
      Transactions transactions = transactions();
      open.expire(now);
      if (state.version5OrNull != null) {
        state.version5OrNull.parts.expire(now);
      }
      SqlReply reply =
          outcomes.isSkipped(name)
              ? skip(command, entry)
              : execute(transactions, command, entry, members);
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

    } else if (command instanceof Lease) {
      endLease(Lease.Action.ROLL_BACK, entry.context().timestampMicros());
    }
    return SqlReply.Failed.of("57000", "an operator has told the replicas to skip this command");
  }

  private Mastership mastership() {
    return new Mastership(state, self, replicas);
  }

  private Transactions transactions() {
    return new Transactions(speculation, verification, open, bases, state, mastership(), lease);
  }

  private SqlReply execute(
      Transactions transactions, SqlCommand command, Base.Entry entry, Members members) {
    long now = entry.context().timestampMicros();
    UUID client = entry.context().client();
    Plan.Circumstances circumstances = new Plan.Circumstances(now, entry.seed());
    if (lease != null && SchemaLease.holdsBack(command)) {
      if (lease.expiresByWaiter(now)) {
        LOG.warn(
            "replica {}: a transaction of client {} has kept others waiting, and is rolled back",
            self,
            state.grantOrNull().holder().client());
        endLease(Lease.Action.YIELD, now);
      }
      return SchemaLease.refusal(command);
    } else if (lease != null && command instanceof SqlCommand.Commit) {
      return new SqlReply.Failed(SpeculativeTransaction.ENDED.failure());
    } else if (command instanceof Lease use) {
      return use.action() == Lease.Action.TAKE
          ? grant(new TransactionKey(client, use.transaction()), circumstances, use.bytes())
          : useLease(transactions, use, entry.context());
    } else if (command instanceof SqlCommand.Part part && database.has(Ability.COMMITTEE)) {
      return transactions.publish(part, entry.context());
    } else if (command instanceof SqlCommand.Renew renew) {
      return transactions.renew(renew, entry.context(), circumstances);
    } else if (command instanceof SqlCommand.Upgrade) {
      return upgrade(2, changes -> changes.upgrade(now));
    } else if (command instanceof SqlCommand.UpgradeTo3) {
      return upgrade(3, changes -> changes.upgradeTo3(members));
    } else if (command instanceof SqlCommand.UpgradeTo4 upgrade) {
      return upgrade(4, changes -> changes.upgradeTo4(upgrade.locale()));
    } else if (command instanceof SqlCommand.UpgradeTo5) {
      return upgrade(5, SchemaChanges::upgradeTo5);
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

  private SqlReply upgrade(int version, Consumer<SchemaChanges> change) {
    transactions().endAll();
    speculation.abandonSpared();
    change.accept(new SchemaChanges(database, state));
    bases.begin(state);
    LOG.info(
        "replica {}: the group follows version {} of the SQL rules from now on", self, version);
    return new SqlReply.Done();
  }

  /** Executes a command of a transaction, within a lease or without one. */
  private SqlReply transact(
      Transactions transactions,
      SqlCommand command,
      MessageContext context,
      Plan.Circumstances circumstances) {
    UUID client = context.client();
    if (command.rulesVersion() >= 5 && !database.has(Ability.COMMITTEE)) {
      return NO_PART_OF_LEASE;
    } else if (command instanceof SqlCommand.Publish publish) {
      return transactions.publish(publish, context);
    } else if (command instanceof SqlCommand.Pin pin) {
      return transactions.pin(
          new TransactionKey(client, pin.transaction()), pin.attempt(), context.timestampMicros());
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
    if (!database.has(Ability.SCHEMA_LEASE)) {
      return SqlReply.Failed.of("0A000", "only PostgreSQL changes its schema in transactions");
    } else if (SchemaLease.isPausedAt(
        present.timestampMicros(), state.version4OrNull.nextGrantMicros)) {
      return new SqlReply.Deferred();
    }
    Plan.Circumstances circumstances = transactions().takeOver(holder, present);
    if (database.has(Ability.COMMITTEE) && wanted.length == 2 * Long.BYTES) {
      ByteBuffer given = ByteBuffer.wrap(wanted);
      circumstances =
          new Plan.Circumstances(
              Math.max(0, Math.min(given.getLong(), present.timestampMicros() + AHEAD_MICROS_MAX)),
              given.getLong());
    }
    state.version4OrNull.grant = new Version4State.Grant(holder, circumstances);
    state.version4OrNull.interruptions.returnDrawn(holder, database.sequences());
    if (database.has(Ability.COMMITTEE)) {
      speculation.spareReads();
    }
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
    } else if (bases.current().logBytes()
        > SchemaLease.BYTES_MAX + (database.has(Ability.COMMITTEE) ? Certificate.BYTES_MAX : 0)) {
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
    if (database.has(Ability.COMMITTEE)) {
      // Its statements may have been endorsed under definitions that are undone now.
      database.history().add(Set.of(), ++state.version, Endorsement.NO_TENURE);
      database.history().addDefinition(Set.of(), state.version);
      transactions().send(ending.notifications());
    }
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
        state = ReplicatedState.decode(base.head(), database.engine().dialect());
        database.returnTo(state);
        database.locks().begin(state.version);
        replay(base.copyAndRewind(folder.get()), state.membersOrNull());
        speculation.disownAll();

      } catch (IOException | RefusedException | SQLException e) {
        throw new DatabaseBroken("the rows cannot be copied for a checkpoint", e);
      }
    }
    return base.snapshot();
  }

  /** Takes up what a snapshot wrote. The members count only before version 3 of the rules. */
  void restore(DataInputStream in, Members members) throws IOException {
    drop();
    transactions().endAll();
    try {
      state = ReplicatedState.decode(Base.readHead(in), database.engine().dialect());
      new SchemaChanges(database, state).makeAgain();
      Dump.load(database.engine(), database.tables(), in);
      bases.begin(state);
      replay(
          Base.readLog(in, database.has(Ability.RECORDED_ROWS)),
          Objects.requireNonNullElse(state.membersOrNull(), members));
    } catch (RefusedException | RefusedSql | SQLException | IllegalArgumentException e) {
      throw new IOException("the state cannot be taken up: " + e.getMessage(), e);
    } catch (UnreproducibleException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (in.read() >= 0) {
      throw new IOException("something follows the state");
    }
  }

  private void replay(List<Base.Executed> log, Members members) {
    lease = state.grantOrNull() == null ? null : new SchemaLease(database, state);
    Base.doAgain(self, log, each -> order(each, members, true));
  }

  /** Version 2 has the sequences' positions, and version 3 reads rows whatever their OIDs. */
  void finish(Members members) {
    endLease(Lease.Action.ROLL_BACK, nowMicros);
    transactions().endAll();
    if (state.version2OrNull == null) {
      upgrade(2, changes -> changes.upgrade(nowMicros));
    }
    if (state.version3OrNull == null) {
      upgrade(3, changes -> changes.upgradeTo3(members));
    }
  }
}
