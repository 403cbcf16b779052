package dev.lockstep.replica.execution;

import dev.lockstep.api.KeyedCommand;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency keys of all clients, with their replies (RULES 57). Replicated state, on the
 * executing thread.
 *
 * <pre>
 * table   u8 version, i64 time of the last batch, entry*
 * entry   client, key and request (16 bytes each), i64 time, i64 age, bytes of the reply to a repetition
 * </pre>
 */
@NullMarked
public final class KeyTable {
  /** For so long after a key's first execution, a client may send it again. */
  private static final long KEPT_MICROS = TimeUnit.MINUTES.toMicros(10);

  /** Under version 3 of the rules: the most that a key ages between two batches. */
  private static final long STEP_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** Under version 3 of the rules. */
  private static final long LONGEST_MICROS = TimeUnit.DAYS.toMicros(1);

  /** What an entry takes on the heap, besides its reply. */
  private static final int ENTRY_BYTES = 256;

  private static final int MOST_BYTES = 256 << 20;
  private static final int VERSION = 1;
  private static final byte[] EMPTY = {};

  /** Comparable, because clients choose keys and could make their hash codes collide. */
  private record Id(UUID client, UUID key) implements Comparable<Id> {
    @Override
    public int compareTo(Id other) {
      return client.equals(other.client)
          ? key.compareTo(other.key)
          : client.compareTo(other.client);
    }
  }

  private static final class Entry {
    final Id id;
    final UUID request;
    final long time;
    final long born;
    byte[] repetition = EMPTY;

    Entry(Id id, UUID request, long time, long born) {
      this.id = id;
      this.request = request;
      this.time = time;
      this.born = born;
    }

    long bytes() {
      return (long) ENTRY_BYTES + repetition.length;
    }
  }

  /** What undoes a batch: the clocks before it, and its changes. */
  private record Undo(long instance, long time, long age, List<Entry> expired, List<Entry> added) {}

  /**
   * One keyed command of the current batch.
   *
   * @param isFirst whether the service must execute it
   * @param reply takes the service's result, and whether it threw
   */
  record Claim(boolean isFirst, BiFunction<byte[], Boolean, byte[]> reply) {}

  private final DeliveryRule rule;
  private final Map<Id, Entry> byId = new HashMap<>();
  private final Deque<Entry> byAge = new ArrayDeque<>();
  private final Map<UUID, Long> clientBytes = new HashMap<>();
  private final Deque<Undo> undelivered = new ArrayDeque<>();
  private long bytes;
  private long time;

  /** The clock by which keys age. Only its differences are replicated state. */
  private long age;

  /** 0 under rules without keys. */
  private long capacity;

  public KeyTable(DeliveryRule rule) {
    this.rule = rule;
  }

  /** Before the commands of each batch. */
  void begin(Delivery delivery) {
    View view = delivery.view();
    capacity =
        view == null || !GroupRule.IDEMPOTENCY_KEYS.holdsIn(view)
            ? 0
            : Math.min(MOST_BYTES, view.limits().replyCacheBytes());
    Undo undo = new Undo(delivery.instance(), time, age, new ArrayList<>(), new ArrayList<>());
    undelivered.add(undo);
    long before = time;
    time = delivery.timestampMicros();
    if (view != null && rule.keysOutlastSessions(view)) {
      age += rule.sessionTimeStep(before, time);
      expire(entry -> outlivedSessions(age - entry.born - KEPT_MICROS, view.limits()), undo);
    } else {
      age += Math.max(0, Math.min(STEP_MICROS, time - before));
      expire(entry -> age - entry.born > KEPT_MICROS || time - entry.time > LONGEST_MICROS, undo);
    }
  }

  /**
   * Whether an attempt that was sent so long ago can no longer be executed. A late copy of its OPEN
   * can renew its session until the OPEN's deadline, and the session's timeout runs from there.
   */
  private static boolean outlivedSessions(long micros, Limits limits) {
    return micros > limits.openBoundMicros()
        && micros - limits.openBoundMicros() > limits.sessionTimeoutMicros();
  }

  private void expire(Predicate<Entry> isOver, Undo undo) {
    while (!byAge.isEmpty() && isOver.test(byAge.getFirst())) {
      undo.expired.add(forget(byAge.removeFirst()));
    }
  }

