package dev.lockstep.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * A service that keeps all its state in the {@link SortedStore} of its host. It needs no snapshot
 * code, and a command that throws leaves no writes behind. Its fields must not change after the
 * constructor, because no checkpoint holds them.
 *
 * <p>A command that would grow the store beyond the group's quota is undone, with a {@link
 * QuotaExceededException}.
 */
@NullMarked
public abstract class StoredService implements Service, StateSize {
  private final SortedStore store;
  private final SortedStore readOnly;
  private final boolean undoesItself;
  private final StoreQuota quota;

  /** Takes the host's store. */
  protected StoredService(ServiceHost host) {
    this(host, false);
  }

  /**
   * For a base class that calls {@link SortedStore#atomically} itself.
   *
   * @param undoesItself whether {@link #execute} leaves no writes behind when it throws, so that it
   *     needs no transaction around it. It must then enforce a quota itself
   */
  protected StoredService(ServiceHost host, boolean undoesItself) {
    this.undoesItself = undoesItself;
    store = host.store();
    readOnly = new ReadOnlyStore(store);
    quota = new StoreQuota(store, StoreQuota.FORMAT, ExecutionRule.STORE_QUOTA);
  }

  /**
   * Executes a command or a query. A query may arrive ordered or unordered, and must get the same
   * answer in both cases.
   *
   * @param command the client's bytes; anybody who may connect can have chosen them
   * @param store throws {@link IllegalStateException} on a write, unless the command {@linkplain
   *     MessageContext#isOrdered is ordered}
   * @return the reply, which must be the same on all replicas
   */
  protected abstract byte[] execute(byte[] command, MessageContext context, SortedStore store);

  @Override
  public final byte[] executeOrdered(byte[] command, MessageContext context) {
    if (undoesItself) {
      return execute(command, context, store);
    } else if (quota.isCommand(command, context)) {
      return quota.execute(command, true, state -> {});
    }
    long before = StoreQuota.used(store);
    return store.atomically(() -> {
      byte[] reply = execute(command, context, store);
      String excess = quota.excess(StoreQuota.used(store) - before);
      if (excess != null) {
        throw new QuotaExceededException(excess);
      }
      return reply;
    });
  }

  @Override
  public final byte[] executeUnordered(byte[] command, MessageContext context) {
    return !undoesItself && quota.isCommand(command, context)
        ? quota.execute(command, false, state -> {})
        : execute(command, context, readOnly);
  }

  /** Only the quota, because the replica adds the store to each checkpoint. */
  @Override
  public final Snapshot snapshot() {
    byte[] snapshot = quota.snapshot();
    return out -> out.write(snapshot);
  }

  @Override
  public final void restore(InputStream in) {
    try {
      quota.restore(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    onStoreRestored(readOnly);
  }

  /**
   * The replica has replaced the store's content by that of a checkpoint. An exception refuses that
   * checkpoint.
   */
  protected void onStoreRestored(SortedStore restored) {}

  /**
   * The newest version that this code's types mention. {@link VersionedService#of} counts it if
   * {@link VersionedService#version} is lower, because the newer parts would never be stored.
   */
  protected int newestVersionInTypes() {
    return 1;
  }

  /** With a quota, the size that counts towards it. Otherwise the length of keys and values. */
  @Override
  public long stateBytes() {
    return quotaBytes().isPresent() ? StoreQuota.used(store) : store.bytes();
  }

  @Override
  public void setQuotaApprovals(ManagedService.Approvals approvals) {
    quota.setApprovals(approvals);
  }

  @Override
  public void setFirstQuota(long bytes) {
    quota.setFirst(undoesItself ? 0 : bytes);
  }

  @Override
  public OptionalLong quotaBytes() {
    return quota.bytes();
  }

  @Override
  public OptionalInt quotaFormat() {
    return undoesItself ? OptionalInt.empty() : quota.format();
  }
}
