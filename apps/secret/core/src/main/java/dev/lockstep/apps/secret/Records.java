package dev.lockstep.apps.secret;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SortedStore;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The secrets in the store. A key is a letter for its kind, the name, a zero byte, and any rest.
 */
@NullMarked
record Records(SortedStore store) {
  private static final char INFO = 'i';

  /** Holds the writer and the envelope. */
  private static final char CONTENT = 'v';

  /** Followed by the number of the event. */
  private static final char EVENT = 'e';

  /** Followed by a reader of the current version. Holds its event's number and one-time keys. */
  private static final char READS = 'r';

  /** The whole key. Holds the generation of the last {@link Resumption}. */
  private static final byte[] RESUMED = {'g'};

  /** Followed by a client. Holds the event of its refused reads. */
  private static final char REFUSED = 'x';

  /** Holds the event that created a name again after the managers had freed it. */
  private static final char RECREATED = 'c';

  /**
   * Holds the {@link Protection} of a name that version 2 of the service has written. It outlasts
   * deletions.
   */
  private static final char PROTECTION = 't';

  /** The whole key. */
  private static final byte[] RULES = {'p'};

  /** So many reads of one secret by one client can be under way. */
  private static final int ONE_TIME_KEYS = 64;

  private static final int PAGE_BYTES = 256 << 10;
  private static final int DELETED_AT_ONCE = 1024;

  record Content(UUID writer, Envelope envelope) {
    ByteWriter writeTo(ByteWriter out) {
      return envelope.writeTo(out.client(writer));
    }

    static Content read(ByteReader in) throws RefusedException {
      return new Content(in.client(), Envelope.read(in));
    }
  }

  private static ByteWriter key(char kind, String name, int end) {
    ByteWriter key = new ByteWriter().u8(kind);
    for (byte each : name.getBytes(StandardCharsets.UTF_8)) {
      key.u8(each & 0xff);
    }
    return key.u8(end);
  }

  private static byte[] first(char kind, String name) {
    return key(kind, name, 0).toByteArray();
  }

  private static byte[] after(char kind, String name) {
    return key(kind, name, 1).toByteArray();
  }

  private static byte[] eventKey(String name, long number) {
    return key(EVENT, name, 0).i64(number).toByteArray();
  }

  private static byte[] readsKey(String name, UUID client) {
    return key(READS, name, 0).client(client).toByteArray();
  }

  byte[] resumed() {
    return Objects.requireNonNullElse(store.get(RESUMED), new byte[0]);
  }

  void resume(Resumption resumption) {
    store.put(RESUMED, resumption.generation());
  }

  @Nullable SecretInfo info(String name) throws RefusedException {
    byte[] stored = store.get(first(INFO, name));
    return stored == null ? null : SecretInfo.read(new ByteReader(stored));
  }

  void put(SecretInfo info) {
    store.put(first(INFO, info.name()), info.writeTo(new ByteWriter()).toByteArray());
  }

  Protection protection(SecretInfo info) throws RefusedException {
    byte[] stored = store.get(first(PROTECTION, info.name()));
    return stored == null
        ? Protection.unrecorded(info)
        : Protection.read(info, new ByteReader(stored));
  }

  void put(Protection protection) {
    store.put(
        first(PROTECTION, protection.info().name()),
        protection.writeTo(new ByteWriter()).toByteArray());
  }

  /** As {@link #list}, with the protection of each secret. */
  void protections(String last, ByteWriter reply) throws RefusedException {
    List<byte[]> infos = new ArrayList<>();
    int[] bytes = {0};
    store.scan(
        after(INFO, last),
        new byte[] {INFO + 1},
        (key, value) -> infos.add(value) && (bytes[0] += value.length) < PAGE_BYTES);
    for (byte[] stored : infos) {
      SecretInfo info = SecretInfo.read(new ByteReader(stored));
      reply
          .flag(true)
          .bytes(protection(info).writeTo(info.writeTo(new ByteWriter())).toByteArray());
    }
    reply.flag(false);
  }

