package dev.lockstep.apps.ledger;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Gets a client the openings that it may have, a tile at a time. Not thread-safe. */
@NullMarked
final class Openings {
  /** For so long after a refusal, the replicas are not asked for other clients' entries. */
  private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<UUID> client;
  private final Sources patient;
  private final Sources once;
  private byte[] lastAnswer = {};
  private long refusedAt = System.nanoTime() - REFUSAL_NANOS;

  Openings(Supplier<UUID> client, Sources patient, Supplier<List<Store>> stores) {
    this.client = client;
    this.patient = patient;
    once = new Sources(stores, Duration.ZERO);
  }

  /**
   * Null for an entry that is not blinded, and for another client's that no replica opens.
   *
   * @throws UncheckedIOException if no replica opens one of this client
   */
  @Nullable Opening of(long index, Entry entry) {
    if (entry.isBlinded() && find(lastAnswer, index, entry) == null) {
      if (entry.context().client().equals(client.get())) {
        fetch(patient, index, entry);
      } else if (System.nanoTime() - refusedAt >= REFUSAL_NANOS) {
        try {
          fetch(once, index, entry);
        } catch (UncheckedIOException notGiven) {
          refusedAt = System.nanoTime();
        }
      }
    }
    return find(lastAnswer, index, entry);
  }

  private void fetch(Sources from, long index, Entry entry) {
    lastAnswer = from.openings(index / Tile.WIDTH, answer -> find(answer, index, entry) != null);
  }

  private static @Nullable Opening find(byte[] answer, long index, Entry entry) {
    int offset = (int) (index % Tile.WIDTH) * Opening.BYTES;
    if (answer.length < offset + Opening.BYTES) {
      return null;
    }
    Opening opening = new Opening(answer, offset);
    return opening.fits(entry) ? opening : null;
  }
}
