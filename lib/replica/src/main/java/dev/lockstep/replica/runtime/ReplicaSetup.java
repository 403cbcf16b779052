package dev.lockstep.replica.runtime;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.StoredValues;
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
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.assembly.ReplicaAssembly;
import dev.lockstep.replica.execution.ExecutionListener;
import dev.lockstep.storage.LogConfig;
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

/**
 * What a {@link ReplicaAssembly} is made from. It comes from a {@link ServiceReplica.Builder}, or
 * from the simulator. Not part of the API.
 */
@NullMarked
public interface ReplicaSetup {
  int self();

  // The group.

  String clusterId();

  Domains domains();

  /** The view with which the group was founded. */
  View firstView();

  /** A new chain of views that begins with the first. */
  ProvenViews proofs();

  /** The views that the replica trusts while it has none of its own. */
  List<CertifiedView> givenViews();

  Signer signer();

  Verifier verifier();

  ReplicaConfig core(boolean usesStore);

  Rules rules();

  default RepairRule repairRule() {
    return RepairRule.STANDARD;
  }

  /** A sentence if the replica listens at other ports than those at which this view looks. */
  default @Nullable String misplaced(View view) {
    return null;
  }

  // The files.

  /** Empty if the replica keeps nothing on a disk. */
  Optional<Path> data();

  LogConfig log();

  /** The size of a checkpoint's pieces. */
  int pieceBytes();

  /** Whether a replica without a disk has never run. */
  boolean isFirstStart();

  // The service.

  Executable service();

  /** What executes the commands in the place of the service. Asked once. */
  default Executable decorated() {
    return service();
  }

  Recoverable state();

  @Nullable Replier replier();

  /** Makes instances of the service that read a checkpoint back; null for none. */
  @Nullable Supplier<? extends Recoverable> another();

  /** Null if the service uses no store. */
  @Nullable RollingStore store() throws IOException;

  boolean isStoreOnDisk();

  /** Opens the store's index. The log's lock is held. */
  Index openIndex() throws IOException;

  Duration stuckAfter();

  /** The fingerprint of the code that may change past results. */
  default @Nullable String acceptedCode() {
    return null;
  }

  boolean acceptsFindings();

  /** Why this replica must not found its group. After {@link #prepareService}. */
  default Optional<String> foundingRefusal() {
    return Optional.empty();
  }

  /** How the code that ran last reads stored values, if that is known. */
  default @Nullable StoredValues earlierValues() {
    return null;
  }

  /** Prepares the service, before it has any state. Returns who hears of its execution. */
  ExecutionListener prepareService();

  /** What the core acts through, given the replica's own ports. */
  Actions intercept(Actions ports);

  /** The service without its wrappers. */
  default Executable innermost() {
    return ServiceReplica.innermost(service());
  }
}
