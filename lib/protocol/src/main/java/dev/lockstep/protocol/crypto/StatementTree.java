package dev.lockstep.protocol.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A Merkle tree of statements, so that one signature stands for all of them and each can be checked
 * without the others. The path of a statement:
 *
 * <pre>
 * u8        its position among the leaves
 * digest+   the other child of each node above it, from the bottom; six at most
 * </pre>
 *
 * <p>Leaves, nodes and what is signed have labels of their own, so none passes for another. Leaves
 * that no statement takes are zero, which is nobody's hash.
 */
public final class StatementTree {
  private static final int MOST_DEPTH = 6;

  /** Most statements of a tree: with more, longer paths cost what fewer signatures save. */
  public static final int MOST = 1 << MOST_DEPTH;

  private final int depth;

  /** The root is at 1, the children of i are at 2i and 2i+1. */
  private final Digest[] nodes;

  /**
   * @param statements two to {@link #MOST}
   */
  public StatementTree(List<byte[]> statements) {
    depth = Integer.SIZE - Integer.numberOfLeadingZeros(statements.size() - 1);
    int leaves = 1 << depth;
    nodes = new Digest[2 * leaves];
    for (int i = 0; i < leaves; i++) {
      nodes[leaves + i] = i < statements.size() ? leaf(statements.get(i)) : Digest.ZERO;
    }
    for (int i = leaves - 1; i > 0; i--) {
      nodes[i] = node(nodes[2 * i], nodes[2 * i + 1]);
    }
  }

  /** What is to be signed. */
  public byte[] root() {
    return signed(nodes[1]);
  }

  /** A signature of the root, followed by the path of the statement at this position. */
  public Bytes withPath(Bytes signature, int position) {
    Encoder out = new Encoder(signature.length() + 1 + depth * Digest.BYTES);
    out.raw(signature.array()).u8(position);
    for (int at = (1 << depth) + position; at > 1; at /= 2) {
      out.digest(nodes[at ^ 1]);
    }
    return new Bytes(out.toByteArray());
  }

  /**
   * What must have been signed if the bytes from here on are the path of the statement; null if
   * they are no path. Without any it is the statement itself.
   */
  public static byte[] rootOrNull(byte[] statement, byte[] bytes, int from) {
    if (bytes.length == from) {
      return statement;
    }
    int depth = (bytes.length - from) / Digest.BYTES;
    if (depth < 1 || depth > MOST_DEPTH || bytes.length != from + 1 + depth * Digest.BYTES) {
      return null;
    }
    ByteBuffer path = ByteBuffer.wrap(bytes).position(from);
    int position = Byte.toUnsignedInt(path.get());
    Digest below = leaf(statement);
    for (; path.hasRemaining(); position /= 2) {
      Digest other = new Digest(path.getLong(), path.getLong(), path.getLong(), path.getLong());
      below = position % 2 == 0 ? node(below, other) : node(other, below);
    }
    return position == 0 ? signed(below) : null;
  }

  private static Digest leaf(byte[] statement) {
    return new Encoder(24).label("LOCKSTEP-LEAF").hashWith(new Bytes(statement));
  }

  private static Digest node(Digest left, Digest right) {
    return new Encoder(80).label("LOCKSTEP-NODE").digest(left).digest(right).hash();
  }

  private static byte[] signed(Digest root) {
    return new Encoder(64).label("LOCKSTEP-SIGNED-TREE").digest(root).toByteArray();
  }
}
