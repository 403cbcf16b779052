package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.view.View;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.server.EarlierDatabase;
import dev.lockstep.sql.server.SqlService.Observer;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.UUID;
import java.util.function.Supplier;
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
public final class SqlService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SqlService.class);

  private final int self;
  private final int replicas;
  private final Database database;
  private final Speculation speculation;
  private final Verification verification;

  private final Observer observer;
  private final OrderedCommands commands;
  private final Outcomes outcomes;
  private final SqlSettings settings;
  private Supplier<Path> folder = () -> Path.of(System.getProperty("java.io.tmpdir"));
  private Supplier<LoadedCheckpoint> keeping = () -> null;
  private volatile LoadedCheckpoint loadedOrNull;

  /** The view that has ordered the present batch, and its members. */
  private View viewOrNull;

  private volatile Members members;

  private boolean diverged;
  private volatile boolean broken;
  private volatile long commandsDone;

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

    this.self = self;
    this.replicas = replicas;
    this.verification = verification;
    this.observer = observer;
    database = new Database(engine);
    speculation =
        new Speculation(
            self,
            database,
            verification,
            settings,
            SpeculationBudget.ofThisProcess(),
            this::onBroken);
    engine.clear();
    database.refresh();

    members = Members.numbered(replicas, verification.faults());

    if (engine.controlOrNull() != null) {
      database.setLocale(engine.controlOrNull().locale());
    }

    commands =
        new OrderedCommands(
            self, replicas, speculation, settings, verification, outcomes, new Running());
  }

  private void onBroken(DatabaseBroken e) {
    if (!broken) {
      broken = true;
      LOG.error("replica {}: {}", self, e.getMessage(), e);
      observer.onBroken(e.getMessage());
    }
  }

  // ---- commands -----------------------------------------------------------------------------

  public void enter(View view) {
    if (view != viewOrNull) {
      viewOrNull = view;
      members = Members.of(view);
    }
  }

  public byte[] executeOrdered(byte[] command, MessageContext context) {
    Base.Entry entry = new Base.Entry(command, context, context.random().nextLong());
    if (broken) {
      return broken().encode();
    }
    try {
      if (loadedOrNull() != null) {
        loadedOrNull.beginIfNew(this::present);
      }
      return commands.order(new Base.Executed(entry, 0, -1), members, false).encode();
    } catch (DatabaseBroken e) {
      onBroken(e);
      return broken().encode();
    } catch (UnreproducibleException e) {
      broken = true;
      LOG.error("replica {}: {}", self, e.getMessage());
      observer.onStopped(e.getMessage());
      return broken().encode();
    }
  }

  private final class Running implements OrderedCommands.Host {
    @Override
    public void verify(long position, UUID client) {
      // The reader tells no digests.
    }

    @Override
    public SqlReply repair(SqlCommand.Repair repair) {
      return SqlService.this.repair(repair);
    }

    @Override
    public void onExecuted(Base.Executed command) {
      commandsDone = commands.state().commands;
      if (loadedOrNull != null) {
        loadedOrNull.add(command, members);
      }
    }
  }

  private LoadedCheckpoint loadedOrNull() {
    if (loadedOrNull == null) {
      loadedOrNull = keeping.get();
    }
    return loadedOrNull;
  }

  /** Says something that no replica says whose database works. */
  private SqlReply broken() {
    return new SqlReply.Broken(self);
  }

  private static SqlReply failed(String sqlState, String message) {
    return SqlReply.Failed.of(sqlState, message);
  }

  // ---- verification -------------------------------------------------------------------------

  private SqlReply repair(SqlCommand.Repair repair) {
    Verification.Judgement judgement = verification.judge(repair, commands.state().membersOrNull());
    if (judgement.diverged() && !diverged) {
      diverged = true;
      LOG.error("replica {}: {}", self, judgement.message());
      observer.onDiverged(judgement.message());
    }
    return judgement.proved()
        ? new SqlReply.Done()
        : failed("22023", "too few replicas have signed this digest");
  }

  /**
   * Gives it a folder. A trial on H2 takes the replica's heap, so only PostgreSQL has regular ones.
   */
  void keepIn(Supplier<Path> place, long trialBytesMin) {
    folder = place;
    if (database.engine().dialect() == Dialect.POSTGRESQL) {
      keeping = () -> new LoadedCheckpoint(place.get().resolve("loaded"), trialBytesMin);
    }
  }

  // ---- state --------------------------------------------------------------------------------

  public Snapshot snapshot() {
    if (loadedOrNull != null) {
      loadedOrNull.onCheckpoint();
    }
    return present();
  }

  private Snapshot present() {
    if (broken) {
      throw new IllegalStateException("the database does not work, so there is no state");
    }
    try {
      return commands.snapshot(folder);
    } catch (DatabaseBroken e) {
      onBroken(e);
      throw e;
    } catch (UnreproducibleException e) {
      onBroken(new DatabaseBroken("a lease cannot be repeated", e));
      throw e;
    }
  }

  public void restore(InputStream content) throws IOException {
    try {
      if (loadedOrNull() == null) {
        commands.restore(new DataInputStream(content), members);
      } else {
        loadedOrNull.restore(content, commands, members);
      }
    } catch (DatabaseBroken e) {
      onBroken(e);
      throw new IOException(e.getMessage(), e);
    }
    commandsDone = commands.state().commands;
    if (broken) {
      throw new IOException("the database failed while the state was taken up");
    }
  }

  /** Ends all transactions. The engine stays open. */
  @Override
  public void close() {

    speculation.close();
    verification.close();
    outcomes.close();
    if (loadedOrNull != null) {
      loadedOrNull.close();
    }
  }

  /** Undoes what is not committed, and follows at least version 3. No command may follow. */
  public FinishedDatabase finish() {
    commands.finish(members);
    return new FinishedDatabase(database);
  }

  /** One that replays the log of a replica. The engine stays the caller's. */
  public static SqlService of(Engine engine, EarlierDatabase.Host host) throws SQLException {
    Verification verification =
        new Verification(host.self(), host.faults(), host.clusterAt(), host.checker());
    SqlService service =
        new SqlService(
            host.self(),
            host.founders(),
            engine,
            SqlSettings.defaults(),
            verification,
            host.observer(),
            new Outcomes(host.data().orElse(null), host.skipped()));
    service.keepIn(host::folder, Long.MAX_VALUE);
    return service;
  }

  /** Whether the outcomes of the next commands may be remembered. */
  public void setVerified(boolean verified) {
    speculation.setVerified(verified);
  }
}
