package dev.lockstep.testkit;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceMeters;
import dev.lockstep.api.SortedStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * A host that notes whether its service takes the store, so that checks can include it in the
 * state.
 */
@NullMarked
final class WatchedHost implements ServiceHost {
  private final ServiceHost host;
  private final boolean onDisk;
  private boolean usesStore;

  WatchedHost(ServiceHost host, boolean onDisk) {
    this.host = host;
    this.onDisk = onDisk;
  }

  /** Writes the entries of the store, if the service has taken it. */
  void writeStore(OutputStream target) throws IOException {
    if (usesStore) {
      List<byte[]> all = new ArrayList<>();
      host.store().scan(null, null, (key, value) -> all.add(key) && all.add(value));
      DataOutputStream out = new DataOutputStream(target);
      out.writeInt(all.size() / 2);
      for (byte[] each : all) {
        out.writeInt(each.length);
        out.write(each);
      }
    }
  }

  /** Replaces the entries by those that {@link #writeStore} wrote. */
  void readStore(InputStream source) throws IOException {
    if (usesStore) {
      SortedStore store = host.store();
      List<byte[]> initial = new ArrayList<>();
      store.scan(null, null, (key, value) -> initial.add(key));
      initial.forEach(store::delete);
      DataInputStream in = new DataInputStream(source);
      for (int left = in.readInt(); left > 0; left--) {
        store.put(in.readNBytes(in.readInt()), in.readNBytes(in.readInt()));
      }
    }
  }

  @Override
  public SortedStore store() {
    usesStore = true;
    return host.store();
  }

  @Override
  public boolean isStoreOnDisk() {
    return onDisk;
  }

  @Override
  public byte[] cluster() {
    return host.cluster();
  }

  @Override
  public SortedMap<String, String> parameters() {
    return host.parameters();
  }

  @Override
  public Path directory() {
    return host.directory();
  }

  @Override
  public List<Long> restores() {
    return host.restores();
  }

  @Override
  public List<Integer> restoredVersions() {
    return host.restoredVersions();
  }

  @Override
  public List<Long> allRestores() {
    return host.allRestores();
  }

  @Override
  public boolean attests() {
    return host.attests();
  }

  @Override
  public byte[] generation() {
    return host.generation();
  }

  @Override
  public byte[] deriveSecret(String purpose) {
    return host.deriveSecret(purpose);
  }

  @Override
  public ServiceMeters meters() {
    return host.meters();
  }

  @Override
  public int replica() {
    return host.replica();
  }

  @Override
  public List<Integer> peers() {
    return host.peers();
  }

  @Override
  public CompletableFuture<byte[]> askPeer(int replica, byte[] query) {
    return host.askPeer(replica, query);
  }

  @Override
  public void runInBackground(Runnable task) {
    host.runInBackground(task);
  }
}