  @Nullable Content content(String name) throws RefusedException {
    byte[] stored = store.get(first(CONTENT, name));
    return stored == null ? null : Content.read(new ByteReader(stored));
  }

  /** Replaces or removes the content. The reads of the one before give no more shares. */
  void replace(String name, @Nullable Content content) {
    List<byte[]> reads = new ArrayList<>();
    byte[] from = first(READS, name);
    do {
      reads.clear();
      store.scan(
          from,
          after(READS, name),
          (key, value) -> reads.add(key) && reads.size() < DELETED_AT_ONCE);
      reads.forEach(store::delete);
      from = reads.isEmpty() ? from : reads.get(reads.size() - 1);
    } while (reads.size() == DELETED_AT_ONCE);
    setContent(name, content);
  }

  /**
   * The cost of the reads that {@link #replace} deletes. Those of revoked clients are among them,
   * so they may be any number.
   */
  long costOfReads(String name, ToLongBiFunction<byte[], byte[]> costOfEntry) {
    long[] sum = {0};
    store.scan(
        first(READS, name),
        after(READS, name),
        (key, value) -> {
          sum[0] += costOfEntry.applyAsLong(key, value);
          return true;
        });
    return sum[0];
  }

  /** The part of {@link #replace} that leaves the reads alone. */
  void setContent(String name, @Nullable Content content) {
    if (content == null) {
      store.delete(first(CONTENT, name));
    } else {
      store.put(first(CONTENT, name), content.writeTo(new ByteWriter()).toByteArray());
    }
  }

  /** Appends an event, and returns its number. */
  long log(SecretInfo info, Event.Kind kind, MessageContext context, UUID subject) {
    long[] next = {0};
    store.scanBackward(
        first(EVENT, info.name()),
        after(EVENT, info.name()),
        (key, value) -> {
          next[0] = ByteBuffer.wrap(key).getLong(key.length - Long.BYTES) + 1;
          return false;
        });
    Instant now = Event.instant(context.timestampMicros());
    put(
        eventKey(info.name(), next[0]),
        new Event(kind, info.version(), context.client(), subject, now, 1, now));
    return next[0];
  }

  private void put(byte[] key, Event event) {
    store.put(key, event.writeTo(new ByteWriter()).toByteArray());
  }

  void logRead(SecretInfo info, MessageContext context, byte[] oneTimeKey) throws RefusedException {
    byte[] key = readsKey(info.name(), context.client());
    byte[] before = store.get(key);
    if (before == null) {
      before =
          new ByteWriter().i64(log(info, Event.Kind.READ, context, context.client())).toByteArray();
    } else {
      byte[] eventKey = eventKey(info.name(), ByteBuffer.wrap(before).getLong());
      byte[] event = store.get(eventKey);
      put(
          eventKey,
          Event.read(new ByteReader(event == null ? new byte[0] : event))
              .again(Event.instant(context.timestampMicros())));
    }
    int kept = Math.min(before.length - Long.BYTES, (ONE_TIME_KEYS - 1) * Hpke.KEY_BYTES);
    store.put(
        key,
        ByteBuffer.allocate(Long.BYTES + Hpke.KEY_BYTES + kept)
            .put(before, 0, Long.BYTES)
            .put(oneTimeKey)
            .put(before, Long.BYTES, kept)
            .array());
  }

  /** Whether a recent read of the current version by this client named the key. */
  boolean hasRead(String name, UUID client, byte[] oneTimeKey) {
    byte[] reads = store.get(readsKey(name, client));
    for (int at = Long.BYTES;
        reads != null && at + Hpke.KEY_BYTES <= reads.length;
        at += Hpke.KEY_BYTES) {
      if (Arrays.equals(reads, at, at + Hpke.KEY_BYTES, oneTimeKey, 0, oneTimeKey.length)) {
        return true;
      }
    }
    return false;
  }

