package dev.lockstep.apps.ledger;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The hashes and the proof checks of RFC 6962. */
@NullMarked
final class Merkle {
  static final int HASH_BYTES = 32;

  private static final ThreadLocal<MessageDigest> SHA = ThreadLocal.withInitial(Merkle::newDigest);

  private Merkle() {}

  private static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  static byte[] sha256(byte[] bytes, int offset, int length) {
    MessageDigest sha = SHA.get();
    sha.update(bytes, offset, length);
    return sha.digest();
  }

  static byte[] sha256(byte[] bytes) {
    return sha256(bytes, 0, bytes.length);
  }

  static byte[] leaf(byte[] bytes, int offset, int length) {
    SHA.get().update((byte) 0);
    return sha256(bytes, offset, length);
  }

  static byte[] node(byte[] left, byte[] right) {
    MessageDigest sha = SHA.get();
    sha.update((byte) 1);
    sha.update(left);
    return sha.digest(right);
  }

  /** The number of leaves under the left child of a tree with at least 2. */
  static long split(long size) {
    return Long.highestOneBit(size - 1);
  }

  /** Whether the path leads from the leaf to the root. */
  static boolean isIncluded(long index, long size, byte[] leaf, List<byte[]> path, byte[] root) {
    if (index < 0 || index >= size || leaf.length != HASH_BYTES) {
      return false;
    }
    return Arrays.equals(root, rootOf(index, size, leaf, path));
  }

  private static byte @Nullable [] rootOf(long index, long size, byte[] leaf, List<byte[]> path) {
    if (size == 1 || path.isEmpty()) {
      return size == 1 && path.isEmpty() ? leaf : null;
    }
    long left = split(size);
    byte[] sibling = path.get(path.size() - 1);
    List<byte[]> rest = path.subList(0, path.size() - 1);
    byte[] own =
        index < left
            ? rootOf(index, left, leaf, rest)
            : rootOf(index - left, size - left, leaf, rest);
    if (own == null) {
      return null;
    }
    return index < left ? node(own, sibling) : node(sibling, own);
  }

  /** Whether the proof shows that the new tree extends the old one, which must not be empty. */
  static boolean isConsistent(
      long oldSize, long size, List<byte[]> proof, byte[] oldRoot, byte[] root) {
    if (oldSize < 1 || oldSize > size) {
      return false;
    }
    Roots found = rootsOf(oldSize, size, proof, oldRoot);
    return found != null && Arrays.equals(found.old, oldRoot) && Arrays.equals(found.next, root);
  }

  private record Roots(byte[] old, byte[] next) {}

  /** The old root is known while the subtree starts at leaf 0, and is then not in the proof. */
  private static @Nullable Roots rootsOf(
      long oldSize, long size, List<byte[]> proof, byte @Nullable [] known) {
    if (oldSize == size) {
      if (proof.size() != (known == null ? 1 : 0)) {
        return null;
      }
      byte[] shared = known == null ? proof.get(0) : known;
      return new Roots(shared, shared);
    } else if (proof.isEmpty()) {
      return null;
    }
    long left = split(size);
    byte[] sibling = proof.get(proof.size() - 1);
    List<byte[]> rest = proof.subList(0, proof.size() - 1);
    if (oldSize <= left) {
      Roots below = rootsOf(oldSize, left, rest, known);
      return below == null ? null : new Roots(below.old, node(below.next, sibling));
    }
    Roots below = rootsOf(oldSize - left, size - left, rest, null);
    return below == null ? null : new Roots(node(sibling, below.old), node(sibling, below.next));
  }
}
