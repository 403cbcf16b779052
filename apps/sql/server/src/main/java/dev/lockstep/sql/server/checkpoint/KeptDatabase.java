package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.config.DurableFile;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.CommitMark;
import dev.lockstep.sql.server.engine.PostgresMarks;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.StoredRows;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the engine's database across starts. The engine stores a {@link CommitMark} with each
 * verdict, and is flushed before each checkpoint. So a start finds it at its checkpoint or ahead of
 * it, and takes the verdicts from the marks until the log has caught up. An engine with any other
 * history is rebuilt from the store. Service thread only, unless a method says otherwise.
 */
@NullMarked
public final class KeptDatabase {
  private static final Logger LOG = LoggerFactory.getLogger(KeptDatabase.class);

  /**
   * Has a random number that is part of all tags. It ties the engine to this data folder, and is
   * written only once the state from which the engine was built is verified.
   */
  private static final String SALT = "database-salt";

  /**
   * A start may fall back to the checkpoint before the newest, and the newest may not be complete.
   */
  private static final int CHECKPOINTS_KEPT = 3;

  public static final String OTHER_HISTORY = "it has commits that this log does not lead to";

  private static final long INSTALLATION = (long) PostgresMarks.installation() << Integer.SIZE;

  private final int self;
  private final Database database;
  private final Storage storage;
  private final Runnable emptying;

  /** Held while the engine and the state may disagree. */
  private final ReentrantLock changing = new ReentrantLock();

  /**
   * Held while the engine is replaced. A script may wait for the checkpoint thread, but this does
   * not.
   */
  private final ReentrantLock replacing = new ReentrantLock();

  /** The verdicts that the engine has beyond the state. */
  private final Deque<CommitMark> ahead = new ArrayDeque<>();

  /** The positions of the last checkpoints. */
  private final Deque<Long> checkpoints = new ArrayDeque<>();

  private volatile boolean isCurrent;
  private volatile long rebuilds;
  private boolean isVerified = true;
  private boolean isFollowing;
  private long salt;

  /** The version of an unverified state from which the engine was built; else -1. */
  private long provisionalSince = -1;

  /**
   * @param emptying ends all transactions in the engine
   */
  public KeptDatabase(int self, Database database, Storage storage, Runnable emptying) {
    this.self = self;
    this.database = database;
    this.storage = storage;
    this.emptying = emptying;
  }

  /** Whether the engine has exactly the commits of the state, so that it may serve. Any thread. */
  public boolean isCurrent() {
    return isCurrent;
  }

  /**
   * Begins with the empty state. A checkpoint may follow, so an engine with marks is left alone.
   */
  public void start(ReplicatedState empty) throws SQLException {
    database.setState(empty);
    List<CommitMark> marks = marks();
    if (marks.isEmpty()) {
      rebuildOrThrow("it is new");
    } else {
      follow(marks);
      isFollowing = isCurrent; // a restore or a repair may still replace the data folder
    }
  }

  /** Takes up the state of a checkpoint, whose rows the store has. */
  public void restore(ReplicatedState state) throws SQLException {
    suspend();
    database.setState(state);
    state.requireLocale(database.locale());
    if (!isVerified) {
      rebuildOrThrow("the state has come from a peer");
    } else if (!follow(marks())) {
      rebuildOrThrow("it is missing, damaged or not that of this checkpoint");
    }
  }

  /** Leaves the engine to others, until {@link #restore} or {@link #adopt}. */
  public void suspend() {
    changing.lock();
    try {
      isCurrent = false;
      rebuilds++;
    } finally {
      changing.unlock();
    }
    isFollowing = false;
    provisionalSince = -1;
    ahead.clear();
    checkpoints.clear();
    emptying.run();
  }

  /** None unless this data folder has made the engine. */
  private List<CommitMark> marks() throws SQLException {
    try {
      salt = Long.parseLong(Files.readString(storage.folder().resolve(SALT)).strip());
    } catch (IOException | NumberFormatException e) {
      return List.of();
    }
    return database.engine().marks().all();
  }

  /** Indexes follow the locale, and another release may need other functions in the engine. */
  private long tag(long lineage) {
    return lineage ^ salt ^ database.locale().digest().hashCode() ^ INSTALLATION;
  }

  /** Returns whether the engine has passed through the present state. */
  private boolean follow(List<CommitMark> marks) throws SQLException {
    long own = tag(database.state().lineage);
    ahead.clear();
    marks.stream().dropWhile(each -> each.tag() != own).forEach(ahead::add);
    isFollowing = ahead.poll() != null;
    if (isFollowing && ahead.isEmpty()) {
      onCaughtUp();
    }
    return isFollowing;
  }

  private void onCaughtUp() throws SQLException {
    database.resume();
    new Rebuild(self, database, storage.store()).unlogged();
    isCurrent = true;
  }

  /** Before and after each command. An engine whose next verdict is overdue has another history. */
  public void check(long nowMicros) {
    if (isCurrent) {
      return;
    }
    try {
      if (!isFollowing) {
        follow(marks());
      }
    } catch (SQLException e) {
      throw new DatabaseBroken("the database cannot be read", e);
    }
    CommitMark next = ahead.peek();
    if (!isCurrent
        && (next == null
            || next.timeMicros() < nowMicros
            || next.position() <= database.state().commands)) {
      rebuild(OTHER_HISTORY);
    }
  }

  /** Makes the engine current, whatever it has. */
  public void rebuild(String reason) {
    try {
      rebuildOrThrow(reason);
    } catch (SQLException e) {
      throw new DatabaseBroken("the database cannot be rebuilt", e);
    }
  }

