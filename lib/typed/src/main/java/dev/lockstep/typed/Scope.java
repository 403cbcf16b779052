package dev.lockstep.typed;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.StoreQuota;
import dev.lockstep.api.TimerFailure;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The call, timer or migration that a service is executing, through which its maps reach the store.
 */
@NullMarked
final class Scope {
  private record Push(UUID client, byte[] message) {}

  private static final UUID NOBODY = new UUID(0, 0);

  final SortedStore store;
  final Shapes shapes = new Shapes();
  final TimerQueue timers;

  private final List<Push> pushes = new ArrayList<>();

  /** The overdue timers that this command has asked for or changed, in their order. */
  private final SortedMap<byte[], byte[]> overdue = new TreeMap<>(Arrays::compareUnsigned);

  private @Nullable MessageContext context;
  private @Nullable Random random;
  private long uuids;
  private long shapeBytes;
  private boolean isRead;
  private boolean isTimer;
  private boolean hasBegun;
  private int version = 1;
  private long migrationFloor;

  Scope(SortedStore store) {
    this.store = store;
    timers = new TimerQueue(store);
  }

  /** A migration has no context. */
  void begin(@Nullable MessageContext next, int nextVersion, boolean reads) {
    context = next;
    version = nextVersion;
    isRead = reads;
    random = null;
    uuids = 0;
    shapeBytes = 0;
    hasBegun = true;
    pushes.clear();
    overdue.clear();
  }

  void beginMigration(int nextVersion, long numberFloor) {
    begin(null, nextVersion, false);
    migrationFloor = numberFloor;
  }

  /** See {@link MessageContext#nextNumber}. */
  long nextNumber(long last) {
    return context == null ? Math.max(last, migrationFloor) + 1 : context.nextNumber(last);
  }

  /** Undoes the action's writes and pushes if it throws. Calls may be nested. */
  <T> T atomically(Supplier<T> action) {
    int pushesBefore = pushes.size();
    long shapeBytesBefore = shapeBytes;
    try {
      return isRead ? action.get() : store.atomically(action);
    } catch (RuntimeException | Error e) {
      dropCaches();
      pushes.subList(pushesBefore, pushes.size()).clear();
      shapeBytes = shapeBytesBefore;
      throw e;
    }
  }

  /** The same for an action without a result. */
  void runAtomically(Runnable action) {
    atomically(() -> {
      action.run();
      return true;
    });
  }

  /** The same for the action of a timer, which has no caller even if a call made it fire. */
  void runAsTimer(Runnable action) {
    isTimer = true;
    try {
      runAtomically(action);
    } finally {
      isTimer = false;
    }
  }

  /** Whether a call has come before a timer that is due. A command must then be repeated. */
  boolean meetsOverdue(byte[] timer) {
    boolean meets = context != null && !isTimer && timers.isOverdue(timer);
    if (meets && !isRead) {
      overdue.put(TimerQueue.queued(timers.timeOf(timer), timer), timer);
    }
    return meets;
  }

  boolean hasMetOverdue() {
    return !overdue.isEmpty();
  }

  List<byte[]> takeOverdue() {
    List<byte[]> met = List.copyOf(overdue.values());
    overdue.clear();
    return met;
  }

  void dropCaches() {
    shapes.dropCache();
    timers.dropCache();
  }

  void declare(String name, Shapes.Shape shape) {
    if (hasBegun) {
      throw new IllegalStateException("declare '" + name + "' in a field or in the constructor");
    }
    shapes.declare(Codecs.checkedName(name), shape);
  }

  /** The store, for a write to what has this name. */
  SortedStore writing(String name) {
    requireCommand();
    long before = StoreQuota.used(store);
    shapes.record(name, version, store);
    shapeBytes += StoreQuota.used(store) - before;
    return store;
  }

  /** The size of the state without the shapes that this call has recorded. */
  long bytesWithoutNewShapes() {
    return StoreQuota.used(store) - shapeBytes;
  }

  private void requireCommand() {
    if (isRead) {
      throw new IllegalStateException(
          "a method with @Read cannot write, push, set a timer or draw random numbers");
    }
  }

  int version() {
    return version;
  }

  /** A migration has no context, and keeps the first rules. */
  int rulesVersion() {
    return context == null ? 1 : context.rulesVersion();
  }

  MessageContext context() {
    if (context == null) {
      throw new IllegalStateException(
          "only a call or a timer has a time, a caller, random numbers and pushes");
    }
    return context;
  }

  Enrolment enrolment() {
    return isTimer ? Enrolment.NONE : context().enrolment();
  }

  UUID caller() {
    return isTimer ? NOBODY : context().client();
  }

  /** The first time that this batch has not reached. */
  long nextMicros() {
    return context == null ? 1 : context.timestampMicros() + 1;
  }

  Random random() {
    requireCommand();
    if (random == null) {
      random = context().random();
    }
    return random;
  }

  /**
   * A hash of the command's place in the order. {@link Random} has only 48 bits of state, so its
   * ids would repeat after some millions, or whenever a faulty leader repeats a seed.
   */
  UUID randomUuid() {
    requireCommand();
    MessageContext.BatchContext batch = context().batch();
    boolean hasLongSeed = ExecutionRule.HASHED_RANDOM.holdsIn(context());
    ByteBuffer place =
        ByteBuffer.allocate((hasLongSeed ? 6 : 5) * Long.BYTES)
            .putLong(batch.nonceSeed())
            .putLong(batch.timestampMicros())
            .putLong(batch.instance())
            .putLong(context().position())
            .putLong(uuids++);
    if (hasLongSeed) {
      place.putLong(batch.seedExtension());
    }
    try {
      ByteBuffer hash = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(place.array()));
      // The bits of version 4, and of the variant of RFC 9562.
      return new UUID((hash.getLong() & ~0xf000L) | 0x4000, (hash.getLong() >>> 2) | (1L << 63));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  void report(TimerFailure failure) {
    context().report(failure);
  }

  void push(UUID client, byte[] message) {
    context();
    pushes.add(new Push(client, message));
  }

  void sendPushes(Replier.Outbox outbox) {
    pushes.forEach(each -> outbox.push(each.client, each.message));
    pushes.clear();
  }
}
