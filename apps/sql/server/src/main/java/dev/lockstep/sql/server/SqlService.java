package dev.lockstep.sql.server;

import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VaryingReplies;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ViewFollower;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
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
 *
 * <p>Its replies vary, with the engine's messages and while a database is broken. {@link Outcomes}
 * and {@link Verification} compare what counts.
 */
public final class SqlService
    implements Service,
        DirectQueries,
        ServiceWarnings,
        VaryingReplies,
        ViewFollower,
        AutoCloseable {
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
  private final SqlSettings settings;
  private final TrialLoads trials;
  private ReplicatedState state = new ReplicatedState();
  private boolean replaying;

  /** The view that has ordered the present batch, and its members. */
  private View viewOrNull;

  private volatile Members members;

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
    this.settings = settings;
    trials = new TrialLoads(self, engine.dialect(), this::load);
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
    decoder = new CommandDecoder(verification);
    members = Members.numbered(replicas, verification.faults());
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
  public void enter(View view) {
    if (view != viewOrNull) {
      viewOrNull = view;
      members = Members.of(view);
    }
  }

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
      SqlCommand command =
          decoder.decode(entry.command(), entry.context().instance(), state, members);
      if (questions.isQuestion(command)) {
        return questions.answer(command, entry.context().client(), state);
      }
      if (database.isVersion3() && !replaying && !members.equals(state.membersOrNull())) {
        mastership().follow(members);
        bases.renew(state);
      }
      Base before = bases.current();
      state.commands++;
      long now = entry.context().timestampMicros();
      boolean changes =
          command instanceof SqlCommand.Commit || command instanceof SqlCommand.ExecuteNow;
      boolean remembered = changes && !replaying && speculation.isVerified();
      Long expected = remembered ? outcomes.begin(name) : null;
      Transactions transactions = transactions();
      open.expire(now);
      SqlReply reply =
          outcomes.isSkipped(name) ? skip(command, entry) : execute(transactions, command, entry);
      long outcome = transactions.outcome();
      before.add(outcomes.compare(name, earlier, expected, outcome), transactions.rows());
      if (remembered && expected == null) {
        outcomes.remember(name, outcome);
      }
      bases.renewIfDue(state, now);
      verification
          .fingerprints()
          .onExecuted(state.commands, before.outcomes(), before != bases.current());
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

  /** Says something that no replica says whose database works. */
  private SqlReply broken() {
    return new SqlReply.Broken(self);
  }

  private static SqlReply failed(String sqlState, String message) {
    return SqlReply.Failed.of(sqlState, message);
  }

  private Mastership mastership() {
    return new Mastership(state, self, replicas);
  }

  private Transactions transactions() {
    return new Transactions(speculation, verification, open, bases, state, mastership());
  }

  private SqlReply execute(Transactions transactions, SqlCommand command, Base.Entry entry) {
    long now = entry.context().timestampMicros();
    UUID client = entry.context().client();
    if (command instanceof SqlCommand.Begin begin) {
      return transactions.begin(
          new TransactionKey(client, begin.transaction()), begin.schema(), entry, now);
    } else if (command instanceof SqlCommand.Commit commit) {
      return transactions.commit(
          new TransactionKey(client, commit.transaction()), commit, entry.context());
    } else if (command instanceof SqlCommand.Rollback rollback) {
      open.abandon(new TransactionKey(client, rollback.transaction()));
      return new SqlReply.Done();
    } else if (command instanceof SqlCommand.ExecuteNow execute) {
      return transactions.executeNow(execute, new Plan.Circumstances(now, entry.seed()));
    } else if (command instanceof SqlCommand.Reserve reserve) {
      return transactions.numbers().reserve(reserve);
    } else if (command instanceof SqlCommand.Upgrade) {
      transactions.endAll();
      new SchemaChanges(database, state).upgrade(now);
      bases.begin(state);
      LOG.info("replica {}: the group follows version 2 of the SQL rules from now on", self);
      return new SqlReply.Done();
    } else if (command instanceof SqlCommand.UpgradeTo3) {
      transactions.endAll();
      new SchemaChanges(database, state).upgradeTo3(members);
      bases.begin(state);
      LOG.info("replica {}: the group follows version 3 of the SQL rules from now on", self);
      return new SqlReply.Done();
    } else if (command instanceof SqlCommand.Lock lock) {
      return state.locks.execute(
          client, lock, now, key -> database.locks().release(key, state.version));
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
          .answer(decoder.decode(query, Long.MAX_VALUE, state, members), context.client(), state)
          .encode();
    } catch (RefusedException e) {
      return failed("08P01", e.getMessage()).encode();
    } catch (DatabaseBroken e) {
      onBroken(e);
      return broken().encode();
    }
  }

  // ---- verification -------------------------------------------------------------------------

  private SqlReply repair(SqlCommand.Repair repair) {
    Verification.Judgement judgement = verification.judge(repair, state.membersOrNull());
    if (judgement.diverged() && !diverged) {
      diverged = true;
      LOG.error("replica {}: {}", self, judgement.message());
      observer.onDiverged(judgement.message());
    }
    return judgement.proved()
        ? new SqlReply.Done()
        : failed("22023", "too few replicas have signed this digest");
  }

  @Override
  public byte[] answer(byte[] query, MessageContext context) {
    if (broken) {
      return null;
    }
    if (DirectQueries.isFromPeer(context)) {
      return verification.fingerprints().encode();
    }
    return query.length == Long.BYTES
        ? trials.ask(ByteBuffer.wrap(query).getLong(), this::snapshot).encode()
        : null;
  }

  @Override
  public List<String> warnings() {
    return verification.fingerprints().differ() ? List.of(SqlReplica.DIFFERS) : List.of();
  }

  /** Lets it compare fingerprints with its peers and make trial loads. Call it before the start. */
  void hostOn(ServiceHost host) {
    host.runInBackground(
        () -> {
          trials.open(host.directory().resolve("trial"));
          // Only version 3 proves that all peers know the question.
          verification
              .fingerprints()
              .watch(host, () -> database.isVersion3() && speculation.isVerified(), () -> members);
        });
  }

  /** Loads a checkpoint into a service of its own on another engine. Any thread. */
  private void load(Engine engine, Path checkpoint) throws IOException, SQLException {
    Observer silent =
        new Observer() {
          @Override
          public void onBroken(String reason) {
            // The restore fails.
          }

          @Override
          public void onDiverged(String reason) {
            // It makes no digests, so it finds no difference.
          }
        };
    try (SqlService trial =
            new SqlService(
                self,
                replicas,
                engine,
                settings,
                verification.another(),
                silent,
                outcomes.withoutFile());
        InputStream in = new BufferedInputStream(Files.newInputStream(checkpoint))) {
      trial.restore(in);
      // Before version 3, the partition of a row may depend on the database.
      if (trial.database.isVersion3()) {
        TrialLoads.requireSame(trial.snapshot(), checkpoint);
      }
    }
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
    transactions().endAll();
    verification.fingerprints().forget();
    try {
      Base.Head head = Base.readHead(in);
      state = ReplicatedState.decode(head, database.engine().dialect());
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
    trials.close();
    speculation.close();
    verification.close();
    outcomes.close();
  }
}
