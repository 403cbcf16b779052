package dev.lockstep.sql.reader.release6.server.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Random;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import org.h2.api.DatabaseEventListener;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.tx.TransactionStore;
import org.h2.mvstore.type.DataType;
import org.h2.schema.Sequence;
import org.h2.util.DateTimeUtils;
import org.h2.util.SmallLRUCache;
import org.h2.value.ValueTimestampTimeZone;
import org.h2.value.VersionedValue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The private fields of H2 that Lockstep uses. Check them when H2's version changes. */
@NullMarked
final class H2Internals {
  private static final VarHandle TIME =
      field(SessionLocal.class, "currentTimestamp", ValueTimestampTimeZone.class);

  /** From which H2 takes the time again after a commit. */
  private static final VarHandle COMMAND_START =
      field(SessionLocal.class, "commandStartOrEnd", Instant.class);

  private static final VarHandle RANDOM = field(SessionLocal.class, "random", Random.class);

  private static final VarHandle PLANS =
      field(SessionLocal.class, "queryCache", SmallLRUCache.class);

  // Sequence.modify would check the cache size, which overflows for INCREMENT BY -1.
  private static final VarHandle BASE = field(Sequence.class, "baseValue", long.class);
  private static final VarHandle MARGIN = field(Sequence.class, "margin", long.class);
  private static final VarHandle CYCLE = field(Sequence.class, "cycle", Sequence.Cycle.class);

  /** The iterator of an index's cursor; primary and secondary indexes have a class each. */
  private static final ClassValue<Field> ITERATOR =
      new ClassValue<>() {
        @Override
        protected Field computeValue(Class<?> cursor) {
          return finalField(cursor.getName(), "it");
        }
      };

  private static final Field MERGE_ORDER =
      finalField("org.h2.mvstore.tx.TransactionMap$RepeatableIterator", "keyType");

  private static final Field STRING_CACHE = finalField("org.h2.util.StringUtils", "softCache");

  private static final VarHandle CHUNK_WRITER =
      field(FileStore.class, "bufferSaveExecutor", ThreadPoolExecutor.class);

  private static final VarHandle UNDO_LOGS =
      field(TransactionStore.class, "undoLogs", MVMap[].class);

  private static final String UNDO_RECORD = "org.h2.mvstore.tx.Record";
  private static final Field UNDO_MAP = finalField(UNDO_RECORD, "mapId");
  private static final Field UNDO_KEY = finalField(UNDO_RECORD, "key");
  private static final Field UNDO_VALUE = finalField(UNDO_RECORD, "oldValue");

  private static final VarHandle COMMITTING =
      field(TransactionStore.class, "committingTransactions", AtomicReference.class);

  private static final Field COMMIT_COUNTER =
      finalField("org.h2.mvstore.tx.VersionedBitSet", "version");

  private H2Internals() {}

