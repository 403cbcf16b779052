package dev.lockstep.sql.server;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.SpeculativeTransaction.Beginning;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated service: begins transactions, commits those whose results the group finds too, and
 * keeps what the group knows of its databases (Byzantium, thesis section 6.1). All methods belong
 * to the service's thread.
 *
 * <p>A transaction's snapshot is fixed where its BEGIN is ordered. Its steps come to {@link
 * Speculation}, and again with its COMMIT. A replica that has done just these steps with just these
 * results commits what it has; any other does them now, on the same snapshot, with nothing in the
 * way. Both come to the same: what a transaction reads follows from its snapshot, and what it
 * writes nobody else has written since, or the engine would have refused it. Steps whose results no
 * lock guards are done again by all.
 */
public final class SqlService implements Service, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SqlService.class);

  /** What happens to a replica's database that the replica cannot mend by itself. */
  public interface Observer {
    /** The database does not work; nothing that this service says counts any more. */
    void onBroken(String reason);

    /** The database is not what that of the others is, as f+1 of them prove. */
    void onDiverged(String reason);

    /** Replaying the log does not give what was acknowledged; another start would not help. */
    default void onUnreproducible(String reason) {
      onBroken(reason);
    }
  }

  private final int self;
  private final int replicas;
  private final Database database;
  private final Speculation speculation;
  private final Verification verification;
  private final Observer observer;
  private final OpenTransactions open;
  private final CommandDecoder decoder;
  private final Questions questions;
  private final Bases bases;
  private final Outcomes outcomes;
  private ReplicatedState state = new ReplicatedState();
  private boolean replaying;

  /** Of the command that is being executed; see {@link Outcomes}. */
  private long outcome;

  private boolean diverged;
  private volatile boolean broken;
  private volatile long commandsDone;

  /**
   * Takes a database over, and empties it: its content comes from the group's order.
   *
   * @param self number of this replica
   * @param replicas how many there are, numbered from 0
   * @throws SQLException if the database does not work, or is somebody else's
   */
  public SqlService(
      int self,
      int replicas,
      Engine engine,
      SqlSettings settings,
      Verification verification,
      Observer observer)
      throws SQLException {
    this(self, replicas, engine, settings, verification, observer, new Outcomes(null, Set.of()));
  }

  SqlService(
      int self,
      int replicas,
      Engine engine,
      SqlSettings settings,
      Verification verification,
      Observer observer,
      Outcomes outcomes)
      throws SQLException {
    this.outcomes = outcomes;
    this.self = self;
    this.replicas = replicas;
    this.verification = verification;
    this.observer = observer;
    database = new Database(engine);
    speculation =
        new Speculation(self, database, SpeculationBudget.ofThisProcess(), this::onBroken);
    engine.clear();
    database.refresh();
    open = new OpenTransactions(speculation, settings);
    decoder = new CommandDecoder(verification, replicas);
    questions = new Questions(database, speculation, open);
    bases = new Bases(database, open, settings, state);
  }

  Speculation speculation() {
    return speculation;
  }

  /** Commands of the order that the database has done. Any thread. */
  long commandsDone() {
    return commandsDone;
  }

  private void onBroken(DatabaseBroken e) {
    if (!broken) {
      broken = true;
      LOG.error("replica {}: {}", self, e.getMessage(), e);
      observer.onBroken(e.getMessage());
    }
  }

  // ---- commands -----------------------------------------------------------------------------

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    Base.Entry entry = new Base.Entry(command, context, context.random().nextLong());
    try {
      return ordered(new Base.Executed(entry, 0, -1)).encode();
    } catch (UnreproducibleException e) {
      broken = true;
      LOG.error("replica {}: {}", self, e.getMessage());
      observer.onUnreproducible(e.getMessage());
      return broken().encode();
    }
  }

  /**
   * @param earlier the command, with its outcome if a checkpoint holds one
   */
  private SqlReply ordered(Base.Executed earlier) {
    if (broken) {
      return broken();
    }
    Base.Entry entry = earlier.entry();
    Outcomes.Name name = Outcomes.Name.of(state.commands + 1, entry);
    try {
      SqlCommand command = decoder.decode(entry.command(), entry.context().instance(), state);
      if (questions.isQuestion(command)) {
        return questions.answer(command, entry.context().client(), state);
      }
      Base before = bases.current();
      state.commands++;
      long now = entry.context().timestampMicros();
      boolean changes =
          command instanceof SqlCommand.Commit || command instanceof SqlCommand.ExecuteNow;
      boolean remembered = changes && !replaying && speculation.isVerified();
      Long expected = remembered ? outcomes.begin(name) : null;
      outcome = Outcomes.NOTHING;
      open.expire(now);
      SqlReply reply =
          outcomes.isSkipped(name) ? skip(command, entry) : execute(command, entry, now);
      before.add(outcomes.compare(name, earlier, expected, outcome));
      if (remembered && expected == null) {
        outcomes.remember(name, outcome);
      }
      bases.renewIfDue(state, now);
      commandsDone = state.commands;
      return reply;
    } catch (RefusedException e) {
      return failed("08P01", e.getMessage());
    } catch (DatabaseBroken e) {
      onBroken(new DatabaseBroken(e, name));
      return broken();
    }
  }

  private SqlReply skip(SqlCommand command, Base.Entry entry) {
    if (command instanceof SqlCommand.Commit commit) {
      open.abandon(new TransactionKey(entry.context().client(), commit.transaction()));
    }
    return failed("57000", "an operator has told the replicas to skip this command");
  }

  private void changed(long checksum, long now) {
    state.version++;
    outcome = Outcomes.committed(checksum);
    if (database.isVersion2()) {
      state.version2OrNull.changedMicros = now;
    }
  }

  private Numbers numbers() {
    return database.isVersion2() ? database.sequences() : new Counters(database, state.counters);
  }

  /** Says something that no replica says whose database works. */
  private SqlReply broken() {
    return new SqlReply.Broken(self);
  }

  private static SqlReply failed(String sqlState, String message) {
    return SqlReply.Failed.of(sqlState, message);
  }

  private static SqlReply noSchema(String name) {
    return new SqlReply.Failed(Refusals.noSchema(name).failure());
  }

  private SqlReply execute(SqlCommand command, Base.Entry entry, long now) {
    UUID client = entry.context().client();
    if (command instanceof SqlCommand.Begin begin) {
      return begin(new TransactionKey(client, begin.transaction()), begin.schema(), entry, now);
    } else if (command instanceof SqlCommand.Commit commit) {
      return commit(new TransactionKey(client, commit.transaction()), commit, entry.context());
    } else if (command instanceof SqlCommand.Rollback rollback) {
      open.abandon(new TransactionKey(client, rollback.transaction()));
      return new SqlReply.Done();
    } else if (command instanceof SqlCommand.ExecuteNow execute) {
      return executeNow(execute, new Plan.Circumstances(now, entry.seed()));
    } else if (command instanceof SqlCommand.Reserve reserve) {
      return numbers().reserve(reserve);
    } else if (command instanceof SqlCommand.Upgrade) {
      endAllTransactions();
      new SchemaChanges(database, state).upgrade(now);
      bases.begin(state);
      LOG.info("replica {}: the group follows version 2 of the SQL rules from now on", self);
      return new SqlReply.Done();
    } else if (command instanceof SqlCommand.Lock lock) {
      return state.locks.execute(client, lock, now);
    } else if (command instanceof SqlCommand.Suspect suspect) {
      if (suspect.epoch() == state.epoch) {
        mastership().suspect(client, now);
      }
      return new SqlReply.Master(mastership().master(), state.epoch);
    } else if (command instanceof SqlCommand.Verify) {
      // Who asks again and again is answered by fewer replicas, or none.
      if (!replaying && speculation.isVerified() && verification.hasRoom(client)) {
        EngineTransaction reader = database.begin("", Engine.Patience.SHORT);
        verification.begin(state.commands, client, reader, database.tables(), this::onBroken);
      }
      return new SqlReply.Verifying(state.commands);
    } else if (command instanceof SqlCommand.Repair repair) {
      return repair(repair);
    }
    throw new IllegalStateException("a command that is not known: " + command);
  }

  @Override
  public byte[] executeUnordered(byte[] query, MessageContext context) {
    if (broken) {
      return broken().encode();
    }
    try {
      return questions
          .answer(decoder.decode(query, Long.MAX_VALUE, state), context.client(), state)
          .encode();
    } catch (RefusedException e) {
      return failed("08P01", e.getMessage()).encode();
    } catch (DatabaseBroken e) {
      onBroken(e);
      return broken().encode();
    }
  }

  // ---- transactions -------------------------------------------------------------------------

  private Mastership mastership() {
    return new Mastership(state, self, replicas);
  }

  private SqlReply begin(TransactionKey key, String schema, Base.Entry entry, long now) {
    if (bases.isDraining()) {
      return new SqlReply.Deferred();
    }
    if (open.get(key) != null) {
      return failed("25001", "the transaction has begun already");
    }
    if (!database.hasSchema(schema)) {
      return noSchema(schema);
    }
    SqlReply refusal = open.refusal(key.client());
    if (refusal != null) {
      return refusal;
    }
    speculation.endRead(key); // nobody could end one whose name is taken
    Plan.Circumstances circumstances = new Plan.Circumstances(now, entry.seed());
    EngineTransaction transaction = database.begin(schema, Engine.Patience.LONG);
    Beginning beginning =
        new Beginning(key, transaction, schema, circumstances, false, 0, state.commands);
    open.add(key, new OpenTransactions.Open(speculation.begin(beginning), now, state.version));
    return new SqlReply.Begun(now, mastership().master(), state.epoch);
  }

  private SqlReply commit(TransactionKey key, SqlCommand.Commit command, MessageContext context) {
    long now = context.timestampMicros();
    OpenTransactions.Open ending = open.get(key);
    if (ending == null) {
      return new SqlReply.Failed(SpeculativeTransaction.ENDED.failure());
    }
    Beginning beginning = ending.transaction().beginning();
    boolean vouched =
        !command.written().isEmpty()
            || !Weights.areLimited(database, beginning.schema(), command.claims());
    if (vouched
        && !verification.isVouchedFor(
            key.client(), beginning.position(), command, context.instance())) {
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
    Commit.Verdict verdict = commit.carryOut();
    if (verdict == Commit.Verdict.FALSE) {
      // Somebody lies: the master, or this client. It is believed as often as others are.
      mastership().suspect(key.client(), now);
    }
    if (verdict == Commit.Verdict.CHANGED) {
      changed(commit.checksum(), now);
    }
    return verdict.failureOrNull() == null
        ? new SqlReply.Committed(state.version)
        : new SqlReply.Failed(verdict.failureOrNull());
  }

  private SqlReply executeNow(SqlCommand.ExecuteNow execute, Plan.Circumstances circumstances) {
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
          return define(changes, definition, circumstances.timestampMicros());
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
      changed(immediate.checksum(), circumstances.timestampMicros());
    }
    // An error may name the first bad row, and replies must be equal. The master's alone will do.
    return result.failureOrNull() == null || Weights.failsAlike(database, execute.schema(), step)
        ? new SqlReply.Result(result)
        : new SqlReply.Failed(SqlFailure.untried());
  }

  /**
   * Tables change while nobody uses them: all open transactions are rolled back, on all replicas.
   */
  private SqlReply define(SchemaChanges changes, SchemaChanges.Prepared definition, long now) {
    endAllTransactions();
    SqlReply reply = new SqlReply.Result(Immediate.NOTHING_DONE);
    try {
      definition.make();
      changed(0, now);
    } catch (RefusedSql e) {
      reply = new SqlReply.Failed(e.failure());
    } catch (DatabaseBroken e) {
      throw e;
    } catch (SQLException e) {
      if (database.engine().kindOf(e) == Engine.FailureKind.FATAL) {
        throw new DatabaseBroken("a definition failed", e);
      }
      reply = failed(e.getSQLState() == null ? "42000" : e.getSQLState(), database.messageOf(e));
    } catch (RuntimeException | StackOverflowError e) {
      reply = new SqlReply.Failed(TransactionRun.stumbled(e));
    }
    changes.settle();
    bases.begin(state);
    return reply;
  }

  private void endAllTransactions() {
    open.abandonAll();
    speculation.abandonAll();
    bases.retireAndAwait();
    verification.awaitReaders();
  }

  // ---- verification -------------------------------------------------------------------------

  private SqlReply repair(SqlCommand.Repair repair) {
    Verification.Judgement judgement = verification.judge(repair);
    if (judgement.diverged() && !diverged) {
      diverged = true;
      LOG.error("replica {}: {}", self, judgement.message());
      observer.onDiverged(judgement.message());
    }
    return judgement.proved()
        ? new SqlReply.Done()
        : failed("22023", "too few replicas have signed this digest");
  }

  // ---- state --------------------------------------------------------------------------------

  @Override
  public Snapshot snapshot() {
    if (broken) {
      throw new IllegalStateException("the database does not work, so there is no state");
    }
    return bases.current().snapshot();
  }

  @Override
  public void restore(InputStream content) throws IOException {
    DataInputStream in = new DataInputStream(content);
    endAllTransactions();
    try {
      Base.Head head = Base.readHead(in);
      state =
          ReplicatedState.decode(
              head.state(),
              head.version2() ? new Version2State(database.engine().dialect()) : null);
      new SchemaChanges(database, state).makeAgain();
      Dump.load(database.engine(), database.tables(), in);
    } catch (RefusedException | RefusedSql | SQLException e) {
      throw new IOException("the state cannot be taken up: " + e.getMessage(), e);
    } catch (DatabaseBroken e) {
      onBroken(e);
      throw new IOException(e.getMessage(), e);
    }
    bases.begin(state);
    replaying = true;
    try {
      Base.doAgain(self, Base.readLog(in, database.isVersion2()), this::ordered);
    } catch (UnreproducibleException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      replaying = false;
    }
    commandsDone = state.commands;
    if (in.read() >= 0) {
      throw new IOException("something follows the state");
    }
    if (broken) {
      throw new IOException("the database failed while the state was taken up");
    }
  }

  @Override
  public void onUnverified() {
    speculation.setVerified(false);
  }

  @Override
  public void onVerified() {
    speculation.setVerified(true);
  }

  /** Ends all transactions. The engine stays open. */
  @Override
  public void close() {
    speculation.close();
    verification.close();
    outcomes.close();
  }
}
