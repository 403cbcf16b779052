package dev.lockstep.replica.health;

import dev.lockstep.network.wire.HealthQuery;
import dev.lockstep.network.wire.ProgressQuery;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.replica.transfer.TransferStatus;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.execution.ServiceExecutor;
import dev.lockstep.replica.execution.ServiceReport;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.replica.runtime.StopSwitch;
import dev.lockstep.replica.runtime.Streak;
import dev.lockstep.storage.RunningCommand;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the protocol thread what a replica is to say of itself. Any thread. */
public final class StatusReport {
  private static final Logger LOG = LoggerFactory.getLogger(StatusReport.class);
  private static final long WAIT_MILLIS = 2_000;

  private final int self;
  private final ReplicaSetup given;
  private final String durability;
  private final String service;
  private final ProtocolLoop protocol;
  private final Links clients;
  private final ServiceExecutor executor;
  private final ServiceWatch watch;
  private final StopSwitch failStop;
  private final Health health;
  private final ServiceReport ofService;
  private volatile Supplier<List<Condition>> remarks = List::of;

  public StatusReport(
      ReplicaSetup given,
      ProtocolLoop protocol,
      Links clients,
      ServiceExecutor executor,
      ServiceWatch watch,
      Health health,
      StopSwitch failStop) {
    self = given.self();
    this.given = given;
    durability = given.log().mode().name().toLowerCase(Locale.ROOT);
    service = given.innermost().getClass().getName();
    this.protocol = protocol;
    this.clients = clients;
    this.executor = executor;
    this.watch = watch;
    this.health = health;
    ofService = new ServiceReport(given);
    this.failStop = failStop;
  }

  /** When the core runs. */
  public void begin(Remarks more, MeterRegistry registry, LongSupplier clock) {
    remarks =
        () ->
            Stream.concat(
                    more.all().stream(),
                    ofService.conditions(view(), protocol.connected()).stream())
                .toList();
    new HealthMetrics(this, clock).bindTo(registry, health);
    protocol
        .loop()
        .repeat(
            () -> protocol.post(core -> health.look(core, now().conditions())), Streak.LOOK_MILLIS);
  }

  /** What any client may know. On the protocol loop. */
  public HealthQuery summary(Replica core) {
    List<Condition> all = now().conditions();
    return new HealthQuery(
        Health.counts(all),
        List.copyOf(health.members().voters(core).missing().keySet()),
        all.stream()
            .map(Condition::code)
            .filter(Condition.Code::disables)
            .distinct()
            .map(Condition::label)
            .toList());
  }

  /** For a manager who waits for this replica. On the protocol loop. */
  public ProgressQuery progress() {
    ReplicaStatus now = now();
    TransferStatus transfer = now.transfer();
    return new ProgressQuery(
        now.lastDelivered(),
        now.lag(),
        transfer.phase().name().toLowerCase(Locale.ROOT),
        transfer.piecesDone(),
        transfer.pieces());
  }

  /** If the protocol thread does not answer within two seconds, the replica is stopped. */
  public ReplicaStatus ask() {
    return withRemarks(askLoop());
  }

  /** The same on the protocol loop. */
  public ReplicaStatus onLoop() {
    return withRemarks(now());
  }

  private ReplicaStatus withRemarks(ReplicaStatus status) {
    return status.isLive() ? status.with(remarks.get()) : status;
  }

  private ReplicaStatus askLoop() {
    if (failStop.hasStopped()) {
      return stopped(failStop.reasonOrNull());
    }
    if (isLoopStuck()) {
      CoreStatus last = protocol.status();
      return status(state(last), null, last, last.view().leader(last.regency()), 0, 0, List.of());
    }
    try {
      return protocol.ask(this::now, WAIT_MILLIS).orElseGet(this::unanswered);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return stopped("the status request was interrupted");
    }
  }

  private ReplicaStatus unanswered() {
    LOG.warn("replica {}: no status from its protocol thread", self);
    return stopped("its protocol thread does not answer");
  }

