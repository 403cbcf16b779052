package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Position;
import dev.lockstep.sql.server.engine.CommitMark;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.PostgresWorkspaces;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.statement.Export;
import dev.lockstep.sql.server.statement.StatementEffect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One transaction on one replica of its committee: an engine transaction, and the chain of the
 * effects that it holds. One thread at a time, but others may ask for its session while it is
 * prepared. The monitor keeps them apart.
 */
@NullMarked
public final class Workspace {
  /**
   * The transaction after one more effect.
   *
   * @param closed see {@link StatementEffect#closed}, for all its effects
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Link(byte[] digest, long heapBytes, Set<String> closed) {}

  /** One of the engine's, with the last call, the count of the effects and the schema before it. */
  private record Savepoint(int call, int count, WorkspaceSchema schema) {}

  /** Each depth makes another text of a statement for the engine to prepare. */
  private static final int DEPTH_AHEAD_MAX = 8;

  private final PostgresWorkspaces engines;
  private final WorkspaceHost host;
  private final List<Link> chain = new ArrayList<>();

  private final List<Savepoint> savepoints = new ArrayList<>();
  private final WorkspaceSchema committed;
  private volatile WorkspaceSchema schema;
  private volatile @Nullable PostgresWorkspace engine;
  private long snapshot = Header.NO_SNAPSHOT;
  private int lastCall = Position.NO_CALL;

  /** Whether the server has ended its session. */
  private volatile boolean lacksLocks;

  /** The replica's at the first effect. */
  private long tenure;

  /** Its cursor ends with any rollback. */
  private @Nullable Export export;

  private long aliveNanos = System.nanoTime();

  public Workspace(Database database, WorkspaceHost host) {
    engines = database.workspaces();
    committed = WorkspaceSchema.of(database);
    schema = committed;
    chain.add(new Link(Certificate.start(), 0, Set.of()));
    this.host = host;
  }

  /** Takes the snapshot on which all its statements run. */
  void pin(long version) throws SQLException {
    engine = engines.pin();
    snapshot = version;
  }

  long snapshot() {
    return snapshot;
  }

  /** Any thread. */
  public @Nullable PostgresWorkspace engineOrNull() {
    return engine;
  }

  int count() {
    return chain.size() - 1;
  }

  public byte[] digest() {
    return chain.get(count()).digest;
  }

  public WorkspaceSchema schema() {
    return schema;
  }

  /** The sum of {@link StatementEffect#heapBytes}. */
  long heapBytes() {
    return chain.getLast().heapBytes;
  }

  /** The replica's at the first effect. */
  long tenure() {
    return tenure;
  }

  Export export() {
    export =
        export == null
            ? new Export(schema.database(), Objects.requireNonNull(engine).transaction())
            : export;
    return export;
  }

  /** None if its session has ended. */
  public Set<String> lockedTables() {
    try {
      return engine == null ? Set.of() : engine.tables();
    } catch (SQLException e) {
      return Set.of();
    }
  }

  boolean mayHoldLocks() {
    return !savepoints.isEmpty();
  }

  /** Whether it has effects, and is not known to have lost their locks. */
  public boolean hasTenure() {
    return count() > 0 && !lacksLocks;
  }

  /**
   * Whether it has had all its locks until now, and so has every transaction of this tenure whose
   * commit may be on its way. Until {@link #withdraw}, those that prepare later make sure of that
   * again.
   */
  public boolean prepare() {
    host.prepared().add(this);
    long now = System.nanoTime();
    if (!hasTenure() || !wasAliveAt(now)) {
      withdraw();
      return false;
    }
    host.prepared().forEach(each -> each.endTenureUnlessAliveAt(now));
    return tenure == host.tenure();
  }

  /** Before locks are freed although its client may still commit it. */
  void giveUpLocks() {
    if (hasTenure() && isPrepared()) {
      host.endTenure();
    }
  }

  private boolean isPrepared() {
    return host.prepared().contains(this);
  }

  /** Its client will not commit it without preparing it again, or the tenure has ended. */
  synchronized void withdraw() {
    host.prepared().remove(this);
  }

  private synchronized void endTenureUnlessAliveAt(long nanos) {
    if (isPrepared() && !wasAliveAt(nanos)) {
      host.endTenure();
      withdraw();
    }
  }

  /** One question to the session serves all who have been waiting for the answer. */
  private synchronized boolean wasAliveAt(long nanos) {
    if (!lacksLocks && aliveNanos - nanos <= 0) {
      aliveNanos = System.nanoTime();
      lacksLocks = !Objects.requireNonNull(engine).isAlive();
    }
    return !lacksLocks;
  }

