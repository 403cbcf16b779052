package dev.lockstep.api;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * The random numbers of one command: SHA-256 of its place in the order and a counter. They differ
 * between commands even if a faulty leader repeats its seed.
 */
@NullMarked
final class HashedRandom extends Random {
  private static final long serialVersionUID = 1L;

  /** Keeps these hashes apart from others of the same place. */
  private static final byte[] LABEL = "LOCKSTEP-RANDOM".getBytes(US_ASCII);

  private final ByteBuffer input = ByteBuffer.allocate(LABEL.length + 6 * Long.BYTES);
  private ByteBuffer hash = ByteBuffer.allocate(0);
  private long hashes;
  private boolean isSeeded;

  HashedRandom(MessageContext.BatchContext batch, int position) {
    super(0);
    isSeeded = false; // the superclass has called setSeed
    input
        .put(LABEL)
        .putLong(batch.instance())
        .putLong(batch.timestampMicros())
        .putLong(position)
        .putLong(batch.nonceSeed())
        .putLong(batch.seedExtension());
  }

  /** A program that sets a seed gets the numbers that {@link Random} specifies for it. */
  @Override
  public synchronized void setSeed(long seed) {
    super.setSeed(seed);
    isSeeded = true;
  }

  @Override
  protected int next(int bits) {
    if (isSeeded) {
      return super.next(bits);
    } else if (!hash.hasRemaining()) {
      input.putLong(input.position(), hashes++);
      try {
        hash = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(input.array()));
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every JVM has SHA-256", e);
      }
    }
    return hash.getInt() >>> (Integer.SIZE - bits);
  }
}
