package dev.lockstep.apps.contract.wasm;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The memory of one instance. Most of it is never written, so it is allocated in small chunks, at
 * the first write. An access outside it throws a {@link RuntimeException}.
 */
@NullMarked
final class Memory {
  static final int PAGE_BYTES = 1 << 16;

  private static final int CHUNK_BITS = 12;
  private static final int CHUNK_BYTES = 1 << CHUNK_BITS;
  private static final int CHUNKS_PER_PAGE = PAGE_BYTES / CHUNK_BYTES;
  private static final byte[] UNWRITTEN = new byte[CHUNK_BYTES];
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final int mostPages;
  private byte[][] chunks = {};

  Memory(int pages, int mostPages) {
    this.mostPages = mostPages;
    grow(pages);
  }

  int pages() {
    return chunks.length / CHUNKS_PER_PAGE;
  }

  /** Returns the pages before, or -1 if there may not be so many more. */
  int grow(long more) {
    int before = pages();
    if (before + more > mostPages) {
      return -1;
    } else if (more > 0) {
      chunks = Arrays.copyOf(chunks, (before + (int) more) * CHUNKS_PER_PAGE);
      Arrays.fill(chunks, before * CHUNKS_PER_PAGE, chunks.length, UNWRITTEN);
    }
    return before;
  }

  private static int within(long address) {
    return (int) address & (CHUNK_BYTES - 1);
  }

  private byte[] readable(long address) {
    return chunks[(int) (address >> CHUNK_BITS)];
  }

  private byte[] writable(long address) {
    byte[] chunk = readable(address);
    if (chunk == UNWRITTEN) {
      chunk = new byte[CHUNK_BYTES];
      chunks[(int) (address >> CHUNK_BITS)] = chunk;
    }
    return chunk;
  }

  byte readByte(long address) {
    return readable(address)[within(address)];
  }

  short readShort(long address) {
    return (short) ((readByte(address) & 0xff) | (readByte(address + 1) << 8));
  }

  int readInt(long address) {
    return within(address) <= CHUNK_BYTES - Integer.BYTES
        ? (int) INTS.get(readable(address), within(address))
        : (int) readAcross(address, Integer.BYTES);
  }

  long readLong(long address) {
    return within(address) <= CHUNK_BYTES - Long.BYTES
        ? (long) LONGS.get(readable(address), within(address))
        : readAcross(address, Long.BYTES);
  }

  private long readAcross(long address, int bytes) {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (readByte(address + i) & 0xffL) << (Byte.SIZE * i);
    }
    return value;
  }

  void writeByte(long address, long value) {
    writable(address)[within(address)] = (byte) value;
  }

  void writeShort(long address, long value) {
    writeAcross(address, value, Short.BYTES);
  }

  void writeInt(long address, long value) {
    if (within(address) <= CHUNK_BYTES - Integer.BYTES) {
      INTS.set(writable(address), within(address), (int) value);
    } else {
      writeAcross(address, value, Integer.BYTES);
    }
  }

  void writeLong(long address, long value) {
    if (within(address) <= CHUNK_BYTES - Long.BYTES) {
      LONGS.set(writable(address), within(address), value);
    } else {
      writeAcross(address, value, Long.BYTES);
    }
  }

  private void writeAcross(long address, long value, int bytes) {
    for (int i = 0; i < bytes; i++) {
      writeByte(address + i, value >> (Byte.SIZE * i));
    }
  }

  private void require(int address, int length) {
    if (address < 0 || length < 0 || length > pages() * PAGE_BYTES - address) {
      throw Trap.ofInstruction();
    }
  }

  /** How many of the bytes from an address to the end lie in its chunk. */
  private static int piece(int address, int end) {
    return Math.min(end - address, CHUNK_BYTES - within(address));
  }

  byte[] read(int address, int length) {
    require(address, length);
    byte[] bytes = new byte[length];
    for (int at = address, end = address + length; at < end; at += piece(at, end)) {
      System.arraycopy(readable(at), within(at), bytes, at - address, piece(at, end));
    }
    return bytes;
  }

  void write(int address, byte[] bytes) {
    require(address, bytes.length);
    for (int at = address, end = address + bytes.length; at < end; at += piece(at, end)) {
      System.arraycopy(bytes, at - address, writable(at), within(at), piece(at, end));
    }
  }

  void fill(int address, byte value, int length) {
    require(address, length);
    for (int at = address, end = address + length; at < end; at += piece(at, end)) {
      Arrays.fill(writable(at), within(at), within(at) + piece(at, end), value);
    }
  }

  /** The ranges may overlap. */
  void copy(int to, int from, int length) {
    require(to, length);
    require(from, length);
    for (int done = 0; done < length; done += CHUNK_BYTES) {
      int bytes = Math.min(CHUNK_BYTES, length - done);
      int offset = to > from ? length - done - bytes : done;
      write(to + offset, read(from + offset, bytes));
    }
  }
}