  private static Field finalField(String owner, String name) {
    try {
      Field field = Class.forName(owner).getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (ReflectiveOperationException e) {
      throw otherVersion(e);
    }
  }

  private static IllegalStateException otherVersion(ReflectiveOperationException cause) {
    return new IllegalStateException(
        "this is not the version of H2 that Lockstep was built with", cause);
  }

  /** Makes a descending cursor that has not moved yet merge its rows in descending order. */
  @SuppressWarnings("unchecked")
  static void mergeDescending(Cursor cursor) {
    try {
      Object iterator = ITERATOR.get(cursor.getClass()).get(cursor);
      if (MERGE_ORDER.getDeclaringClass().isInstance(iterator)) {
        DataType<Object> keys = (DataType<Object>) MERGE_ORDER.get(iterator);
        // The iterator calls nothing but compare.
        InvocationHandler inverse = (proxy, method, pair) -> keys.compare(pair[1], pair[0]);
        MERGE_ORDER.set(
            iterator,
            Proxy.newProxyInstance(
                DataType.class.getClassLoader(), new Class<?>[] {DataType.class}, inverse));
      }
    } catch (IllegalAccessException e) {
      throw otherVersion(e);
    }
  }

  private static VarHandle field(Class<?> owner, String name, Class<?> type) {
    try {
      return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
          .findVarHandle(owner, name, type);
    } catch (ReflectiveOperationException e) {
      throw otherVersion(e);
    }
  }

  /** Empties a session's own caches of plans. A closed connection has no session. */
  static void dropPlans(@Nullable SessionLocal session) {
    if (session != null) {
      PLANS.set(session, (SmallLRUCache<?, ?>) null);
      session.clearViewIndexCache();
      session.getViewIndexCache(true).clear(); // that of derived tables
    }
  }

  /** Unlike H2's own {@code clearCache}, this is safe while statements run. */
  static void clearStringCache() {
    try {
      if (STRING_CACHE.get(null) instanceof Reference<?> cache) {
        cache.clear();
      }
    } catch (IllegalAccessException e) {
      throw otherVersion(e);
    }
  }

  /**
   * Has the thread that serializes pages write them too, before it releases them. H2 reads the
   * length of a page of megabytes from the file, even if the page still waits to be written.
   */
  static void writeBeforeRelease(MVStore store) {
    FileStore<?> file = store.getFileStore();
    if (file != null && CHUNK_WRITER.get(file) instanceof ThreadPoolExecutor writer) {
      writer.shutdown(); // H2 then waits for its queue, and runs further tasks in the caller
    }
  }

  /** The undo log of a session's transaction, by the ids of its operations. */
  @SuppressWarnings("unchecked")
  static MVMap<Long, ?> undoLog(SessionLocal session) {
    TransactionStore store = session.getDatabase().getStore().getTransactionStore();
    return ((MVMap<Long, ?>[]) UNDO_LOGS.get(store))[session.getTransaction().getId()];
  }

  /** Reads a value of an {@link #undoLog}. H2's public view of it lacks the operation's id. */
  static H2UndoLog.Entry undoEntry(Object value) {
    try {
      return new H2UndoLog.Entry(
          UNDO_MAP.getInt(value), UNDO_KEY.get(value), (VersionedValue<?>) UNDO_VALUE.get(value));
    } catch (IllegalAccessException e) {
      throw otherVersion(e);
    }
  }

  /**
   * H2 casts its counter of commits to an int, and fails them once that overflows. The counter only
   * orders the recovery of a file, which a replica never opens again, so it may start over. If a
   * concurrent commit undoes that, the next call repeats it.
   */
  static void wrapCommitCounter(TransactionStore store) {
    Object committing = ((AtomicReference<?>) COMMITTING.get(store)).get();
    try {
      if (COMMIT_COUNTER.getLong(committing) > Integer.MAX_VALUE / 2) {
        COMMIT_COUNTER.setLong(committing, 0);
      }
    } catch (IllegalAccessException e) {
      throw otherVersion(e);
    }
  }

  /** Makes a sequence give a value next, or none. */
  static void move(Sequence sequence, @Nullable Long next) {
    long base = next == null ? sequence.getStartValue() : next;
    synchronized (sequence) {
      BASE.set(sequence, base);
      MARGIN.set(sequence, base);
      if (sequence.getCycle() != Sequence.Cycle.CYCLE) {
        CYCLE.set(sequence, next == null ? Sequence.Cycle.EXHAUSTED : Sequence.Cycle.NO_CYCLE);
      }
    }
  }

  /** Sets a session's time until its next commit, and seeds its random numbers. */
  static void freeze(SessionLocal session, long timeMicros, long seed) {
    Instant time = Instant.EPOCH.plus(timeMicros, ChronoUnit.MICROS);
    TIME.set(session, DateTimeUtils.currentTimestamp(session.currentTimeZone(), time));
    random(session).start(timeMicros, seed);
  }

  /** The session's generator, which replaces H2's own. */
  static StatementRandom random(SessionLocal session) {
    if (!(session.getRandom() instanceof StatementRandom)) {
      RANDOM.set(session, new StatementRandom());
    }
    return (StatementRandom) session.getRandom();
  }

  /** The same for a definition, within which H2 commits. Nothing else may run meanwhile. */
  static void executeFrozen(Statement statement, EngineControl.Change change) throws SQLException {
    SessionLocal session = H2Control.sessionOf(statement.getConnection());
    Thread defining = Thread.currentThread();
    freeze(session, change.timeMicros(), change.seed());
    session
        .getDatabase()
        .setEventListener(
            new DatabaseEventListener() {
              @Override
              public void setProgress(int state, String name, long done, long total) {
                if (state == STATE_STATEMENT_START && Thread.currentThread().equals(defining)) {
                  // ALTER TABLE copies the rows with a nested, unsorted INSERT ... SELECT.
                  H2Buffers.setDumping(name.startsWith("INSERT INTO "));
                }
                COMMAND_START.set(
                    session, Instant.EPOCH.plus(change.timeMicros(), ChronoUnit.MICROS));
              }
            });
    try {
      statement.execute(change.sql());
    } finally {
      H2Buffers.setDumping(false);
      session.getDatabase().setEventListener(null);
    }
  }
}