  /** Writes the secrets after this name, as many as make a page. */
  void list(String last, ByteWriter reply) {
    page(after(INFO, last), new byte[] {INFO + 1}, reply);
  }

  void history(String name, long from, ByteWriter reply) {
    page(eventKey(name, Math.max(0, from)), after(EVENT, name), reply);
  }

  /** As {@link #history}, with the kinds of version 1. */
  void firstHistory(String name, long from, ByteWriter reply) {
    store.scan(
        eventKey(name, Math.max(0, from)),
        after(EVENT, name),
        (key, value) ->
            reply
                    .flag(true)
                    .bytes(event(value).inFirstVersion().writeTo(new ByteWriter()).toByteArray())
                    .size()
                < PAGE_BYTES);
    reply.flag(false);
  }

  private static Event event(byte[] stored) {
    try {
      return Event.read(new ByteReader(stored));
    } catch (RefusedException e) {
      throw new IllegalStateException("a stored event is forged", e);
    }
  }

  void refusals(String name, ByteWriter reply) {
    page(first(REFUSED, name), after(REFUSED, name), reply);
  }

  /**
   * They are kept apart from the other events, so that strangers can neither bury those nor fill
   * the store.
   */
  void logRefusal(SecretInfo info, MessageContext context) {
    UUID client = context.client();
    if (store.length(refusalKey(info, client)) < 0) {
      int[] count = {0};
      store.scan(
          first(REFUSED, info.name()),
          after(REFUSED, info.name()),
          (key, value) -> ++count[0] < SecretInfo.MAX_CLIENTS);
      client = count[0] < SecretInfo.MAX_CLIENTS ? client : new UUID(0, 0);
    }
    byte[] before = store.get(refusalKey(info, client));
    Instant now = Event.instant(context.timestampMicros());
    put(
        refusalKey(info, client),
        before == null
            ? new Event(Event.Kind.REFUSED_READ, info.version(), client, client, now, 1, now)
            : event(before).again(now));
  }

  private static byte[] refusalKey(SecretInfo info, UUID client) {
    return key(REFUSED, info.name(), 0).client(client).toByteArray();
  }

  void markRecreated(String name, long event) {
    store.put(first(RECREATED, name), requireNonNull(store.get(eventKey(name, event))));
  }

  Optional<Event> recreation(String name) {
    return Optional.ofNullable(store.get(first(RECREATED, name))).map(Records::event);
  }

  void creation(String name, ByteWriter reply) {
    if (recreation(name).isPresent()) {
      page(first(RECREATED, name), after(RECREATED, name), reply);
    } else {
      page(eventKey(name, 0), eventKey(name, 1), reply);
    }
  }

  CreationRules rules() throws RefusedException {
    byte[] stored = store.get(RULES);
    return stored == null ? CreationRules.NONE : CreationRules.read(new ByteReader(stored));
  }

  void setRules(CreationRules rules) {
    store.put(RULES, rules.writeTo(new ByteWriter()).toByteArray());
  }

  /** Leaves out the records of a forged backup that cannot be read. */
  void forEachInfo(Consumer<SecretInfo> action) {
    store.scan(
        new byte[] {INFO},
        new byte[] {INFO + 1},
        (key, value) -> {
          readable(value).ifPresent(action);
          return true;
        });
  }

  private static Optional<SecretInfo> readable(byte[] stored) {
    try {
      return Optional.of(SecretInfo.read(new ByteReader(stored)));
    } catch (RefusedException forged) {
      return Optional.empty();
    }
  }

  List<String> names() {
    List<String> names = new ArrayList<>();
    store.scan(
        new byte[] {INFO},
        new byte[] {INFO + 1},
        (key, value) -> names.add(new String(key, 1, key.length - 2, StandardCharsets.UTF_8)));
    return names;
  }

  private void page(byte[] from, byte[] to, ByteWriter reply) {
    store.scan(from, to, (key, value) -> reply.flag(true).bytes(value).size() < PAGE_BYTES);
    reply.flag(false);
  }
}
