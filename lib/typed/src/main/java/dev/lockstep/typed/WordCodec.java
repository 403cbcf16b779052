package dev.lockstep.typed;

import org.jspecify.annotations.NullMarked;

/** A type whose values are one text each, and can therefore be keys. */
@NullMarked
interface WordCodec extends Codec {
  /**
   * Without quotes and escapes. Throws {@link Mismatch} for a value that could not be read back.
   */
  String print(Object value, int version);

  /** The reverse, for any text. Throws {@link Mismatch}. */
  Object parse(String text, int version);
}
