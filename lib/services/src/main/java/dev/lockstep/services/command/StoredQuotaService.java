package dev.lockstep.services.command;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.SortedStore;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link QuotaService} whose state is all in the {@link SortedStore} of its host. It writes only
 * within {@link #change}, {@link #changeBeyondQuota} and {@link #changeInSteps}, which keep the
 * count of its size.
 */
@NullMarked
public abstract class StoredQuotaService extends QuotaService {
  /** What an entry counts beside its key and value. */
  private static final int ENTRY_BYTES = 128;

  private final SortedStore store;

  /** Writes to the store. */
  @FunctionalInterface
  protected interface Writes {
    void run() throws RefusedException;
  }

  private static final class Undone extends RuntimeException {
    private final RefusedException refusal;

    Undone(RefusedException refusal) {
      super(null, null, false, false);
      this.refusal = refusal;
    }
  }

  private static final class Measured extends RuntimeException {
    private final long growth;

    Measured(long growth) {
      super(null, null, false, false);
      this.growth = growth;
    }
  }

  protected StoredQuotaService(ServiceHost host, int format, String name) {
    super(format, name);
    store = host.store();
  }

  /** Executes an operation that is not about the quota. */
  protected abstract void execute(
      int operation, ByteReader command, MessageContext context, ByteWriter reply)
      throws RefusedException;

  @Override
  protected final void execute(int operation, ByteReader command, boolean ordered, ByteWriter reply)
      throws RefusedException {
    if (isQuotaOperation(operation)) {
      executeOther(operation, command, ordered, reply);
    } else {
      execute(operation, command, current, reply);
    }
  }

  /** Whether the group's managers have signed a statement. For ordered commands. */
  protected final boolean isApproved(byte[] statement, byte[] approval) {
    return approvals.isApproved(statement, approval);
  }

  /**
   * Makes all of the writes or none.
   *
   * @throws RefusedException if they throw it, or if they grow the state beyond its quota
   */
  protected final void change(Writes writes) throws RefusedException {
    atomically(() -> {
      writes.run();
      resize(cost() - stateBytes());
    });
  }

  /** As {@link #change}, for small writes that a full store must not prevent. */
  protected final void changeBeyondQuota(Writes writes) throws RefusedException {
    atomically(writes);
    restored(cost() - stateBytes());
  }

  /**
   * Makes more writes than the heap may hold. They cannot be undone, so they must not throw.
   *
   * @param growth what they add to the state, or 0 if a full store must not prevent them
   * @throws RefusedException before any write, if that exceeds the quota
   */
  protected final void changeInSteps(long growth, Runnable writes) throws RefusedException {
    resize(growth);
    try {
      writes.run();
    } finally {
      restored(cost() - stateBytes());
    }
  }

  /** What a few writes would add to the state. It makes them and undoes them. */
  protected final long growthOf(Runnable writes) {
    try {
      return store.<Long>atomically(() -> {
        writes.run();
        throw new Measured(cost() - stateBytes());
      });
    } catch (Measured measured) {
      return measured.growth;
    }
  }

  /** What an entry counts towards the quota. */
  protected static long costOf(byte[] key, byte[] value) {
    return (long) ENTRY_BYTES + key.length + value.length;
  }

  private void atomically(Writes writes) throws RefusedException {
    try {
      store.atomically(() -> {
        try {
          writes.run();
          return true;
        } catch (RefusedException e) {
          throw new Undone(e);
        }
      });
    } catch (Undone undone) {
      throw undone.refusal;
    }
  }

  private long cost() {
    return store.bytes() + store.size() * ENTRY_BYTES;
  }

  @Override
  public final Snapshot snapshot() {
    SnapshotHeader header = snapshotHeader();
    return out -> header.writeTo(out).flush();
  }

  /** A subclass that derives something from the store calls this first. */
  @Override
  public void restore(InputStream in) throws IOException {
    beginRestore(in).end();
    restored(cost());
  }
}
