package dev.lockstep.sql.server;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StateSize;
import dev.lockstep.api.VaryingReplies;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ViewFollower;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.DamageScan;
import dev.lockstep.sql.server.checkpoint.Storage;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.commit.CommandNeeds;
import dev.lockstep.sql.server.commit.OrderedCommands;
import dev.lockstep.sql.server.commit.Outcomes;
import dev.lockstep.sql.server.determinism.RefusedSql;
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
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated service: commits the transactions that committees have run in their {@link
 * Workspaces}, and keeps what the group knows of its databases. All methods belong to the service's
 * thread.
 *
 * <p>Its replies vary with the engine's messages. {@link Outcomes} and {@link Verification} compare
 * what counts.
 */
public final class SqlService
    implements Service,
        AccessControlled,
        DirectQueries,
        ServiceWarnings,
        StateSize,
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

    /**
     * Another start would not help: replaying the log does not give what was acknowledged, or a
     * thread has met an internal error.
     */
    default void onStopped(String reason) {
      onBroken(reason);
    }
  }

  private final int self;

  private final Database database;
  private final Workspaces workspaces;
  private final Verification verification;
  private final Observer observer;

  private final OrderedCommands commands;
  private final Outcomes outcomes;
  private final Storage storage;
  private final DamageScan damageScan;

  /** The view that has ordered the present batch, and its members. */
  private View viewOrNull;

  private volatile Members members;

  private boolean diverged;
  private volatile boolean broken;
  private volatile long commandsDone;

  /**
   * Takes a database over. Its content comes from the group's order.
   *
   * @param self number of this replica
   * @param replicas how many there are, numbered from 0
   * @throws SQLException if the database does not work, or is somebody else's
   */
  SqlService(
      int self,
      int replicas,
      Engine engine,
      Storage storage,
      SqlSettings settings,
      Verification verification,
      Observer observer,
      Outcomes outcomes)
      throws SQLException {
    this.outcomes = outcomes;
    this.storage = storage;
    this.self = self;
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

    engine.control().majorVersion(); // refuses one that is not supported
    database.setLocale(engine.control().locale());
    commands =
        new OrderedCommands(
            self, members, workspaces, storage, verification, outcomes, new Running());
    damageScan = new DamageScan(self, database, commands.kept(), this::onBroken);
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
      discardIfDamaged(e);
      observer.onBroken(e.getMessage());
    }
  }

  private void discardIfDamaged(Throwable failure) {
    if (database.engine().isDamage(failure)) {
      commands.kept().discard();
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

  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    return kind == CallKind.DIRECT ? List.of(Need.all(Need.WRITE)) : CommandNeeds.of(command);
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    try {
      if (!broken) {
        return storage.quota().isCommand(command, context)
            ? storage.quota().execute(command, true, kept -> commands.state().quota = kept)
            : commands.order(command, context, members).encode();
      }
    } catch (DatabaseBroken e) {
      onBroken(e);
    } catch (UnreproducibleException e) {
      broken = true;
      LOG.error("replica {}: {}", self, e.getMessage());
      observer.onStopped(e.getMessage());
    } finally {
      commandsDone = commands.state().commands;
    }
    throw stop();
  }

  /** Any reply would count as an execution that has written nothing to the store. */
  static InternalError stop() {
    return new InternalError("its database does not work");
  }

  private final class Running implements OrderedCommands.Host {
    @Override
    public void verify(long position, UUID client) {
      // Who asks again and again is answered by fewer replicas, or none.
      if (workspaces.isVerified() && verification.hasRoom(client)) {
        EngineTransaction reader = database.begin("", Engine.Patience.UNLIMITED);
        verification.begin(position, client, reader, database.tables(), SqlService.this::onBroken);
        if (members.faults() == 0) {
          damageScan.ask(); // no peer can outvote it
        }
      }
    }

    @Override
    public SqlReply repair(SqlCommand.Repair repair) {
      return SqlService.this.repair(repair);
    }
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
      return storage.quota().isCommand(query, context)
          ? storage.quota().execute(query, false, _ -> {})
          : commands.ask(query).encode();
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
    return null;
  }

  @Override
  public List<String> warnings() {
    return verification.fingerprints().differ() ? List.of(SqlReplica.DIFFERS) : List.of();
  }

  /** Lets it compare fingerprints with its peers and scan its tables. Call it before the start. */
  void hostOn(ServiceHost host) {
    host.runInBackground(
        () -> verification.fingerprints().watch(host, workspaces::isVerified, () -> members));
    host.runInBackground(damageScan::watch);
  }

  DamageScan damageScan() {
    return damageScan;
  }

  @Override
  public long stateBytes() {
    return database.state().rows.bytes(storage.store());
  }

  @Override
  public OptionalLong quotaBytes() {
    return storage.quota().bytes();
  }

  @Override
  public OptionalInt quotaFormat() {
    return storage.quota().format();
  }

  @Override
  public void setQuotaApprovals(ManagedService.Approvals approvals) {
    storage.quota().setApprovals(approvals);
  }

  @Override
  public void setFirstQuota(long bytes) {
    storage.quota().setFirst(bytes);
  }

  @Override
  public String quotaRemedy() {
    return "Delete rows, or raise the quota with 'lockstep quota'.";
  }

  // ---- state --------------------------------------------------------------------------------

  @Override
  public Snapshot snapshot() {
    if (broken) {
      throw new IllegalStateException("the database does not work, so there is no state");
    }
    return commands.snapshot();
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
      throws IOException, SQLException, RefusedSql, MigrationRefused {
    ReplicatedState state = new ReplicatedState(members);
    state.locale = locale.digest();
    load.into(database, state);
    commands.adopt(state);
    commandsDone = state.commands;
  }

  @Override
  public void restore(InputStream content) throws IOException {
    try {
      commands.restore(new DataInputStream(content));
    } catch (IOException e) {
      discardIfDamaged(e);
      throw e;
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
    commands.setVerified(false);
  }

  @Override
  public void onVerified() {
    try {
      commands.setVerified(true);
    } catch (DatabaseBroken e) {
      onBroken(e);
    }
  }

  /** Ends all transactions. The engine stays open. */
  @Override
  public void close() {

    workspaces.close();
    verification.close();
    outcomes.close();
  }
}