  private void rebuildOrThrow(String reason) throws SQLException {
    suspend();
    if (!database.state().definitions().isEmpty()) {
      LOG.info(
          "replica {}: rebuilding its database from {} stored rows, because {}",
          self,
          storage.store().size(),
          reason);
    }
    replacing.lock();
    try {
      new Rebuild(self, database, storage.store()).all();
      adopt();
    } catch (RefusedSql e) {
      throw new SQLException(e.getMessage(), "22000", e);
    } finally {
      replacing.unlock();
    }
  }

  /** The engine has just been given the present state. */
  public void adopt() throws SQLException {
    ReplicatedState state = database.state();
    salt = new SecureRandom().nextLong();
    database.engine().marks().add(new CommitMark(state.commands, 0, tag(state.lineage)));
    database.engine().marks().flush(0);
    provisionalSince = state.version;
    isFollowing = true;
    isCurrent = true;
    if (isVerified) {
      vouch();
    }
  }

  private void vouch() {
    provisionalSince = -1;
    try {
      DurableFile.write(Files.createDirectories(storage.folder()).resolve(SALT), salt + "\n");
    } catch (IOException e) {
      throw new DatabaseBroken("the service's folder cannot be written", e);
    }
  }

  /**
   * Rows are written to the engine and the store alike, so the engine is right if the store is. But
   * a definition can remove a forged part of the state and leave its traces in the engine.
   */
  public void setVerified(boolean verified) {
    isVerified = verified;
    if (verified && provisionalSince >= 0) {
      if (database.history().hasDefinitionSince(provisionalSince)) {
        rebuild("the schema has changed before the state was verified");
      } else {
        vouch();
      }
    }
  }

  /** The engine is damaged, so the next start makes it anew. Any thread. */
  public void discard() {
    database.engine().discard();
    try {
      Files.deleteIfExists(storage.folder().resolve(SALT));
    } catch (IOException e) {
      LOG.warn("replica {}: {} cannot be removed", self, SALT, e);
    }
  }

  /**
   * Carries a commit out, or takes the verdict that the engine has on it.
   *
   * @param key tells it from other commits at the present position
   * @param execute commits it to the engine with a mark, and to the store; else says why not
   * @param repeat does all that but the engine's part, or else nothing and returns false
   * @param failed the reply if it has failed before
   * @return why it is not committed, if it is not
   */
  public @Nullable SqlReply commit(
      long key,
      long nowMicros,
      Function<CommitMark, @Nullable SqlReply> execute,
      BooleanSupplier repeat,
      SqlReply failed) {
    ReplicatedState state = database.state();
    long ifFailed =
        (Long.rotateLeft(state.lineage, 31) + key + state.commands) * 0x9E3779B97F4A7C15L;
    long ifCommitted = ~ifFailed;
    CommitMark known = ahead.poll();
    changing.lock();
    try {
      boolean hasFailed = known != null && known.tag() == tag(ifFailed);
      if (hasFailed
          || (known != null && known.tag() == tag(ifCommitted) && repeat.getAsBoolean())) {
        state.lineage = hasFailed ? ifFailed : ifCommitted;
        if (ahead.isEmpty()) {
          onCaughtUp();
        }
        return hasFailed ? failed : null;
      } else if (known != null) {
        rebuildOrThrow(
            known.tag() == tag(ifCommitted) ? "a journal is missing or damaged" : OTHER_HISTORY);
      }
      SqlReply failure = execute.apply(new CommitMark(state.commands, nowMicros, tag(ifCommitted)));
      if (failure != null) {
        database.engine().marks().add(new CommitMark(state.commands, nowMicros, tag(ifFailed)));
      }
      state.lineage = failure == null ? ifCommitted : ifFailed;
      return failure;
    } catch (SQLException e) {
      throw new DatabaseBroken("the database failed at a commit", e);
    } finally {
      changing.unlock();
    }
  }

  /**
   * The present state is for a checkpoint. Returns what must run before that is complete, on any
   * thread.
   */
  public Runnable onCheckpoint() {
    checkpoints.add(database.state().commands);
    if (checkpoints.size() > CHECKPOINTS_KEPT) {
      checkpoints.remove();
    }
    long keptFrom = checkpoints.size() == CHECKPOINTS_KEPT ? checkpoints.getFirst() : 0;
    long rebuildsThen = rebuilds;
    return () -> flush(keptFrom, rebuildsThen);
  }

  /** A failure can only make the next start rebuild the engine. */
  private void flush(long keptFrom, long rebuildsThen) {
    if (replacing.tryLock()) {
      try {
        if (rebuilds == rebuildsThen) {
          database.engine().marks().flush(keptFrom);
          ScriptJournal.removeUpTo(storage, keptFrom);
        }
      } catch (SQLException | IOException e) {
        LOG.warn("replica {}: its database cannot be flushed: {}", self, e.getMessage());
      } finally {
        replacing.unlock();
      }
    }
  }

  /** Looks at the engine and the state between two commits. */
  interface Look<T> {
    @Nullable T at(StoredRows rows, long rebuilds) throws SQLException;
  }

  /** Null unless the engine is current. Any thread. */
  <T> @Nullable T look(Look<T> look) throws SQLException, InterruptedException {
    changing.lockInterruptibly();
    try {
      return isCurrent ? look.at(database.state().rows, rebuilds) : null;
    } finally {
      changing.unlock();
    }
  }
}
