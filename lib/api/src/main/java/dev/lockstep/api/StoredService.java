package dev.lockstep.api;

import java.io.InputStream;
import org.jspecify.annotations.NullMarked;

/**
 * A service that keeps all its state in the {@link SortedStore} of its host. It needs no snapshot
 * code, and a command that throws leaves no writes behind. Its fields must not change after the
 * constructor, because no checkpoint holds them.
 */
@NullMarked
public abstract class StoredService implements Service, StateSize {
  private final SortedStore store;
  private final SortedStore readOnly;
  private final boolean undoesItself;

  /** Takes the host's store. */
  protected StoredService(ServiceHost host) {
    this(host, false);
  }

  /**
   * For a base class that calls {@link SortedStore#atomically} itself.
   *
   * @param undoesItself whether {@link #execute} leaves no writes behind when it throws, so that it
   *     needs no transaction around it
   */
  protected StoredService(ServiceHost host, boolean undoesItself) {
    this.undoesItself = undoesItself;
    store = host.store();
    readOnly = new ReadOnlyStore(store);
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
    return undoesItself
        ? execute(command, context, store)
        : store.atomically(() -> execute(command, context, store));
  }

  @Override
  public final byte[] executeUnordered(byte[] command, MessageContext context) {
    return execute(command, context, readOnly);
  }

  /** Empty, because the replica adds the store to each checkpoint. */
  @Override
  public final Snapshot snapshot() {
    return out -> {};
  }

  @Override
  public final void restore(InputStream in) {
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

  @Override
  public long stateBytes() {
    return store.bytes();
  }
}
