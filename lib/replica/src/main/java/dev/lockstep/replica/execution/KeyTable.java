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
import java.util.Comparator;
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
 * table   u8 version, i64 time of the last batch, marks in version 3, entry*
 * entry   client, key and request (16 bytes each), i64 time, i64 age, bytes of the reply to a
 *         repetition, and in version 3 whether it had a deadline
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
  private static final int ENTRY_BYTES = 144;

  /** What the entry of a command without a deadline counts. */
  private static final int OLDER_ENTRY_BYTES = 256;

  /** A client may hold so many times the free room in keys that have a deadline. */
  private static final int SHARE_OF_FREE = 7;

  /** Keys that could go may stay in this part of the room. */
  private static final int SPARE_PART = 8;

  private static final int MOST_BYTES = 256 << 20;
  private static final int VERSION = 1;

  /** With {@link SessionAges}. A first byte of 2 belongs to {@link VersionInForce}. */
  private static final int DEADLINE_VERSION = 3;

  private static final byte[] EMPTY = {};

  /** The bytes that the entries of one client take. */
  private static final class Share {
    final UUID client;
    long bytes;

    Share(UUID client) {
      this.client = client;
    }
  }

  /**
   * Equal by its client and key. Comparable, because clients choose keys and could make their hash
   * codes collide.
   */
  private static final class Entry implements Comparable<Entry> {
    private static final Comparator<Entry> ORDER =
        Comparator.<Entry>comparingLong(each -> each.keyHigh)
            .thenComparingLong(each -> each.keyLow)
            .thenComparing(each -> each.client);

    final UUID client;
    final long keyHigh;
    final long keyLow;
    final long requestHigh;
    final long requestLow;
    long time;
    long born;
    boolean hasDeadline;
    byte[] repetition = EMPTY;

    Entry(UUID client, long keyHigh, long keyLow, long requestHigh, long requestLow) {
      this.client = client;
      this.keyHigh = keyHigh;
      this.keyLow = keyLow;
      this.requestHigh = requestHigh;
      this.requestLow = requestLow;
    }

    long bytes() {
      return (long) (hasDeadline ? ENTRY_BYTES : OLDER_ENTRY_BYTES) + repetition.length;
    }

    @Override
    public int compareTo(Entry other) {
      return ORDER.compare(this, other);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Entry that && compareTo(that) == 0;
    }

    @Override
    public int hashCode() {
      return 31 * Long.hashCode(keyHigh) + client.hashCode();
    }
  }

  /** What undoes a batch: the clocks before it, and its changes. */
  private record Undo(
      long instance,
      long time,
      long age,
      SessionAges sessions,
      List<Entry> expired,
      List<Entry> added) {}

  /**
   * One keyed command of the current batch.
   *
   * @param isFirst whether the service must execute it
   * @param reply takes the service's result, and whether it threw
   */
  record Claim(boolean isFirst, BiFunction<byte[], Boolean, byte[]> reply) {}

  private final DeliveryRule rule;
  private final Map<Entry, Entry> byId = new HashMap<>();
  private final Deque<Entry> byAge = new ArrayDeque<>();
  private final Map<UUID, Share> shares = new HashMap<>();
  private final Deque<Undo> undelivered = new ArrayDeque<>();
  private long bytes;
  private long time;

  /** The clock by which keys age. Only its differences are replicated state. */
  private long age;

  private SessionAges sessions = SessionAges.NONE;

  /** Orders the current batch. */
  private @Nullable View view;

  /** 0 under rules without keys. */
  private long capacity;

  public KeyTable(DeliveryRule rule) {
    this.rule = rule;
  }

  /** Before the commands of each batch. */
  void begin(Delivery delivery) {
    View view = delivery.view();
    this.view = view;
    capacity =
        view == null || !GroupRule.IDEMPOTENCY_KEYS.holdsIn(view)
            ? 0
            : Math.min(MOST_BYTES, view.limits().replyCacheBytes());
    Undo undo =
        new Undo(delivery.instance(), time, age, sessions, new ArrayList<>(), new ArrayList<>());
    undelivered.add(undo);
    long before = time;
    time = delivery.timestampMicros();
    if (view != null && rule.keysOutlastSessions(view)) {
      age += rule.sessionTimeStep(before, time);
      sessions = sessions.at(delivery.instance(), age);
      expire(entry -> outlivedAttempts(entry, view.limits()) && !isSpared(entry), undo);
    } else {
      age += Math.max(0, Math.min(STEP_MICROS, time - before));
      expire(entry -> age - entry.born > KEPT_MICROS || time - entry.time > LONGEST_MICROS, undo);
    }
  }

  /**
   * Whether no attempt can be executed any more. Without a deadline, a late copy of its OPEN can
   * renew its session until the OPEN's deadline, and the session's timeout runs from there.
   */
  private boolean outlivedAttempts(Entry entry, Limits limits) {
    long micros = age - entry.born - KEPT_MICROS;
    return entry.hasDeadline
        ? micros > KeyedCommand.DEADLINE_MICROS
        : micros > limits.openBoundMicros()
            && micros - limits.openBoundMicros() > limits.sessionTimeoutMicros();
  }

  /** A table with room to spare keeps its keys for a day, for programs that repeat late. */
  private boolean isSpared(Entry entry) {
    return entry.hasDeadline
        && bytes <= capacity / SPARE_PART
        && time - entry.time <= LONGEST_MICROS;
  }

  /** Whether the rules of a view take a keyed command for one. Earlier ones pass it on whole. */
  public static boolean understands(View view, byte[] keyed) {
    return (KeyedCommand.hasDeadline(keyed)
            ? GroupRule.KEYED_DEADLINES
            : GroupRule.IDEMPOTENCY_KEYS)
        .holdsIn(view);
  }

  private void expire(Predicate<Entry> isOver, Undo undo) {
    while (!byAge.isEmpty() && isOver.test(byAge.getFirst())) {
      undo.expired.add(forget(byAge.removeFirst()));
    }
  }

  /** Null for a command without a key. The replies must be asked for in the order of the claims. */
  @Nullable Claim claim(UUID client, long session, byte[] command) {
    if (capacity == 0
        || view == null
        || !KeyedCommand.isOne(command)
        || !understands(view, command)) {
      return null;
    }
    if (GroupRule.KEYED_DEADLINES.holdsIn(view)) {
      sessions = sessions.begun(age);
    }
    ByteBuffer in = KeyedCommand.hashes(command);
    Entry entry = new Entry(shared(client), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    entry.time = time;
    entry.born = age;
    entry.hasDeadline = KeyedCommand.hasDeadline(command);
    Entry known = byId.get(entry);
    if (known != null) {
      return known.requestHigh == entry.requestHigh && known.requestLow == entry.requestLow
          ? new Claim(false, (result, threw) -> known.repetition)
          : refusal(KeyedCommand.Status.REUSED);
    } else if (entry.hasDeadline && sessions.isTooOld(session) && rule.refusesLateAttempts()) {
      return refusal(KeyedCommand.Status.LATE);
    } else if (counted(entry) + entry.bytes() > capacity - bytes) {
      return refusal(KeyedCommand.Status.FULL);
    }
    byAge.add(remember(entry));
    undelivered.getLast().added.add(entry);
    return new Claim(true, (result, threw) -> keep(entry, result, threw));
  }

  /** One object for all entries of a client. */
  private UUID shared(UUID client) {
    Share share = shares.get(client);
    return share == null ? client : share.client;
  }

  /** What the client of an entry must leave free for others. */
  private long counted(Entry entry) {
    Share share = shares.get(entry.client);
    return share == null ? 0 : share.bytes / (entry.hasDeadline ? SHARE_OF_FREE : 1);
  }

  private static Claim refusal(KeyedCommand.Status status) {
    return new Claim(false, (result, threw) -> status.with(EMPTY));
  }

  /**
   * A reply's length is known only now, so it may exceed its client's share, but never take all
   * that is free.
   */
  private byte[] keep(Entry entry, byte[] result, boolean threw) {
    if (threw && result.length == 0) {
      entry.repetition = KeyedCommand.Status.THREW.with(EMPTY);
    } else if (result.length > OLDER_ENTRY_BYTES
        && counted(entry) / 2 + 2L * result.length > capacity - bytes) {
      entry.repetition = KeyedCommand.Status.NOT_HELD.with(EMPTY);
    } else {
      entry.repetition = KeyedCommand.Status.REPEATED.with(result);
    }
    charge(entry, entry.repetition.length);
    return KeyedCommand.Status.FIRST.with(result);
  }

  private Entry remember(Entry entry) {
    byId.put(entry, entry);
    charge(entry, entry.bytes());
    return entry;
  }

  private Entry forget(Entry entry) {
    byId.remove(entry);
    charge(entry, -entry.bytes());
    return entry;
  }

  private void charge(Entry entry, long more) {
    bytes += more;
    Share share = shares.computeIfAbsent(entry.client, Share::new);
    share.bytes += more;
    if (share.bytes == 0) {
      shares.remove(entry.client);
    }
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
      sessions = undo.sessions;
    }
  }

  /**
   * The table after the last delivered batch, to be encoded on any thread. One that is empty and
   * has no marks has no bytes.
   */
  Supplier<byte[]> fix() {
    List<Entry> all = new ArrayList<>();
    undelivered.forEach(undo -> all.addAll(undo.expired));
    all.addAll(byAge);
    int count = all.size() - undelivered.stream().mapToInt(undo -> undo.added.size()).sum();
    long timeThen = undelivered.isEmpty() ? time : undelivered.getFirst().time;
    long ageThen = undelivered.isEmpty() ? age : undelivered.getFirst().age;
    SessionAges then = undelivered.isEmpty() ? sessions : undelivered.getFirst().sessions;
    return () ->
        count == 0 && then.marks().isEmpty()
            ? EMPTY
            : encode(all.subList(0, count), timeThen, ageThen, then);
  }

  private static byte[] encode(List<Entry> entries, long time, long age, SessionAges sessions) {
    boolean hasMarks = !sessions.marks().isEmpty();
    Encoder out = new Encoder().u8(hasMarks ? DEADLINE_VERSION : VERSION).i64(time);
    if (hasMarks) {
      sessions.encodeTo(out, age);
    }
    for (Entry entry : entries) {
      out.i64(entry.client.getMostSignificantBits()).i64(entry.client.getLeastSignificantBits());
      out.i64(entry.keyHigh).i64(entry.keyLow).i64(entry.requestHigh).i64(entry.requestLow);
      out.i64(entry.time).i64(age - entry.born).bytes(new Bytes(entry.repetition));
      if (hasMarks) {
        out.flag(entry.hasDeadline);
      }
    }
    return out.toByteArray();
  }

  /** Replaces the table by what {@link #fix} gave, or a faulty replica made up. */
  void restore(byte[] encoded) throws DecodeException {
    while (!byAge.isEmpty()) {
      forget(byAge.removeLast());
    }
    sessions = SessionAges.NONE;
    if (encoded.length == 0) {
      return;
    }
    Decoder in = new Decoder(encoded, CodecLimits.DEFAULTS);
    int version = in.u8();
    if (version != VERSION && version != DEADLINE_VERSION) {
      throw in.refuse("unknown version of the idempotency keys");
    }
    time = in.i64();
    sessions = version == VERSION ? sessions : SessionAges.decode(in, age);
    while (in.remaining() > 0) {
      UUID client = shared(new UUID(in.i64(), in.i64()));
      Entry entry = new Entry(client, in.i64(), in.i64(), in.i64(), in.i64());
      entry.time = in.i64();
      entry.born = age - in.i64();
      entry.repetition = in.bytes(encoded.length, "a reply").array();
      entry.hasDeadline = version == DEADLINE_VERSION && in.flag();
      if (byId.containsKey(entry)) {
        throw in.refuse("an idempotency key stands twice");
      }
      byAge.add(remember(entry));
    }
  }
}
