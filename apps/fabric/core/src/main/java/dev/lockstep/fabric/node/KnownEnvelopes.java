package dev.lockstep.fabric.node;

import dev.lockstep.protocol.bytes.Digest;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * What one process knows of recent envelopes, by their digests. Its node and its frontend share it,
 * so that each signature is verified once. Execution never depends on what it holds. Thread-safe.
 */
@NullMarked
public final class KnownEnvelopes {
  /** More than what usually is on its way through the group. */
  private static final long CHECKED_BYTES = 64L << 20;

  /** Enough for copies that arrive several seconds late. */
  private static final int ORDERED = 1 << 15;

  final CheckedEnvelopes checked = new CheckedEnvelopes(CHECKED_BYTES);

  /** Guarded by itself. */
  private final DigestWindow ordered = new DigestWindow(ORDERED);

  private final boolean hasNode;
  private volatile Consumer<Digest> watcher = digest -> {};

  /** Without a node, the frontend must report what it finds in blocks. */
  public KnownEnvelopes(boolean hasNode) {
    this.hasNode = hasNode;
  }

  public boolean hasNode() {
    return hasNode;
  }

  /** Whether the key in its creator's certificate is known to have signed the envelope. */
  public boolean isSigned(Digest digest) {
    return checked.contains(digest) || isOrdered(digest);
  }

  /** Spares the node the verification of this envelope's signature. */
  public void onSigned(ParsedEnvelope envelope) {
    if (hasNode) {
      checked.put(envelope);
    }
  }

  /** Whether the envelope is a message that is in a block, or will be. */
  public boolean isOrdered(Digest digest) {
    synchronized (ordered) {
      return ordered.contains(digest);
    }
  }

  /** A verified state or a certified block has this message. */
  public void onOrdered(Digest digest) {
    synchronized (ordered) {
      ordered.add(digest);
    }
    watcher.accept(digest);
  }

  /** Names who is told of each ordered message, on the service's thread. It must not block. */
  public void watch(Consumer<Digest> onOrdered) {
    watcher = onOrdered;
  }
}
