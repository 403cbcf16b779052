package dev.lockstep.apps.ledger.notary;

import dev.lockstep.api.Snapshot;
import dev.lockstep.api.SortedStore;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Commits in the host's store. The first byte of a key says what it is.
 *
 * <pre>
 *   0, id            the digest of the transaction's command, and i64 the time of its commit
 *   1, id, i32 index the id of the state's consumer
 *   2, i32 row       the id of a transaction, only while a snapshot of {@link HeapCommits} is read
 * </pre>
 */
@NullMarked
final class StoreCommits implements Commits {
  private static final int TRANSACTION = 0;
  private static final int STATE = 1;
  private static final int ROW = 2;

  /** Stands in a snapshot where {@link HeapCommits} has its number of transactions. */
  private static final int IN_STORE = -1;

  private final SortedStore store;
  private long transactions;

  StoreCommits(SortedStore store) {
    this.store = store;
  }

  private static byte[] transactionKey(Digest id) {
    return new Encoder().u8(TRANSACTION).digest(id).toByteArray();
  }

  private static byte[] stateKey(Digest id, int index) {
    return new Encoder().u8(STATE).digest(id).i32(index).toByteArray();
  }

  private static byte[] rowKey(int row) {
    return new Encoder().u8(ROW).i32(row).toByteArray();
  }

  private static byte[] bytes(Digest digest) {
    return new Encoder(Digest.BYTES).digest(digest).toByteArray();
  }

  private static Digest digest(ByteBuffer in) {
    return new Digest(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  private static Digest digest(DataInputStream in) throws IOException {
    return new Digest(in.readLong(), in.readLong(), in.readLong(), in.readLong());
  }

  @Override
  public @Nullable Committed find(Digest transaction) {
    byte[] value = store.get(transactionKey(transaction));
    if (value == null) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    return new Committed(digest(in), in.getLong());
  }

  @Override
  public @Nullable Digest consumerOf(StateRef state) {
    byte[] value = store.get(stateKey(state.transaction().value(), state.index()));
    return value == null ? null : digest(ByteBuffer.wrap(value));
  }

  @Override
  public void add(Digest transaction, Committed committed) {
    store.put(
        transactionKey(transaction),
        new Encoder().digest(committed.content()).i64(committed.timeMicros()).toByteArray());
    transactions++;
  }

  @Override
  public void consume(Digest transaction, List<StateRef> states) {
    byte[] consumer = bytes(transaction);
    states.forEach(
        state -> store.put(stateKey(state.transaction().value(), state.index()), consumer));
  }

  @Override
  public long transactions() {
    return transactions;
  }

  @Override
  public long states() {
    return store.size() - transactions;
  }

  @Override
  public Snapshot snapshot() {
    byte[] bytes = new Encoder().i32(IN_STORE).i64(transactions).toByteArray();
    return out -> out.write(bytes);
  }

  @Override
  public void restore(DataInputStream in, long maxRows) throws IOException {
    int rows = in.readInt();
    if (rows == IN_STORE) {
      transactions = in.readLong();
    } else {
      moveIn(new DataInputStream(new BufferedInputStream(in)), checked(rows, maxRows), maxRows);
    }
  }

  private static int checked(int rows, long maxRows) throws IOException {
    if (rows < 0 || rows > maxRows) {
      throw new IOException("the notary's snapshot has " + rows + " rows, beyond its quota");
    }
    return rows;
  }

  /** Fills the empty store from the tables of a snapshot that was written on the heap. */
  private void moveIn(DataInputStream in, int rows, long maxRows) throws IOException {
    transactions = 0;
    for (int row = 0; row < rows; row++) {
      Digest id = digest(in);
      add(id, new Committed(digest(in), in.readLong()));
      store.put(rowKey(row), bytes(id));
    }
    for (int left = checked(in.readInt(), maxRows); left > 0; left--) {
      byte[] key = stateKey(digest(in), (int) in.readLong());
      byte[] consumer = store.get(rowKey((int) in.readLong()));
      if (consumer == null) {
        throw new IOException("a state in the notary's snapshot has no consumer");
      }
      store.put(key, consumer);
    }
    for (int row = 0; row < rows; row++) {
      store.delete(rowKey(row));
    }
    if (in.read() >= 0) {
      throw new IOException("more follows after the end of the notary's snapshot");
    }
  }
}
