package dev.lockstep.simulator.machine;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.ledger.RepairRule;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.execution.ExecutionListener;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.storage.LogConfig;
import dev.lockstep.storage.rolling.HeapIndex;
import dev.lockstep.storage.rolling.Index;
import dev.lockstep.storage.rolling.RollingStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the real replica is made from in a run. */
@NullMarked
final class SimSetup implements ReplicaSetup {
  private final World world;
  private final RunConfig config;
  private final Machine machine;
  private final ReplicaProcess process;
  private final Path data;
  private final List<CertifiedView> views;
  private final SimService service;

  SimSetup(
      World world,
      Machine machine,
      ReplicaProcess process,
      Path data,
      List<CertifiedView> views,
      SimService service) {
    this.world = world;
    config = world.config();
    this.machine = machine;
    this.process = process;
    this.data = data;
    this.views = views;
    this.service = service;
  }

  @Override
  public int self() {
    return machine.id();
  }

  @Override
  public String clusterId() {
    return "simulated";
  }

  @Override
  public Domains domains() {
    return world.domains();
  }

  @Override
  public View firstView() {
    return config.view();
  }

  @Override
  public ProvenViews proofs() {
    return world.proofs();
  }

  @Override
  public List<CertifiedView> givenViews() {
    return views;
  }

  @Override
  public Signer signer() {
    return world.crypto().replicaSigner(self());
  }

  @Override
  public Verifier verifier() {
    return world.flaw().verifier(world.crypto());
  }

  @Override
  public ReplicaConfig core(boolean usesStore) {
    return new ReplicaConfig(
        self(),
        domains(),
        firstView(),
        config.timing(),
        config.budgets(),
        world.crypto().secretDigest(self() * 2L + machine.twin()),
        config.checkpointing());
  }

  @Override
  public Rules rules() {
    return world.rules();
  }

  @Override
  public RepairRule repairRule() {
    return world.flaw().repairs();
  }

  @Override
  public Optional<Path> data() {
    return Optional.of(data);
  }

  @Override
  public LogConfig log() {
    return machine.disk().logConfig();
  }

  @Override
  public int pieceBytes() {
    return config.checkpointing().pieceBytes();
  }

  @Override
  public boolean isFirstStart() {
    return false;
  }

  @Override
  public Executable service() {
    return service;
  }

  @Override
  public Recoverable state() {
    return service;
  }

  @Override
  public @Nullable Replier replier() {
    return service instanceof Replier own ? own : null;
  }

  @Override
  public @Nullable Supplier<? extends Recoverable> another() {
    return null;
  }

  @Override
  public @Nullable RollingStore store() {
    return service.storeOrNull();
  }

  @Override
  public boolean isStoreOnDisk() {
    return false;
  }

  @Override
  public Duration stuckAfter() {
    return Duration.ofHours(1);
  }

  @Override
  public boolean acceptsFindings() {
    return true;
  }

  @Override
  public ExecutionListener prepareService() {
    return new ServiceSightings(world, process, service);
  }

  @Override
  public Actions intercept(Actions ports) {
    return process.watch(ports);
  }

  @Override
  public Index openIndex() {
    return new HeapIndex() {
      @Override
      public void deleteRange(byte[] from, byte @Nullable [] to) {
        if (world.flaw().slicesAreAuthoritative()) {
          super.deleteRange(from, to);
        }
      }
    };
  }
}
