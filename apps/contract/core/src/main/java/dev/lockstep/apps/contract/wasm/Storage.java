package dev.lockstep.apps.contract.wasm;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The keys of one contract. A method may throw a {@link Trap}. */
@NullMarked
public interface Storage {
  byte @Nullable [] get(byte[] key);

  /** Sets a key, or removes it if the value is null. */
  void set(byte[] key, byte @Nullable [] value);

  /** The lowest or the highest entry from one key up to, but without, another. Null is no bound. */
  Map.@Nullable Entry<byte[], byte[]> first(
      byte @Nullable [] from, byte @Nullable [] to, boolean ascending);
}
