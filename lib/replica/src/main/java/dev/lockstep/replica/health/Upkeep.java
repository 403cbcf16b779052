package dev.lockstep.replica.health;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.network.ClientListener;
import dev.lockstep.network.NetworkLimits;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.access.Revocations;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.replica.peers.ReplicaNetwork;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a replica says of its machine at its start, and looks at now and then. */
public final class Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);
  private static final int PERIOD_SECONDS = 5;

  /** Others need a moment to answer. */
  private static final int LOOKS = 2;

  private final int self;
  private final ClusterConfig cluster;
  private final ReplicaSettings settings;
  private final FreeSpace space;
  private final ReplicaNetwork network;
  private final Supplier<Revocations> ordered;
  private final ClientListener clients;
  private final StatusReport status;
  private final Executor reader;

  /** False from a start without its votes until it has recovered. */
  private volatile boolean knowsHistory;

  /** Whether the last attempt to write the revocations failed, and was logged. */
  private volatile boolean cannotKeep;

  /** How often in a row too many replicas were seen without their votes. */
  private int lost;

  /** Consecutive looks at which a replica without a data folder was recovering. */
  private int recovering;

  /**
   * @param reader for what may take as long as the file system
   */
  public Upkeep(
      int self,
      ClusterConfig cluster,
      ReplicaSettings settings,
      FreeSpace space,
      ReplicaNetwork network,
      Supplier<Revocations> ordered,
      ClientListener clients,
      StatusReport status,
      Executor reader) {
    this.self = self;
    this.cluster = cluster;
    this.settings = settings;
    this.space = space;
    this.network = network;
    this.ordered = ordered;
    this.clients = clients;
    this.status = status;
    this.reader = reader;
  }

  public void begin(ScheduledExecutorService timer, StartState.Kind started) {
    space.look();
    knowsHistory = started != StartState.Kind.LOST;
    keepRevocations();
    timer.scheduleAtFixedRate(
        () -> reader.execute(this::look), PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
    if (settings.data().isPresent()) { // else one of many in a process, for tests
      foresee();
    }
  }

  private void look() {
    space.look();
    lookForLosses();
    lookForFirstStart();
    endRevoked();
  }

  /** The file may say that somebody is revoked, and so may the view or an organisation. */
  private void endRevoked() {
    try {
      if (settings.revoked().refresh()) {
        LOG.info("replica {}: more clients are revoked", self);
      }
    } catch (IOException e) {
      LOG.error(
          "replica {}: revoked-clients cannot be read, so the earlier list stays in force: {}",
          self,
          e.getMessage());
    }
    network.refuse(ordered.get());
    clients.endRevoked();
    knowsHistory = knowsHistory || status.ask().state() == ReplicaStatus.State.RUNNING;
    keepRevocations();
  }

  /** Notes the organisations' revocations for a restore. Call it once more when work has ended. */
  public void keepRevocations() {
    Revocations now = ordered.get();
    if (!knowsHistory && now.equals(Revocations.NONE)) {
      return; // an empty file would tell a restore that nobody is revoked
    }
    try {
      settings.revoked().keep(now.describe());
      cannotKeep = false;
    } catch (IOException e) {
      if (!cannotKeep) {
        LOG.warn(
            "replica {}: revoked-clients is not updated, and a restore here would miss revocations: {}",
            self,
            e.toString());
      }
      cannotKeep = true;
    }
  }

  /** Each of them says so, since each might be the one that somebody looks at. */
  private void lookForLosses() {
    lost = status.group().needsRestore() ? lost + 1 : 0;
    if (lost == LOOKS) {
      List<Integer> others = status.ask().alsoLost();
      LOG.error(
          "replica {}: it has lost its votes{}, and the members that kept theirs are"
              + " not a quorum: the group CANNOT recover by itself. If the data still"
              + " exists, stop the replica and put it back; else restore a backup on all"
              + " (lockstep restore --help)",
          self,
          others.isEmpty() ? "" : ", as have replicas " + others);
    }
  }

  private void lookForFirstStart() {
    boolean waits =
        settings.data().isEmpty() && status.ask().state() == ReplicaStatus.State.LEARNING;
    recovering = waits ? recovering + 1 : 0;
    if (recovering == LOOKS) {
      LOG.warn(
          "replica {}: it has no data folder, so it assumes that it lost its votes, and waits for"
              + " replicas that kept theirs. If the group is new, there are none: call firstStart()"
              + " on the ServiceReplica.Builder of each replica",
          self);
    }
  }

  private void foresee() {
    View view = cluster.view();
    Resources.shortages(
            view,
            settings.budgets(),
            Runtime.getRuntime().maxMemory(),
            NetworkLimits.descriptorLimit())
        .forEach(shortage -> LOG.warn("replica {}: {}", self, shortage));
    long log = Resources.logBytes(view, cluster.checkpointPeriod());
    if (space.bytes() < log) {
      LOG.warn(
          "replica {}: {} MiB are left on its disk; logs take up to {} MiB if all batches are full",
          self,
          space.bytes() >> 20,
          log >> 20);
    }
  }
}
