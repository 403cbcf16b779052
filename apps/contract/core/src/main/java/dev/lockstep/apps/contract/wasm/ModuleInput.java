package dev.lockstep.apps.contract.wasm;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the binary format of WebAssembly within a range of bytes, and allocates no more than that.
 */
@NullMarked
final class ModuleInput {
  private final byte[] bytes;
  private final int end;
  private int position;

  ModuleInput(byte[] bytes, int from, int end) {
    this.bytes = bytes;
    this.end = end;
    position = from;
  }

  InvalidModuleException refuse(String format, Object... values) {
    return new InvalidModuleException(
        String.format(Locale.ROOT, format, values) + " (at byte " + position + ")");
  }

  int position() {
    return position;
  }

  boolean hasMore() {
    return position < end;
  }

  void end() throws InvalidModuleException {
    if (hasMore()) {
      throw refuse("a section or function is longer than its content");
    }
  }

  void skip(long count) throws InvalidModuleException {
    if (count > end - position) {
      throw refuse("it ends too early");
    }
    position += (int) count;
  }

  int u8() throws InvalidModuleException {
    skip(1);
    return bytes[position - 1] & 0xff;
  }

  /** An unsigned number of at most 32 bits. */
  long u32() throws InvalidModuleException {
    long value = number(5);
    if (value >>> Integer.SIZE != 0) {
      throw refuse("a number is too large");
    }
    return value;
  }

  /** The bits of a number in LEB128, without its sign extended. */
  long number(int mostBytes) throws InvalidModuleException {
    long value = 0;
    for (int i = 0; i < mostBytes; i++) {
      int next = u8();
      value |= (long) (next & 0x7f) << (7 * i);
      if (next < 0x80) {
        return value;
      }
    }
    throw refuse("a number is too long");
  }

  int count(int most, String things) throws InvalidModuleException {
    long count = u32();
    if (count > most) {
      throw refuse("it has %d %s, and at most %d are allowed", count, things, most);
    }
    return (int) count;
  }

  /** The index of the only memory or table. */
  void zero() throws InvalidModuleException {
    if (u32() != 0) {
      throw refuse("it uses a second memory or table");
    }
  }

  /** The bytes that follow their length. */
  ModuleInput part() throws InvalidModuleException {
    long length = u32();
    int from = position;
    skip(length);
    return new ModuleInput(bytes, from, position);
  }

  /** A name, with a question mark for each byte that is not printable ASCII. */
  String name(int mostBytes) throws InvalidModuleException {
    int length = count(mostBytes, "bytes in a name");
    skip(length);
    return new String(bytes, position - length, length, StandardCharsets.ISO_8859_1)
        .replaceAll("[^ -~]", "?");
  }

  /** A number type, as one of the letters i, l, f and d for i32, i64, f32 and f64. */
  char valueType() throws InvalidModuleException {
    return valueType(u8());
  }

  char valueType(int code) throws InvalidModuleException {
    if (code < 0x7c || code > 0x7f) {
      throw refuse(
          "it uses the type 0x%02x; vectors, references and several results are not allowed", code);
    }
    return "ilfd".charAt(0x7f - code);
  }
}
