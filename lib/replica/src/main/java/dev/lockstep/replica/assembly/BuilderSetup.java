package dev.lockstep.replica.assembly;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.StateSize;
import dev.lockstep.api.StoredValues;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Generations;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.gate.ServiceGate;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.ViewFollower;
import dev.lockstep.replica.execution.ExecutionListener;
import dev.lockstep.replica.health.GroupStanding;
import dev.lockstep.replica.log.DiskLog;
import dev.lockstep.replica.runtime.CoreConfig;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.LogConfig;
import dev.lockstep.storage.rolling.DiskIndexes;
import dev.lockstep.storage.rolling.HeapIndex;
import dev.lockstep.storage.rolling.Index;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The setup of a real replica, from its files or from a program. */
@NullMarked
public final class BuilderSetup implements ReplicaSetup {
  private final ServiceReplica.Builder given;
  private final ClusterConfig cluster;
  private final ReplicaSettings settings;
  private final Signer signer;
  private final ClusterVerifier verifier;

  public BuilderSetup(ServiceReplica.Builder given) {
    this.given = given;
    cluster = given.cluster;
    settings = given.settings;
    signer = new ReplicaSigner(given.credentials);
    verifier = cluster.verifier();
  }

  @Override
  public int self() {
    return settings.id();
  }

  @Override
  public String clusterId() {
    return cluster.id();
  }

  @Override
  public Domains domains() {
    return cluster.domains();
  }

  @Override
  public View firstView() {
    return cluster.view();
  }

  @Override
  public ProvenViews proofs() {
    return ViewProofs.of(cluster);
  }

  @Override
  public List<CertifiedView> givenViews() {
    return given.views;
  }

  @Override
  public Signer signer() {
    return signer;
  }

  @Override
  public ClusterVerifier verifier() {
    return verifier;
  }

  @Override
  public ReplicaConfig core(boolean usesStore) {
    return CoreConfig.of(cluster, settings, usesStore);
  }

  @Override
  public Rules rules() {
    return CoreConfig.rules(cluster);
  }

  @Override
  public @Nullable String misplaced(View view) {
    return GroupStanding.misplaced(self(), cluster, view);
  }

  @Override
  public Optional<Path> data() {
    return settings.data();
  }

  @Override
  public LogConfig log() {
    return DiskLog.config(self(), settings.durability(), cluster);
  }

  @Override
  public int pieceBytes() {
    return CodecLimits.PIECE_BYTES;
  }

  @Override
  public boolean isFirstStart() {
    return given.first;
  }

  @Override
  public Executable service() {
    return given.service;
  }

  @Override
  public Executable decorated() {
    return given.decorator.apply(given.service);
  }

  @Override
  public Recoverable state() {
    return given.state;
  }

  @Override
  public @Nullable Replier replier() {
    return given.replier;
  }

  @Override
  public @Nullable Supplier<? extends Recoverable> another() {
    return given.another;
  }

  @Override
  public boolean isStoreOnDisk() {
    return given.storeOnDisk;
  }

  @Override
  public Duration stuckAfter() {
    return settings.stuckAfter();
  }

  @Override
  public @Nullable String acceptedCode() {
    return given.acceptedCode;
  }

  @Override
  public boolean acceptsFindings() {
    return given.acceptsFindings;
  }

  /** Once the group has data, a replica only warns, because it may be needed to lower the quota. */
  @Override
  public Optional<String> foundingRefusal() {
    long quota =
        innermost() instanceof StateSize sized
                && data().isPresent()
                && !isStoreOnDisk()
                && (sized.quotaFormat().isPresent() || ServiceGate.isBuiltIn(sized.getClass()))
            ? sized.quotaBytes().orElse(0)
            : 0;
    long heap = Runtime.getRuntime().maxMemory();
    return quota > heap / 2
        ? Optional.of(
            "clients could fill this heap of %d MiB, because the new group's quota is %d MiB; raise -Xmx to four times that, or make the group again with 'init --heap'"
                .formatted(heap >> 20, quota >> 20))
        : Optional.empty();
  }

  @Override
  public @Nullable StoredValues earlierValues() {
    return given.earlierValues();
  }

  @Override
  public Actions intercept(Actions ports) {
    return given.interceptor.apply(ports);
  }

  @Override
  public @Nullable RollingStore store() throws IOException {
    if (!given.hosts.isEmpty() && given.hosts.get(0).usesStore()) {
      return given.hosts.get(0).store();
    } else if (isStoreOnDisk()) {
      throw new IOException(
          "the group keeps its store on disk, but "
              + innermost().getClass().getName()
              + " does not use a store; choose another service, or make the group without '--store disk'");
    }
    return null;
  }

  @Override
  public Index openIndex() throws IOException {
    if (!isStoreOnDisk()) {
      return new HeapIndex();
    }
    Path folder = data().orElseGet(given.hosts.get(0)::directory).resolve("index");
    return DiskIndexes.find().open(folder, settings.storeCacheBytes());
  }

  @Override
  public ExecutionListener prepareService() {
    given.approvals.prepare(given.service);
    Domains domains = given.cluster.domains();
    return batch -> {
      View signers =
          Generations.viewOfRequests(domains, batch.instance(), batch.view(), batch.viewBefore());
      given.approvals.enter(batch.instance(), signers);
      if (given.service instanceof ViewFollower follower) {
        follower.enter(signers);
      }
    };
  }
}
