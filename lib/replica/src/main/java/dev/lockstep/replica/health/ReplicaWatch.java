package dev.lockstep.replica.health;

import dev.lockstep.api.ManagedService;
import dev.lockstep.api.StateSize;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.log.FreeSpace;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the lag and the state size of a running replica in its metrics and its log. */
@NullMarked
public final class ReplicaWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaWatch.class);
  private static final int PERIOD_SECONDS = 5;

  private final StatusReport status;
  private final CatchUpProgress catchUp;
  private final @Nullable StateWatch state;
  private final @Nullable StoreWatch store;
  private final boolean onDisk;
  private final boolean canHaveQuota;

  public ReplicaWatch(
      ServiceReplica.Builder given,
      @Nullable StoredState stored,
      FreeSpace space,
      StatusReport status,
      MeterRegistry registry) {
    int self = given.settings.id();
    Object service = given.innermost();
    onDisk = given.storeOnDisk;
    if (stored == null) {
      store = null;
    } else {
      store =
          new StoreWatch(
              self, stored, service instanceof StateSize sized ? sized : null, space::bytes);
      store.bindTo(registry);
    }
    this.status = status;
    canHaveQuota = service instanceof ManagedService && status.view().managers().needed() > 0;
    catchUp =
        new CatchUpProgress(
            status.ask().lastDelivered(),
            System.nanoTime(),
            line -> LOG.info("replica {}: {}", self, line));
    Gauge.builder("lockstep.lag.instances", status, report -> report.ask().lag())
        .description("Instances by which at least one correct replica is ahead")
        .register(registry);
    if (service instanceof StateSize sized) {
      long heap = Runtime.getRuntime().maxMemory();
      state = new StateWatch(sized, heap, line -> LOG.warn("replica {}: {}", self, line));
      state.bindTo(registry);
    } else {
      state = null;
    }
  }

  /** The worker must not be the protocol loop, because a look waits for that loop. */
  public void begin(ScheduledExecutorService timer, Executor worker) {
    timer.scheduleAtFixedRate(
        () -> worker.execute(this::look), PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
  }

  /** Any thread. */
  public List<String> warnings() {
    return store == null ? List.of() : store.warnings();
  }

  private void look() {
    ReplicaStatus now = status.ask();
    if (now.isLive()) {
      boolean transferring = now.state() == ReplicaStatus.State.TRANSFERRING;
      catchUp.look(now.lastDelivered(), now.lag(), transferring, System.nanoTime());
    }
    if (store != null) {
      store.look();
    }
    if (state != null && !onDisk) {
      state.look();
      // A replica that is behind may not have reached the command that set the quota.
      if (canHaveQuota && now.isHealthy() && now.lag() == 0) {
        state.lookForQuota();
      }
    }
  }
}