  /** Undoes the calls after a position; false if it does not have the effects before it. */
  boolean moveTo(Position position) throws SQLException {
    int count = position.count();
    if (count < 0
        || count > count()
        || !Arrays.equals(chain.get(count).digest, position.digest())) {
      return false;
    } else if (position.call() >= lastCall) {
      return count == count();
    }
    int depth = depthAt(position.call());
    if (depth == 0 || position.call() == Position.NO_CALL) {
      if (count == 0) {
        undoAll();
      }
      return count == 0;
    } else if (savepoints.get(depth - 1).count != count) {
      return false;
    }
    savepoints.subList(depth, savepoints.size()).clear();
    undoStatement();
    return true;
  }

  /** How many savepoints were set before anything that has followed a call. */
  private int depthAt(int call) {
    int depth = savepoints.size();
    while (depth > 0 && savepoints.get(depth - 1).call > call) {
      depth--;
    }
    return depth;
  }

  /**
   * The engine, with a savepoint to which {@link #undoStatement} returns.
   *
   * @param wanted see {@link Position#savepoints}
   */
  public PostgresWorkspace begin(String path, boolean readsCommitted, List<Integer> wanted)
      throws SQLException {
    PostgresWorkspace open = engine == null ? engines.open(path, readsCommitted) : engine;
    engine = open;
    if (!savepoints.isEmpty() && savepoints.getLast().call == lastCall) {
      return open;
    }
    int depth =
        wanted.stream()
            .filter(call -> call < lastCall)
            .max(Integer::compare)
            .map(this::depthAt)
            .orElse(0);
    if (depth < savepoints.size()) {
      open.release(depth);
      savepoints.subList(depth, savepoints.size()).clear();
    }
    open.savepoint(savepoints.size());
    savepoints.add(new Savepoint(lastCall, count(), schema));
    return open;
  }

  /**
   * A text that follows a statement and sets the savepoint for the next one, which saves a round
   * trip. It may be empty. If it is not, {@link #onSavepointAhead} must follow {@link #onDone}.
   */
  String savepointAhead() {
    return savepoints.size() < DEPTH_AHEAD_MAX
        ? PostgresWorkspace.thenSavepoint(savepoints.size())
        : "";
  }

  void onSavepointAhead() {
    savepoints.add(new Savepoint(lastCall, count(), schema));
  }

  /** Returns to the last savepoint. */
  void undoStatement() throws SQLException {
    int depth = savepoints.size() - 1;
    export = null;
    Objects.requireNonNull(engine).rollBackTo(depth);
    chain.subList(savepoints.getLast().count + 1, chain.size()).clear();
    schema = savepoints.getLast().schema;
    lastCall = savepoints.getLast().call;
  }

  /** The statement that was just run stands, with its locks. */
  public void onDone(int call) {
    lastCall = Math.max(call, lastCall + 1);
  }

  int lastCall() {
    return lastCall;
  }

  /** The tables that its effects have {@linkplain StatementEffect#closed closed}. */
  Set<String> closed() {
    return chain.getLast().closed;
  }

  /** Adds the effect of that statement. */
  public void add(byte[] effect, long heapBytes, Set<String> closed, WorkspaceSchema after) {
    schema = after;
    if (schema.isChanged()) {
      host.onDefined(this);
    }
    tenure = count() == 0 ? host.tenure() : tenure;
    chain.add(
        new Link(
            Certificate.link(digest(), effect),
            heapBytes() + heapBytes,
            closed.isEmpty()
                ? closed()
                : Stream.concat(closed().stream(), closed.stream()).collect(Collectors.toSet())));
  }

  /** Frees its locks. Only a pinned snapshot stays. */
  void undoAll() {
    withdraw();
    PostgresWorkspace open = engine;
    if (open == null || snapshot == Header.NO_SNAPSHOT) {
      end();
      return;
    }
    try {
      open.rewind();
      forget();
    } catch (SQLException e) {
      end();
    }
  }

  public synchronized void commit(CommitMark mark) throws SQLException {
    try {
      Objects.requireNonNull(engine).commit(mark);
    } catch (SQLException e) {
      host.endTenure();
      throw e;
    } finally {
      withdraw();
      end();
    }
  }

  /** The order may still write its rows if it is prepared. */
  public void end() {
    endTenureUnlessAliveAt(System.nanoTime());
    withdraw();
    PostgresWorkspace open = engine;
    engine = null;
    snapshot = Header.NO_SNAPSHOT;
    forget();
    if (open != null) {
      open.rollback();
    }
  }

  private void forget() {
    chain.subList(1, chain.size()).clear();
    savepoints.clear();
    lastCall = Position.NO_CALL;
    export = null;
    schema = committed;

    lacksLocks = false;
  }
}
