package dev.lockstep.replica.health;

import dev.lockstep.api.StateSize;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.Condition.Code;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.checkpoints.TransferAttempts;
import dev.lockstep.replica.log.DiskProbe;
import dev.lockstep.replica.log.VoteLog;
import dev.lockstep.replica.runtime.Streak;
import dev.lockstep.storage.RunningCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a replica's conditions. Readiness, the metrics, the commands and the peers all rest on this
 * one judgement. On the protocol loop, unless stated otherwise.
 */
@NullMarked
public final class Health {
  private static final Logger LOG = LoggerFactory.getLogger(Health.class);

  /** The others have log lines of their own, or are part of each start. */
  private static final Set<Code> LOGGED =
      Set.of(
          Code.DISK_STALLED,
          Code.NOT_EXECUTING,
          Code.TOO_FEW_VOTERS,
          Code.MEMBER_UNAVAILABLE,
          Code.LINK_BROKEN,
          Code.LINK_POOR,
          Code.OTHER_GENERATION,
          Code.CLONED,
          Code.TRANSFER_REPEATS);

  private final int self;
  private final MemberWatch members;
  private final VoteLog log;
  private final DiskProbe probe;
  private final ServiceWatch service;
  private final Streak unsynced = new Streak();
  private final Streak probing = new Streak();
  private final Streak unexecuted = new Streak();
  private final Lag lag;
  private final TransferAttempts attempts = new TransferAttempts();
  private final Set<Code> logged = new TreeSet<>();

  public Health(
      int self,
      MemberWatch members,
      VoteLog log,
      DiskProbe probe,
      ServiceWatch service,
      LongSupplier clock) {
    lag = new Lag(clock);
    this.self = self;
    this.members = members;
    this.log = log;
    this.probe = probe;
    this.service = service;
  }

  MemberWatch members() {
    return members;
  }

  /** A change of leader is the group's, and passes. */
  public static boolean counts(List<Condition> conditions) {
    return conditions.stream()
        .map(Condition::code)
        .noneMatch(code -> code.disables() && code != Code.CHANGING_LEADER);
  }

  /** Gathers evidence, and tells the peers and the log. */
  void look(Replica core, List<Condition> conditions) {
    unsynced.lookAt(log.awaited());
    probing.lookAt(probe.awaited());
    unexecuted.lookAt(core.inspect().executing());
    lag.look(core.lastDelivered(), members.highestHeard(core), counts(conditions));
    boolean isNear = members.highestHeard(core) - core.lastDelivered() < Lag.NEAR;
    attempts.look(core.status().transfer(), isNear && counts(conditions));
    Set<Code> codes = conditions.stream().map(Condition::code).collect(Collectors.toSet());
    // The peers see the other conditions for themselves.
    boolean isFaulty =
        Stream.of(Code.DISK_STALLED, Code.SERVICE_STUCK, Code.NOT_EXECUTING)
            .anyMatch(codes::contains);
    core.onHealth(members.look(core, counts(conditions)) | (isFaulty ? Signals.FAULTY : 0));
    codes.retainAll(LOGGED);
    conditions.stream()
        .filter(each -> codes.contains(each.code()) && !logged.contains(each.code()))
        .forEach(each ->
            LOG.warn(
                "replica {}: {}: {}. {}",
                self,
                Condition.label(each.code()),
                each.message(),
                each.code().remedy()));
    logged.stream()
        .filter(code -> !codes.contains(code))
        .forEach(code -> LOG.info("replica {}: {} has ended", self, Condition.label(code)));
    logged.clear();
    logged.addAll(codes);
  }

  /** How long the oldest write has waited for the disk. Any thread. */
  long unsyncedSeconds() {
    return Math.max(unsynced.seconds(), probing.seconds());
  }

  /** The replica's own conditions. Any thread. */
  List<Condition> own(ReplicaStatus now) {
    List<Condition> all = new ArrayList<>(ofState(now).stream().toList());
    Optional<String> behind = lag.reason(now.lag(), !now.hasRightClock());
    behind.map(Code.BEHIND::because).ifPresent(all::add);
    if (now.state() == ReplicaStatus.State.TRANSFERRING || behind.isPresent()) {
      attempts.reason().map(Code.TRANSFER_REPEATS::because).ifPresent(all::add);
    }
    // The peers' clocks seem slow while their heartbeats queue behind the decisions that it
    // fetches.
    if (now.clockRemarkOrNull() != null && behind.isEmpty()) {
      all.add(
          (now.hasRightClock() ? Code.TIME_AHEAD : Code.WRONG_CLOCK)
              .because(now.clockRemarkOrNull()));
    }
    if (unsyncedSeconds() >= Streak.LASTING_SECONDS) {
      all.add(
          Code.DISK_STALLED.because(
              "a write has waited for its disk for " + unsyncedSeconds() + " s"));
    }
    probe
        .failure()
        .ifPresent(
            why -> all.add(Code.DISK_STALLED.because("it cannot write to its disk: " + why)));
    long busySeconds = Math.max(unexecuted.seconds(), (long) service.commandSeconds());
    if (now.stuckOrNull() != null) {
      all.add(Code.SERVICE_STUCK.because(RunningCommand.STUCK + " in " + now.stuckOrNull()));
    } else if (busySeconds >= Streak.LASTING_SECONDS) {
      String what = service.isMigrating() ? "has migrated its state" : "has finished nothing";
      all.add(Code.NOT_EXECUTING.because("its service " + what + " for " + busySeconds + " s"));
    }
    if (now.divergedOrNull() != null) {
      all.add(Code.DIVERGED.because(now.divergedOrNull()));
    }
    return all;
  }

  private static Optional<Condition> ofState(ReplicaStatus now) {
    return switch (now.state()) {
      case RUNNING -> Optional.empty();
      case CHANGING_LEADER ->
          Optional.of(Code.CHANGING_LEADER.because("it waits for a new leader"));
      case TRANSFERRING -> Optional.of(Code.TRANSFERRING.because("it is fetching the state"));
      case LEARNING ->
          Optional.of(Code.RECOVERING.because("it is recovering, and does not vote yet"));
      case STOPPED ->
          Optional.of(Code.STOPPED.because("it has stopped: " + now.stopReasonOrNull()));
    };
  }

  /** Any thread. */
  public static Optional<Condition> ofQuota(StateSize state, int requestBytes) {
    long quota = state.quotaBytes().orElse(0);
    long size = state.stateBytes();
    if (quota <= 0 || size <= 0.9 * quota) {
      return Optional.empty();
    }
    String used = "the state uses " + (long) (100.0 * size / quota) + "% of its quota";
    return Optional.of(
        quota - size < requestBytes && !state.reclaimsSpace()
            ? new Condition(
                Code.QUOTA_FULL,
                used + ", so writes that do not fit are refused",
                state.quotaRemedy())
            : new Condition(Code.QUOTA_NEAR, used, state.quotaRemedy()));
  }
}
