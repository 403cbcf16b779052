package dev.lockstep.cli.ledger;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Generations;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.storage.rolling.DiskIndexes;
import dev.lockstep.storage.rolling.HeapIndex;
import dev.lockstep.storage.rolling.Index;
import dev.lockstep.storage.rolling.RollingStore;
import dev.lockstep.testkit.TestHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The host of an audited service. If the group has its store on disk, so has the audit. */
@NullMarked
final class AuditHost implements ServiceHost, AutoCloseable {
  private static final int CACHE_BYTES = 128 << 20;

  private final TestHost plain;
  private final boolean onDisk;
  private final Index index;
  private final RollingStore store;

  /** {@code notes} is told where a store on disk is kept. */
  AuditHost(ClusterConfig cluster, Consumer<String> notes) {
    byte[] digest = new Encoder().digest(cluster.clusterDigest()).toByteArray();
    plain =
        new TestHost(digest, 0, ReservedParameters.forService(cluster.parameters()))
            .restoredAfter(Generations.restoresUnderSecondRules(cluster.domains(), cluster.view()))
            .restoredInVersions(Generations.restoredVersions(cluster.domains(), cluster.view()));
    onDisk = ReservedParameters.isStoreOnDisk(cluster.parameters());
    index = onDisk ? openIndex(plain.directory(), notes) : new HeapIndex();
    store = RollingStore.withoutCheckpoints(index);
  }

  /** An auditor's machine need not be one on which a replica could run. */
  private static Index openIndex(Path folder, Consumer<String> notes) {
    try {
      Index opened = DiskIndexes.find().open(folder.resolve("audit-index"), CACHE_BYTES);
      notes.accept("Keeping the service's state in " + folder + ".");
      return opened;
    } catch (IOException e) {
      notes.accept("Keeping the service's state on the heap: " + e.getMessage());
      return new HeapIndex();
    }
  }

  @Override
  public SortedStore store() {
    return store;
  }

  @Override
  public boolean isStoreOnDisk() {
    return onDisk;
  }

  @Override
  public byte[] cluster() {
    return plain.cluster();
  }

  @Override
  public SortedMap<String, String> parameters() {
    return plain.parameters();
  }

  @Override
  public Path directory() {
    return plain.directory();
  }

  @Override
  public List<Long> restores() {
    return plain.restores();
  }

  @Override
  public List<Integer> restoredVersions() {
    return plain.restoredVersions();
  }

  @Override
  public int replica() {
    return plain.replica();
  }

  @Override
  public byte[] deriveSecret(String purpose) {
    return plain.deriveSecret(purpose);
  }

  @Override
  public void close() throws IOException {
    try (plain) {
      index.close();
    }
  }
}
