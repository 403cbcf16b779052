package dev.lockstep.sql.server;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VaryingReplies;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ViewFollower;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.Base;
import dev.lockstep.sql.server.checkpoint.TrialLoads;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.commit.CommandNeeds;
import dev.lockstep.sql.server.commit.LoadedCheckpoint;
import dev.lockstep.sql.server.commit.OrderedCommands;
import dev.lockstep.sql.server.commit.Outcomes;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.migration.MigrationLoad;
import dev.lockstep.sql.server.migration.MigrationRefused;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.Members;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.UnreproducibleException;
import dev.lockstep.sql.server.transaction.SpeculationBudget;
import dev.lockstep.sql.server.transaction.Workspaces;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated service: commits the transactions that committees have run in their {@link
 * Workspaces}, and keeps what the group knows of its databases. All methods belong to the service's
 * thread.
 *
 * <p>Its replies vary, with the engine's messages and while a database is broken. {@link Outcomes}
 * and {@link Verification} compare what counts.
 */
public final class SqlService
    implements Service,
        AccessControlled,
        DirectQueries,
        ServiceWarnings,
        VaryingReplies,
        ViewFollower,
        AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SqlService.class);
  private static final long TRIAL_BYTES_MIN = 64L << 20;

  /** What happens to a replica's database that the replica cannot mend by itself. */
  public interface Observer {
    /** The database does not work; nothing that this service says counts any more. */
    void onBroken(String reason);

    /** The database is not what that of the others is, as f+1 of them prove. */
    void onDiverged(String reason);

    /**
     * Another start would not help: replaying the log does not give what was acknowledged, or a
     * thread has met an internal error.
     */
    default void onStopped(String reason) {
      onBroken(reason);
    }
  }

  private final int self;
  private final int replicas;
  private final Database database;
  private final Workspaces workspaces;
  private final Verification verification;
  private final Observer observer;

  private final OrderedCommands commands;
  private final Outcomes outcomes;
  private final SqlSettings settings;
  private final TrialLoads trials;

  private Supplier<Path> trialFolder = () -> Path.of(System.getProperty("java.io.tmpdir"), "trial");
  private Supplier<LoadedCheckpoint> keeping = () -> null;
  private volatile LoadedCheckpoint loadedOrNull;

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

    this.self = self;
    this.replicas = replicas;
    this.verification = verification;
    this.observer = observer;
    database = new Database(engine);
    workspaces =
        new Workspaces(
            self,
            database,
            verification,
            settings,
            SpeculationBudget.ofThisProcess(),
            this::onBroken,
            this::onError);
    verification.reportTo(this::onError);

    members = Members.numbered(replicas, verification.faults());

    database.setLocale(engine.control().locale());
    trials =
        new TrialLoads(
            self, engine.control().majorVersion(), database.locale(), this::load, this::onError);
    commands =
        new OrderedCommands(
            self, members, workspaces, settings, verification, outcomes, new Running());
  }

  Workspaces workspaces() {
    return workspaces;
  }

  /** Commands of the order that the database has done. Any thread. */
  long commandsDone() {
    return commandsDone;
  }

  void onBroken(DatabaseBroken e) {
    if (!broken) {
      broken = true;
      LOG.error("replica {}: {}", self, e.getMessage(), e);
      observer.onBroken(e.getMessage());
    }
  }

  /** A replica that lacks one of its threads would only seem to take part. */
  private void onError(Thread thread, Throwable error) {
    broken = true;
    try {
      LOG.error("replica {}: internal error on {}", self, thread.getName(), error);
    } finally {
      observer.onStopped("internal error on " + thread.getName() + ": " + error);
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

  /** A direct query starts a trial load, which costs as much as a restart. */
  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    return kind == CallKind.DIRECT ? List.of(Need.all(Need.WRITE)) : CommandNeeds.of(command);
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    Base.Entry entry = new Base.Entry(command, context, context.random().nextLong());
    if (broken) {
      return broken().encode();
    }
    try {
      if (loadedOrNull() != null) {
        loadedOrNull.beginIfNew(commandsDone, this::present);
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
      // Who asks again and again is answered by fewer replicas, or none.
      if (workspaces.isVerified() && verification.hasRoom(client)) {
        EngineTransaction reader = database.begin("", Engine.Patience.UNLIMITED);
        verification.begin(position, client, reader, database.tables(), SqlService.this::onBroken);
      }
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

  @Override
  public byte[] executeUnordered(byte[] query, MessageContext context) {
    if (broken) {
      return broken().encode();
    }
    try {
      return commands.ask(query).encode();
    } catch (RefusedException e) {
      return failed("08P01", e.getMessage()).encode();
    } catch (DatabaseBroken e) {
      onBroken(e);
      return broken().encode();
    }
  }

  // ---- verification -------------------------------------------------------------------------

  private SqlReply repair(SqlCommand.Repair repair) {
    if (verification.isReading()) {
      workspaces.endDefinitions(); // the judgement waits for a digest, and that for their locks
    }
    Verification.Judgement judgement = verification.judge(repair, commands.state().members);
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
    if (query.length == SqlCommand.RecordLocale.QUERY_BYTES) {
      byte[] digest = database.locale().bytes();
      return new ByteWriter().bytes(digest).bytes(verification.signLocale(digest)).toByteArray();
    }
    return query.length == Long.BYTES
        ? trials.ask(ByteBuffer.wrap(query).getLong(), this::present).encode()
        : null;
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (verification.fingerprints().differ()) {
      warnings.add(SqlReplica.DIFFERS);
    }
    warnings.addAll(trials.warnings());
    return warnings;
  }

  /** Lets it compare fingerprints with its peers and make trial loads. Call it before the start. */
  public void hostOn(ServiceHost host) {
    keepIn(host::directory, TRIAL_BYTES_MIN);
    host.runInBackground(() -> {
      openTrials();

      verification.fingerprints().watch(host, workspaces::isVerified, () -> members);
    });
  }

  /** Gives it a folder. */
  void keepIn(Supplier<Path> place, long trialBytesMin) {
    trialFolder = () -> place.get().resolve("trial");
    keeping = () -> new LoadedCheckpoint(place.get().resolve("loadable"), trialBytesMin);
  }

  void openTrials() {
    trials.open(trialFolder.get());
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

      trial.database.setLocale(database.locale());
      trial.restore(in);

      TrialLoads.requireSame(trial.snapshot(), checkpoint);
    }
  }

  // ---- state --------------------------------------------------------------------------------

  @Override
  public Snapshot snapshot() {
    if (loadedOrNull != null && loadedOrNull.onCheckpoint()) {
      trials.ask(
          ThreadLocalRandom.current().nextLong(),
          () -> {
            loadedOrNull.onTrial(commandsDone);
            return present();
          },
          loadedOrNull::onLoaded);
    }
    return present();
  }

  /** Whether its database has failed. */
  boolean isBroken() {
    return broken;
  }

  /** Whether all members but f have a locale, so that they can take a migration up alike. */
  boolean isCommon(SqlCommand.RecordLocale locale, long instance) {
    return verification.isCommon(locale, members, instance);
  }

  /** Leaves the engine to an {@link EarlierDatabase}, until a state is restored or adopted. */
  void suspend() {
    commands.suspend();
  }

  /**
   * Takes over what an {@link EarlierDatabase} had. It is suspended, and stays so if this fails.
   */
  void adopt(MigrationLoad load, SqlCommand.RecordLocale locale)
      throws IOException, SQLException, MigrationRefused {
    ReplicatedState state = new ReplicatedState(members);
    state.locale = locale.digest();
    load.into(database, state);
    commands.adopt(state);
    commandsDone = state.commands;
  }

  private Snapshot present() {
    if (broken) {
      throw new IllegalStateException("the database does not work, so there is no state");
    }
    try {
      return commands.snapshot();
    } catch (DatabaseBroken e) {
      onBroken(e);
      throw e;
    }
  }

  @Override
  public void restore(InputStream content) throws IOException {
    try {
      if (loadedOrNull() == null) {
        commands.restore(new DataInputStream(content));
      } else {
        trials.note(loadedOrNull.restore(content, commands));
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

  @Override
  public void onUnverified() {
    workspaces.setVerified(false);
  }

  @Override
  public void onVerified() {
    workspaces.setVerified(true);
  }

  /** Ends all transactions. The engine stays open. */
  @Override
  public void close() {
    trials.close();
    workspaces.close();
    verification.close();
    outcomes.close();
    if (loadedOrNull != null) {
      loadedOrNull.close();
    }
  }
}
