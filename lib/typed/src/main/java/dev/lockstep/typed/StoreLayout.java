package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.SortedStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of the sorted store that a typed service uses. A key starts with the ordinal, a name
 * and a zero.
 */
@NullMarked
enum StoreLayout {
  /** Then an i32 version. The value is the lines of {@link Shapes}. */
  SHAPE,
  /**
   * Then the key of a map's entry or of a timer, or an event's i64 position. The value is JSON, or
   * the timer's i64 time.
   */
  ENTRY,
  /** The value is the i64 size of a map, or the span of an {@link EventLog}. */
  SIZE,
  /** With the empty name. Then a timer's i64 time, and the whole key of its entry. */
  QUEUE,
  /** With the empty name. The value is the i64 time of the last batch, if it left timers due. */
  BACKLOG,
  /** With the empty name. The value is how often the quota was set, and the quota, both i64. */
  QUOTA,

  /** Then a client's id. The value is the position of that client's load with this name. */
  LOAD;

  byte[] prefix(String name) {
    return ((char) ordinal() + name + "\0").getBytes(UTF_8);
  }

  /** The first key after all that have the prefix. */
  byte[] end(String name) {
    return ((char) ordinal() + name + "\1").getBytes(UTF_8);
  }

  static String nameIn(byte[] key) {
    int end = 1;
    while (key[end] != 0) {
      end++;
    }
    return new String(key, 1, end - 1, UTF_8);
  }

  static byte[] bytes(long... numbers) {
    ByteBuffer out = ByteBuffer.allocate(numbers.length * Long.BYTES);
    out.asLongBuffer().put(numbers);
    return out.array();
  }

  static byte[] join(byte[] key, byte[] value) {
    return ByteBuffer.allocate(key.length + value.length).put(key).put(value).array();
  }

  /** The first key of the name's range, or null. */
  byte @Nullable [] first(SortedStore store, String name) {
    List<byte[]> found = new ArrayList<>(1);
    store.scan(prefix(name), end(name), (key, value) -> !found.add(key));
    return found.isEmpty() ? null : found.get(0);
  }
}
