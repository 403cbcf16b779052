package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.storage.rolling.HeapIndex;
import dev.lockstep.storage.rolling.HeapPieces;
import dev.lockstep.storage.rolling.RollingStore;
import dev.lockstep.storage.rolling.SegmentQueue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The real {@link RollingStore} beside the simulated service, with the run's small pieces. Each
 * step of the service's history writes or deletes an entry.
 */
@NullMarked
final class SimStore {
  private static final int KEYS = 48;
  private static final int WRITES_PER_DELETION = 5;

  private final int pieceBytes;
  private final HeapPieces pieces = new HeapPieces();
  private final RollingStore store;

  /** Of all entries. A restore computes it from what the store really has. */
  private long hash;

  SimStore(int pieceBytes, Flaw flaw) {
    this.pieceBytes = pieceBytes;
    store = new RollingStore(pieceBytes);
    HeapIndex index =
        new HeapIndex() {
          @Override
          public void deleteRange(byte[] from, byte @Nullable [] to) {
            if (flaw.slicesAreAuthoritative()) {
              super.deleteRange(from, to);
            }
          }
        };
    store.attach(
        new SegmentQueue(index, pieces, pieceBytes, (done, total) -> {}),
        Runnable::run,
        failure -> {});
  }

  long hash() {
    return hash;
  }

  private static long hash(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : SimCrypto.mix(Arrays.hashCode(key), Arrays.hashCode(value));
  }

  void change(long history) {
    SplittableRandom random = new SplittableRandom(history);
    byte[] key = {(byte) random.nextInt(KEYS)};
    hash ^= hash(key, store.get(key));
    if (random.nextInt(WRITES_PER_DELETION) == 0) {
      store.delete(key);
    } else {
      byte[] value = new byte[random.nextInt(pieceBytes / 2)];
      random.nextBytes(value);
      store.put(key, value);
      hash ^= hash(key, value);
    }
  }

  /** The content of a checkpoint with this snapshot of the service. */
  byte[] checkpoint(byte[] own) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (RollingStore.Mark now = store.mark()) {
      for (Digest piece : now.capture().write(0, stream -> stream.write(own), out)) {
        out.write(pieces.get(piece));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  /**
   * Takes up the content of a checkpoint; returns the service's snapshot, or no bytes if it is
   * invalid.
   */
  byte[] restore(byte[] content) {
    List<Digest> digests = new ArrayList<>();
    for (int from = 0; from < content.length; from += pieceBytes) {
      digests.add(
          pieces.put(
              Arrays.copyOfRange(content, from, Math.min(content.length, from + pieceBytes))));
    }
    ByteArrayOutputStream own = new ByteArrayOutputStream();
    try {
      store.restore(0, digests, in -> in.transferTo(own));
    } catch (IOException invalid) {
      own.reset();
    }
    pieces.release(digests);
    hash = 0;
    store.scan(
        null,
        null,
        (key, value) -> {
          hash ^= hash(key, value);
          return true;
        });
    return own.toByteArray();
  }
}
