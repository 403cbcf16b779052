package dev.lockstep.apps.contract;

import dev.lockstep.api.SortedStore;
import dev.lockstep.apps.contract.wasm.InvalidModuleException;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Trap;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The stored modules. Those used last are kept compiled, and no result depends on which they are.
 */
@NullMarked
final class Programs {
  /** Above what any compiled module takes, which is up to 60 times its size. */
  private static final int HEAP_PER_CODE_BYTE = 100;

  private static final int CACHE_PART_OF_HEAP = 4;

  private record Cached(Program program, int codeBytes) {}

  private final SortedStore store;
  private final Map<String, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);
  private final long mostCodeBytes = codeBytesFor(Runtime.getRuntime().maxMemory());
  private volatile boolean hasEvicted;
  private long codeBytes;

  Programs(SortedStore store) {
    this.store = store;
  }

  /** How much code a replica with this heap keeps compiled. */
  static long codeBytesFor(long heapBytes) {
    return heapBytes / CACHE_PART_OF_HEAP / HEAP_PER_CODE_BYTE;
  }

  /** Whether the modules in use did not all fit. Any thread. */
  boolean hasEvicted() {
    return hasEvicted;
  }

  static String hash(byte[] bytes) {
    return HexFormat.of().formatHex(new Encoder().digest(Digest.hash(bytes)).toByteArray());
  }

  /** The size of a module, or -1 if none has this hash. */
  int size(String hash) {
    byte[] size = store.get(Keys.moduleSize(hash));
    return size == null || size.length != Integer.BYTES ? -1 : ByteBuffer.wrap(size).getInt();
  }

  void add(String hash, byte[] code) {
    store.put(Keys.module(hash), code);
    store.put(
        Keys.moduleSize(hash), ByteBuffer.allocate(Integer.BYTES).putInt(code.length).array());
  }

  /** A module that is stored. */
  Program get(String hash) {
    Cached cached = cache.get(hash);
    if (cached == null) {
      cached = compile(hash);
      codeBytes += cached.codeBytes;
      for (Iterator<Cached> oldest = cache.values().iterator();
          codeBytes > mostCodeBytes && oldest.hasNext(); ) {
        codeBytes -= oldest.next().codeBytes;
        oldest.remove();
        hasEvicted = true;
      }
      cache.put(hash, cached);
    }
    return cached.program;
  }

  /** A transferred state may be forged, and the cache outlives it. So the hash is checked. */
  private Cached compile(String hash) {
    byte[] code = store.get(Keys.module(hash));
    if (code == null || !hash(code).equals(hash)) {
      throw new Trap("its code is damaged");
    }
    try {
      return new Cached(Program.ofStored(code), code.length);
    } catch (InvalidModuleException e) {
      throw new Trap("its code is damaged");
    }
  }
}
