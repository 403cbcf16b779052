package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Several commands as the operation of one request, and their results as its result (RULES 40). To
 * the protocol such a request is like any other, with one digest, one place in its session and one
 * reply; services get the commands one by one.
 *
 * <pre>
 * operation   (i32 length, bytes)*      two at least
 * result      (i32 length, bytes)*      one at least; length -1 for one that there is no room for
 * </pre>
 */
public final class Bundle {
  /** Most commands of an ordered request. */
  public static final int MOST = 256;

  /** Most of a read, whose commands are executed without a decided batch coming between. */
  public static final int MOST_READS = 32;

  /** What a command or a result takes beside its bytes. */
  public static final int OVERHEAD_BYTES = Integer.BYTES;

  /** When the results of a read have so many bytes, its other commands are not executed. */
  public static final int READ_BYTES = 256 << 10;

  private static final int NOT_HELD = -1;

  /**
   * Stands for a result that is not there, as when {@link #roomForResults} was too little. Compared
   * by identity.
   */
  public static final byte[] LEFT_OUT = new byte[0];

  private Bundle() {}

  /** How many bytes the results of a request's commands may have together. */
  public static int roomForResults(Request request, int mostBytes) {
    return request.isBundle()
        ? Math.max(0, mostBytes - request.commands() * OVERHEAD_BYTES)
        : Integer.MAX_VALUE;
  }

  /** What {@link #result} needs of a command's result, if the earlier ones have left this room. */
  public static byte[] within(byte[] resultOrNull, int room) {
    return length(resultOrNull) > room ? LEFT_OUT : resultOrNull;
  }

  /** The operation of a request with these commands. */
  public static Bytes of(byte[][] commands) {
    return join(commands, 0, commands.length, Integer.MAX_VALUE);
  }

  /** How many commands a request of this kind has with this operation; 0 if it is no bundle. */
  static int count(Request.Kind kind, Bytes operation) {
    int most = kind == Request.Kind.ORDERED ? MOST : kind.isCall() ? MOST_READS : 0;
    int count = count(operation, most, 0);
    return count < 2 ? 0 : count;
  }

  private static int count(Bytes joined, int most, int leastLength) {
    ByteBuffer in = ByteBuffer.wrap(joined.array());
    int count = 0;
    for (int at = 0; at < joined.length(); count++) {
      int left = joined.length() - at - OVERHEAD_BYTES;
      if (count == most || left < 0) {
        return 0;
      }
      int length = in.getInt(at);
      if (length < leastLength || length > left) {
        return 0;
      }
      at += OVERHEAD_BYTES + Math.max(0, length);
    }
    return count;
  }

  /** The commands of a request, bundle or not, in their order. They are only to be read. */
  public static byte[][] commands(Request request) {
    return request.isBundle()
        ? split(request.operation(), request.commands())
        : new byte[][] {request.operation().array()};
  }

  /**
   * The result of a request, bundle or not.
   *
   * @param results of its commands, from {@code from} on; null stands for an empty one
   * @param mostBytes of a result that can be sent
   */
  public static Bytes result(Request request, byte[][] results, int from, int mostBytes) {
    return request.isBundle()
        ? join(results, from, from + request.commands(), mostBytes)
        : results[from] == null ? Bytes.EMPTY : new Bytes(results[from]);
  }

  /**
   * Executes the commands of a request one after the other. Of a read only the first ones, if their
   * results are long: its client asks for the others again.
   *
   * @return as {@link #result}
   */
  public static Bytes execute(Request request, UnaryOperator<byte[]> service, int mostBytes) {
    byte[][] commands = commands(request);
    byte[][] results = new byte[commands.length][];
    long bytes = 0;
    for (int i = 0; i < commands.length; i++) {
      if (bytes >= READ_BYTES && request.kind() == Request.Kind.UNORDERED) {
        return join(results, 0, i, mostBytes);
      }
      results[i] = service.apply(commands[i]);
      bytes += length(results[i]);
    }
    return result(request, results, 0, mostBytes);
  }

  /**
   * What the result of a bundle holds, with null for those that there was no room for.
   *
   * @param result bytes that may be anything
   * @param commands of the bundle
   * @return as many at most; none if the bytes are no such result
   */
  public static byte[][] results(Bytes result, int commands) {
    return split(result, count(result, commands, NOT_HELD));
  }

  private static Bytes join(byte[][] parts, int from, int to, int mostBytes) {
    int heads = (to - from) * OVERHEAD_BYTES;
    int room = Math.max(0, mostBytes - heads);
    int bytes = 0;
    for (int i = from; i < to; i++) {
      bytes += length(parts[i]) <= room - bytes ? length(parts[i]) : 0;
    }
    ByteBuffer out = ByteBuffer.allocate(heads + bytes);
    for (int i = from; i < to; i++) {
      int length = length(parts[i]);
      out.putInt(length <= room ? length : NOT_HELD);
      if (length > 0 && length <= room) {
        out.put(parts[i]);
        room -= length;
      }
    }
    return new Bytes(out.array());
  }

  private static int length(byte[] partOrNull) {
    if (partOrNull == LEFT_OUT) {
      return Integer.MAX_VALUE;
    }
    return partOrNull == null ? 0 : partOrNull.length;
  }

  private static byte[][] split(Bytes joined, int count) {
    ByteBuffer in = ByteBuffer.wrap(joined.array());
    byte[][] parts = new byte[count][];
    int at = 0;
    for (int i = 0; i < count; i++) {
      int length = in.getInt(at);
      at += OVERHEAD_BYTES;
      if (length > 0) {
        parts[i] = Arrays.copyOfRange(joined.array(), at, at + length);
        at += length;
      } else if (length == 0) {
        parts[i] = Bytes.EMPTY.array();
      }
    }
    return parts;
  }
}