  /** The group as this replica sees it; nobody is available if the protocol thread is silent. */
  public GroupStanding group() {
    try {
      if (!isLoopStuck()) {
        return protocol.ask(this::groupNow, WAIT_MILLIS).orElseGet(this::alone);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return alone();
  }

  private GroupStanding alone() {
    return new GroupStanding(
        self, given.misplaced(view()), view(), Voters.none(self, view()), 0, false);
  }

  /** A quick service runs on the protocol loop. */
  private boolean isLoopStuck() {
    return (executor.stuck().isPresent() || watch.commandSeconds() >= Streak.LASTING_SECONDS)
        && executor.isInPlace();
  }

  /** The view that orders the next instance here. */
  public View view() {
    return protocol.status().view();
  }

  public GroupStanding groupNow() {
    Replica core = protocol.runningOrNull();
    if (core == null) {
      return alone();
    }
    View view = core.status().view();
    Voters voters = health.members().voters(core);
    return new GroupStanding(
        self,
        given.misplaced(view),
        view,
        voters,
        ofService.spare(view, List.copyOf(voters.available().keySet())),
        view.contains(self)
            && core.inspect().isRecovering()
            && !GroupStanding.canRecover(self, view, alsoLost(core, view)));
  }

  /** A learner never answers a recovering replica, so its silence says nothing. */
  private List<Integer> alsoLost(Replica core, View view) {
    return protocol.connected().stream()
        .filter(peer -> view.contains(peer) && core.inspect().isAskingInVain(peer))
        .toList();
  }

  private ReplicaStatus now() {
    Replica core = protocol.runningOrNull();
    if (core == null) {
      return stopped(failStop.hasStopped() ? failStop.reasonOrNull() : "it has not started yet");
    }
    CoreStatus now = core.status();
    return status(
            state(now),
            null,
            now,
            now.view().leader(now.regency()),
            Math.max(0, health.members().highestHeard(core) - now.lastDelivered()),
            clients.clients(),
            alsoLost(core, now.view()))
        .with(health.members().conditions(core));
  }

  private ReplicaStatus stopped(String reason) {
    CoreStatus last = protocol.status();
    CoreStatus nothing =
        new CoreStatus(
            last.view(),
            -1,
            false,
            -1,
            -1,
            last.isLearner(),
            last.isTentative(),
            last.hasRightClock(),
            last.timeAheadMicros(),
            0,
            0,
            TransferStatus.NONE);
    return status(ReplicaStatus.State.STOPPED, reason, nothing, -1, 0, 0, List.of());
  }

  private ReplicaStatus.State state(CoreStatus core) {
    // A learner of the view never votes, so it has no votes to recover.
    boolean standby = !core.view().contains(self) && core.view().anyOrNull(self) != null;
    if (core.transfer().phase() != TransferStatus.Phase.NONE) {
      return ReplicaStatus.State.TRANSFERRING;
    } else if (standby ? core.isTentative() : core.isLearner()) {
      return ReplicaStatus.State.LEARNING;
    }
    return core.isSynced() ? ReplicaStatus.State.RUNNING : ReplicaStatus.State.CHANGING_LEADER;
  }

  private ReplicaStatus status(
      ReplicaStatus.State state,
      String stopReason,
      CoreStatus core,
      int leader,
      long lag,
      int connectedClients,
      List<Integer> alsoLost) {
    View view = core.view();
    List<Integer> connected = protocol.connected();
    ReplicaStatus facts =
        new ReplicaStatus(
            self,
            given.clusterId(),
            state,
            stopReason,
            view.id(),
            view.mode(),
            core.regency(),
            leader,
            core.lastDelivered(),
            lag,
            core.pendingRequests(),
            connected,
            GroupStanding.connectionsNeeded(self, view, connected),
            connectedClients,
            durability,
            core.hasRightClock(),
            clockRemarkOrNull(core),
            service,
            alsoLost,
            core.transfer(),
            executor.stuck().map(RunningCommand::describe).orElse(null),
            watch.divergence().fault().orElse(null),
            List.of());
    return facts.with(health.own(facts));
  }

  private static String clockRemarkOrNull(CoreStatus core) {
    if (!core.hasRightClock()) {
      return "its clock differs from those of the others, so it does not "
          + (core.view().byzantine() ? "lead or vote" : "lead");
    }
    long ahead = core.timeAheadMicros();
    // The clocks soon make up a smaller lead.
    return ahead <= DeliveryRule.STANDARD.leapMicros(core.view().limits()) / 2
        ? null
        : "the group's time is "
            + ahead / 1_000_000
            + " s ahead of its clock, since clocks were or are wrong";
  }
}
