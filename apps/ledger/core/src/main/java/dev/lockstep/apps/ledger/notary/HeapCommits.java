package dev.lockstep.apps.ledger.notary;

import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Digest;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Commits in two tables on the heap, all of which go into each snapshot. */
@NullMarked
final class HeapCommits implements Commits {
  // A transaction's row: its id, the digest of its command, the time of its commit.
  private static final int CONTENT = 4;
  private static final int TIME = 8;

  // A state's row: its id, its index, the row of its consumer.
  private static final int CONSUMER = 5;

  private RowTable transactions = new RowTable(CONTENT, TIME + 1);
  private RowTable states = new RowTable(CONSUMER, CONSUMER + 1);

  private int rowOf(Digest id) {
    return transactions.find(id.a(), id.b(), id.c(), id.d());
  }

  private static long[] row(StateRef state, int consumer) {
    Digest id = state.transaction().value();
    return new long[] {id.a(), id.b(), id.c(), id.d(), state.index(), consumer};
  }

  private Digest digest(int row, int column) {
    return new Digest(
        transactions.get(row, column),
        transactions.get(row, column + 1),
        transactions.get(row, column + 2),
        transactions.get(row, column + 3));
  }

  @Override
  public @Nullable Committed find(Digest transaction) {
    int row = rowOf(transaction);
    return row < 0 ? null : new Committed(digest(row, CONTENT), transactions.get(row, TIME));
  }

  @Override
  public @Nullable Digest consumerOf(StateRef state) {
    int row = states.find(row(state, 0));
    return row < 0 ? null : digest((int) states.get(row, CONSUMER), 0);
  }

  @Override
  public void add(Digest id, Committed committed) {
    Digest content = committed.content();
    transactions.add(
        id.a(),
        id.b(),
        id.c(),
        id.d(),
        content.a(),
        content.b(),
        content.c(),
        content.d(),
        committed.timeMicros());
  }

  @Override
  public void consume(Digest transaction, List<StateRef> consumed) {
    int row = rowOf(transaction);
    consumed.forEach(state -> states.add(row(state, row)));
  }

  @Override
  public long transactions() {
    return transactions.size();
  }

  @Override
  public long states() {
    return states.size();
  }

  @Override
  public Snapshot snapshot() {
    Snapshot transactionRows = transactions.snapshot();
    Snapshot stateRows = states.snapshot();
    return out -> {
      transactionRows.writeTo(out);
      stateRows.writeTo(out);
    };
  }

  @Override
  public void restore(DataInputStream in, long maxRows) throws IOException {
    transactions = new RowTable(CONTENT, TIME + 1);
    states = new RowTable(CONSUMER, CONSUMER + 1);
    transactions.restore(in, maxRows, row -> true);
    states.restore(in, maxRows, row -> row[CONSUMER] >= 0 && row[CONSUMER] < transactions.size());
  }
}
