package dev.lockstep.typed;

import dev.lockstep.api.DiscardedNumbers;
import dev.lockstep.api.ExecutionRule;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Events in the replicated state, which clients read from a position with an {@link EventReader}.
 * See {@link TypedService#eventLog}.
 *
 * @param <E> usually a record
 */
@NullMarked
public final class EventLog<E> {
  /** The most JSON that one event may have. */
  static final int MAX_EVENT_BYTES = 256 << 10;

  /** More than one, so that a log shrinks if later code keeps fewer events. */
  private static final int REMOVED_PER_APPEND = 2;

  /**
   * The version of a span with gaps. This byte alone is then the value of the span's key, and the
   * span is under that key followed by it. Earlier releases ignore the end of a longer value, but
   * fail on a shorter one.
   */
  private static final byte[] WITH_GAPS = {2};

  /**
   * The log holds the positions after {@code removed}, up to {@code last}, without those that
   * restores have skipped. Stored as the two numbers, and two more for each gap.
   */
  private record Span(long removed, long last, DiscardedNumbers skipped) {
    byte[] encode() {
      ByteBuffer out =
          ByteBuffer.allocate(2 * Long.BYTES * (1 + skipped.gaps().size()))
              .putLong(removed)
              .putLong(last);
      skipped.gaps().forEach(gap -> out.putLong(gap.kept()).putLong(gap.next()));
      return out.array();
    }

    static Span decode(byte[] stored) {
      ByteBuffer in = ByteBuffer.wrap(stored);
      long removed = in.getLong();
      long last = in.getLong();
      DiscardedNumbers skipped = DiscardedNumbers.NONE;
      while (in.hasRemaining()) {
        skipped = skipped.afterStep(in.getLong(), in.getLong());
      }
      return new Span(removed, last, skipped);
    }
  }

  private final Scope scope;
  private final String name;
  private final byte[] prefix;
  private final byte[] spanKey;
  private final Codec events;
  private final long keep;

  EventLog(Scope scope, String name, Codec events, long keep) {
    if (keep < 1) {
      throw new IllegalArgumentException(
          "the event log '" + name + "' must keep at least 1 event, not " + keep);
    }
    this.scope = scope;
    this.name = name;
    this.events = events;
    this.keep = keep;
    prefix = StoreLayout.ENTRY.prefix(name);
    spanKey = StoreLayout.SIZE.prefix(name);
    scope.declare(name, (version, lines) -> events.describe(name + " event", version, lines));
  }

  /**
   * Adds an event of at most 256 KiB, and returns its position. That is one more than the last,
   * except after a restore. Readers see it once the call has succeeded.
   */
  public long append(E event) {
    scope.writing(name);
    byte[] json = CanonicalJson.write("", events, event, scope.version());
    if (json.length > MAX_EVENT_BYTES) {
      throw new IllegalArgumentException(
          "an event of '" + name + "' has " + json.length + " bytes; the limit is 256 KiB");
    }
    Span span = span();
    long position = scope.nextNumber(span.last);
    boolean hasTime = ExecutionRule.EVENT_TIMES.holdsUnder(scope.rulesVersion());
    scope.store.put(
        key(position), hasTime ? StoredEvent.of(scope.context().timestampMicros(), json) : json);
    DiscardedNumbers skipped = span.skipped.afterStep(span.last, position);
    long surplus = skipped.countAfter(span.removed, position) - keep;
    remove(
        new Span(span.removed, position, skipped), position, Math.min(surplus, REMOVED_PER_APPEND));
    return position;
  }

  /**
   * Removes the oldest events up to and with a position, but no more than the limit.
   *
   * @return how many it removed
   */
  public int trim(long position, int limit) {
    scope.writing(name);
    return remove(span(), position, limit);
  }

  private int remove(Span span, long upTo, long limit) {
    long removed = span.removed;
    int count = 0;
    for (; count < limit && span.skipped.following(removed) <= Math.min(upTo, span.last); count++) {
      removed = span.skipped.following(removed);
      scope.store.delete(key(removed));
    }
    store(new Span(removed, span.last, span.skipped));
    return count;
  }

  private void store(Span span) {
    if (span.skipped.gaps().isEmpty()) {
      scope.store.put(spanKey, span.encode());
    } else {
      scope.store.put(spanKey, WITH_GAPS.clone());
      scope.store.put(StoreLayout.join(spanKey, WITH_GAPS), span.encode());
    }
  }

  /** The position of the oldest event that is kept; one more than {@link #last} if none is. */
  public long first() {
    Span span = span();
    return span.skipped.following(span.removed);
  }

  /** The position of the last event that was removed, or 0. */
  long removed() {
    return span().removed;
  }

  /** If a restore has discarded the event at a position, the last one that it kept. */
  OptionalLong commonEnd(long position) {
    Span span = span();
    return span.skipped.afterStep(span.last, scope.nextNumber(span.last)).commonEnd(position);
  }

  /**
   * The position of the latest event, or 0. A read that returns it together with some state tells a
   * client where to go on from that state.
   */
  public long last() {
    return span().last;
  }

  /** A copy of the events that are kept after a position, oldest first. */
  public List<Event<E>> after(long position, int limit) {
    List<Event<E>> found = new ArrayList<>();
    if (limit > 0) {
      scan(
          position,
          (at, stored) -> found.add(new Event<>(at, value(stored))) && found.size() < limit);
    }
    return List.copyOf(found);
  }

  /**
   * Visits the positions of those events and each {@link StoredEvent}, while the visitor returns
   * true.
   */
  void scan(long after, BiPredicate<Long, byte[]> visitor) {
    Span span = span();
    if (after < span.last) {
      scope.store.scan(
          key(Math.max(after, span.removed) + 1),
          key(span.last + 1),
          (key, stored) -> visitor.test(ByteBuffer.wrap(key).getLong(prefix.length), stored));
    }
  }

  @SuppressWarnings("unchecked") // the codec was made for E
  E value(byte[] stored) {
    try {
      return (E) CanonicalJson.read(stored, StoredEvent.startOfJson(stored), events, Codec.CLIENT);
    } catch (Mismatch | RefusedException e) {
      // As a refusal it would blame the caller, or end a timer without a word.
      throw new IllegalStateException("this code cannot read an event of '" + name + "'", e);
    }
  }

  /** The event as this code reads it, in that version. */
  byte[] reread(byte[] stored, int version) {
    return StoredEvent.with(stored, CanonicalJson.write("", events, value(stored), version));
  }

  ServiceDescription.Log description(int version) {
    return new ServiceDescription.Log(name, "{" + events.schema(version) + "}");
  }

  private Span span() {
    byte[] stored = scope.store.get(spanKey);
    if (Arrays.equals(stored, WITH_GAPS)) {
      stored = scope.store.get(StoreLayout.join(spanKey, WITH_GAPS));
    }
    return stored == null ? new Span(0, 0, DiscardedNumbers.NONE) : Span.decode(stored);
  }

  private byte[] key(long position) {
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(position).array();
  }
}
