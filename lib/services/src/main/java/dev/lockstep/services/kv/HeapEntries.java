package dev.lockstep.services.kv;

import dev.lockstep.services.command.SnapshotOutput;
import dev.lockstep.services.tree.CowTree;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Entries in a tree on the heap, all of which go into each snapshot. */
@NullMarked
final class HeapEntries implements Entries {
  private CowTree<byte[], Stored> tree = new CowTree<>(Arrays::compareUnsigned, new Object());

  @Override
  public @Nullable Stored get(byte[] key) {
    return tree.get(key);
  }

  @Override
  public void put(byte[] key, Stored stored) {
    tree.put(key, stored);
  }

  @Override
  public int length(byte[] key) {
    return lengthOf(tree.get(key));
  }

  @Override
  public int remove(byte[] key) {
    return lengthOf(tree.remove(key));
  }

  private static int lengthOf(@Nullable Stored stored) {
    return stored == null ? -1 : stored.value().length;
  }

  @Override
  public long size() {
    return tree.size();
  }

  @Override
  public long count(byte @Nullable [] from, byte @Nullable [] to) {
    return Math.max(
        0, (to == null ? tree.size() : tree.rank(to)) - (from == null ? 0 : tree.rank(from)));
  }

  @Override
  public Map.Entry<byte[], Stored> entryAt(long rank) {
    return tree.entryAt(rank);
  }

  @Override
  public void scan(
      byte @Nullable [] from,
      byte @Nullable [] to,
      CowTree.Visitor<byte[], Stored, RuntimeException> visitor) {
    tree.scanFrom(
        from == null ? new byte[0] : from,
        (key, stored) ->
            (to == null || Arrays.compareUnsigned(key, to) < 0) && visitor.visit(key, stored));
  }

  @Override
  public Frozen freeze() {
    CowTree<byte[], Stored> frozen = tree;
    tree = frozen.in(new Object());
    return new Frozen() {
      @Override
      public void writeTo(SnapshotOutput out) throws IOException {
        out.i64(frozen.size());
        frozen.<IOException>scan((key, stored) -> {
          out.bytes(key);
          out.bytes(stored.value());
          out.i64(stored.version());
          return true;
        });
      }

      @Override
      public void revert() {
        tree = frozen.in(new Object());
      }
    };
  }

  /** The old state goes first: the two need not fit into memory together. */
  @Override
  public void beginRestore() {
    tree = new CowTree<>(Arrays::compareUnsigned, new Object());
  }
}