  /** Null for a command without a key. The replies must be asked for in the order of the claims. */
  @Nullable Claim claim(UUID client, byte[] command) {
    if (capacity == 0 || !KeyedCommand.isOne(command)) {
      return null;
    }
    ByteBuffer hashes = KeyedCommand.hashes(command);
    Id id = new Id(client, new UUID(hashes.getLong(), hashes.getLong()));
    UUID request = new UUID(hashes.getLong(), hashes.getLong());
    Entry known = byId.get(id);
    if (known != null) {
      return known.request.equals(request)
          ? new Claim(false, (result, threw) -> known.repetition)
          : refusal(KeyedCommand.Status.REUSED);
    } else if (clientBytes.getOrDefault(client, 0L) + ENTRY_BYTES > capacity - bytes) {
      return refusal(KeyedCommand.Status.FULL);
    }
    Entry entry = new Entry(id, request, time, age);
    byAge.add(remember(entry));
    undelivered.getLast().added.add(entry);
    return new Claim(true, (result, threw) -> keep(entry, result, threw));
  }

  private static Claim refusal(KeyedCommand.Status status) {
    return new Claim(false, (result, threw) -> status.with(EMPTY));
  }

  /**
   * A reply's length is known only now, so it may exceed its client's share, but never take all
   * that is free.
   */
  private byte[] keep(Entry entry, byte[] result, boolean threw) {
    long own = clientBytes.getOrDefault(entry.id.client, 0L);
    if (threw && result.length == 0) {
      entry.repetition = KeyedCommand.Status.THREW.with(EMPTY);
    } else if (result.length > ENTRY_BYTES && own / 2 + 2L * result.length > capacity - bytes) {
      entry.repetition = KeyedCommand.Status.NOT_HELD.with(EMPTY);
    } else {
      entry.repetition = KeyedCommand.Status.REPEATED.with(result);
    }
    charge(entry, entry.repetition.length);
    return KeyedCommand.Status.FIRST.with(result);
  }

  private Entry remember(Entry entry) {
    byId.put(entry.id, entry);
    charge(entry, entry.bytes());
    return entry;
  }

  private Entry forget(Entry entry) {
    byId.remove(entry.id);
    charge(entry, -entry.bytes());
    return entry;
  }

  private void charge(Entry entry, long more) {
    bytes += more;
    clientBytes.merge(entry.id.client, more, Long::sum);
    clientBytes.remove(entry.id.client, 0L);
  }

  /** The oldest executed batch is final. */
  void deliver() {
    undelivered.removeFirst();
  }

  /** Undoes this instance and all later ones. */
  void rollBack(long instance) {
    while (!undelivered.isEmpty() && undelivered.getLast().instance >= instance) {
      Undo undo = undelivered.removeLast();
      undo.added.forEach(entry -> forget(byAge.removeLast()));
      for (int i = undo.expired.size() - 1; i >= 0; i--) {
        byAge.addFirst(remember(undo.expired.get(i)));
      }
      time = undo.time;
      age = undo.age;
    }
  }

  /**
   * The table after the last delivered batch, to be encoded on any thread. An empty one has no
   * bytes.
   */
  Supplier<byte[]> fix() {
    List<Entry> all = new ArrayList<>();
    undelivered.forEach(undo -> all.addAll(undo.expired));
    all.addAll(byAge);
    int count = all.size() - undelivered.stream().mapToInt(undo -> undo.added.size()).sum();
    long timeThen = undelivered.isEmpty() ? time : undelivered.getFirst().time;
    long ageThen = undelivered.isEmpty() ? age : undelivered.getFirst().age;
    return () -> count == 0 ? EMPTY : encode(all.subList(0, count), timeThen, ageThen);
  }

  private static byte[] encode(List<Entry> entries, long time, long age) {
    Encoder out = new Encoder().u8(VERSION).i64(time);
    for (Entry entry : entries) {
      for (UUID each : List.of(entry.id.client, entry.id.key, entry.request)) {
        out.i64(each.getMostSignificantBits()).i64(each.getLeastSignificantBits());
      }
      out.i64(entry.time).i64(age - entry.born).bytes(new Bytes(entry.repetition));
    }
    return out.toByteArray();
  }

  /** Replaces the table by what {@link #fix} gave, or a faulty replica made up. */
  void restore(byte[] encoded) throws DecodeException {
    while (!byAge.isEmpty()) {
      forget(byAge.removeLast());
    }
    if (encoded.length == 0) {
      return;
    }
    Decoder in = new Decoder(encoded, CodecLimits.DEFAULTS);
    if (in.u8() != VERSION) {
      throw in.refuse("unknown version of the idempotency keys");
    }
    time = in.i64();
    while (in.remaining() > 0) {
      Entry entry = new Entry(new Id(uuid(in), uuid(in)), uuid(in), in.i64(), age - in.i64());
      entry.repetition = in.bytes(encoded.length, "a reply").array();
      if (byId.containsKey(entry.id)) {
        throw in.refuse("an idempotency key stands twice");
      }
      byAge.add(remember(entry));
    }
  }

  private static UUID uuid(Decoder in) throws DecodeException {
    return new UUID(in.i64(), in.i64());
  }
}
