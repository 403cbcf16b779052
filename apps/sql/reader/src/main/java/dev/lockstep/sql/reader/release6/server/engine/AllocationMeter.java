package dev.lockstep.sql.reader.release6.server.engine;

import java.io.ByteArrayOutputStream;
import java.sql.SQLException;
import java.util.function.LongPredicate;
import org.h2.api.ErrorCode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Ends a statement of H2 at an allocation for which the heap has no room. Each thread has its own
 * meter. The public methods are for the replica and for the calls that {@link H2Transformer} adds.
 */
@NullMarked
public final class AllocationMeter {
  private static final int CHECK_INTERVAL_BYTES = 256 << 10;
  private static final ThreadLocal<AllocationMeter> METERS =
      ThreadLocal.withInitial(AllocationMeter::new);

  private @Nullable LongPredicate hasRoom;
  private boolean inStatement;
  private boolean refused;
  private long uncheckedBytes;

  /** Prepares or executes a client's statement, or goes through the rows that it wrote. */
  interface Call<T> {
    T run() throws SQLException;
  }

  /**
   * H2 rolls a statement back for this kind of error. For an OutOfMemoryError it would close the
   * database, and an exception may become a wrong result, for example in {@code IS JSON}.
   */
  private static final class Refusal extends StackOverflowError {
    private static final long serialVersionUID = 1;
  }

  private AllocationMeter() {}

  /** Sets who grants bytes to this thread's statements. With null, they have no limit. */
  public static void limit(@Nullable LongPredicate hasRoom) {
    METERS.get().hasRoom = hasRoom;
  }

  static boolean isLimited() {
    return METERS.get().hasRoom != null;
  }

  /** Collects all garbage, including the recent strings of any length that H2 holds softly. */
  public static void collectGarbage() {
    H2Internals.clearStringCache();
    System.gc();
  }

  /** After a refused allocation the call fails as out of memory, whatever H2 has made of it. */
  static <T> T metered(Call<T> call) throws SQLException {
    AllocationMeter meter = METERS.get();
    meter.inStatement = true;
    meter.refused = false;
    meter.uncheckedBytes = 0;
    Throwable cause = null;
    try {
      T result = call.run();
      if (!meter.refused) {
        return result;
      }
    } catch (SQLException | RuntimeException | Refusal e) {
      if (!meter.refused) {
        throw e;
      }
      cause = e;
    } finally {
      meter.inStatement = false;
    }
    SQLException failure =
        new SQLException("no memory for the statement", "53200", ErrorCode.OUT_OF_MEMORY);
    if (cause != null) {
      failure.addSuppressed(cause); // as a cause it would count for H2Engine.kindOf
    }
    throw failure;
  }

  /** Counts an allocation of this thread. */
  static void charge(long bytes) {
    AllocationMeter meter = METERS.get();
    meter.uncheckedBytes += bytes;
    if (meter.uncheckedBytes >= CHECK_INTERVAL_BYTES) {
      meter.check(bytes);
    }
  }

  private void check(long bytes) {
    uncheckedBytes = 0;
    // Twice the size, because a copy that the JDK makes is counted only afterwards.
    if (inStatement && !refused && hasRoom != null && !hasRoom.test(2 * bytes) && mayThrow()) {
      refused = true;
      throw new Refusal();
    }
  }

  /** An error in H2's storage or in a class initializer would outlast the statement. */
  private static boolean mayThrow() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.noneMatch(frame ->
                frame.getClassName().startsWith("org.h2.mvstore.")
                    || frame.getMethodName().equals("<clinit>")));
  }

  /** Counts an array that is about to be allocated. A length that has overflowed counts as huge. */
  public static void beforeArray(int length, int elementBytes) {
    charge(Integer.toUnsignedLong(length) * elementBytes);
  }

  /** Counts a string that the JDK has returned. */
  public static void created(@Nullable String text) {
    beforeArray(text == null ? 0 : text.length(), Character.BYTES);
  }

  /** Counts an array that the JDK has returned. */
  public static void created(byte @Nullable [] bytes) {
    charge(bytes == null ? 0 : bytes.length);
  }

  /** A metered {@link StringBuilder#append(char)}. */
  public static StringBuilder append(StringBuilder builder, char character) {
    return beforeAppend(builder, 1).append(character);
  }

  /** A metered {@link StringBuilder#append(String)}. */
  public static StringBuilder append(StringBuilder builder, @Nullable String text) {
    return beforeAppend(builder, String.valueOf(text).length()).append(text);
  }

  /** A metered {@link StringBuilder#append(CharSequence, int, int)}. */
  public static StringBuilder append(StringBuilder builder, CharSequence text, int start, int end) {
    return beforeAppend(builder, end - start).append(text, start, end);
  }

  /** A metered {@link StringBuilder#appendCodePoint}. */
  public static StringBuilder appendCodePoint(StringBuilder builder, int codePoint) {
    return beforeAppend(builder, Character.charCount(codePoint)).appendCodePoint(codePoint);
  }

  private static StringBuilder beforeAppend(StringBuilder builder, long characters) {
    // Most characters take one byte. The margin in check() covers those that take two.
    beforeGrowth(builder.capacity(), builder.length() + characters);
    return builder;
  }

  private static void beforeGrowth(long capacity, long length) {
    if (length > capacity) {
      charge(Math.max(length, 2 * capacity));
    }
  }

  /** A metered {@link ByteArrayOutputStream}. */
  public static final class Buffer extends ByteArrayOutputStream {
    /** Starts with the default capacity. */
    public Buffer() {}

    /** Starts with a capacity in bytes. */
    public Buffer(int capacity) {
      super(capacity);
    }

    @Override
    public synchronized void write(int value) {
      beforeGrowth(buf.length, count + 1L);
      super.write(value);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
      beforeGrowth(buf.length, (long) count + length);
      super.write(bytes, offset, length);
    }
  }
}
