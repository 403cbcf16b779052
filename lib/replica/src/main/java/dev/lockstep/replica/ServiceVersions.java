package dev.lockstep.replica;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VersionedService;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.network.wire.VersionsQuery;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.CheckpointViews;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.RunningCommand;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a service when its version switches, and stops code that lacks the version in force
 * (RULES 49).
 */
@NullMarked
final class ServiceVersions {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceVersions.class);

  /** Takes back what a failed migration has changed. */
  interface Undo {
    Snapshot snapshot();

    /** Returns false if it cannot. */
    boolean revert(Snapshot earlier);
  }

  private final VersionedService service;

  /**
   * Whether a failed migration is undone. An audit of signed results has only the corrected code,
   * so it could not repeat the failure.
   */
  private final boolean mayGoOn;

  private final ServiceRange range;
  private final Consumer<String> onFatal;

  /** Throws {@link IllegalArgumentException} if the service's versions make no range. */
  ServiceVersions(Executable executable, Consumer<String> onFatal) {
    service = VersionedService.of(executable);
    range = new ServiceRange(service.oldestVersion(), service.version());
    this.onFatal = onFatal;
    mayGoOn = !(executable instanceof Attesting) && hasMigration(service);
    if (range.oldest() < 1 || range.oldest() > range.newest()) {
      throw new IllegalArgumentException(
          "the service's oldestVersion() is %d and its version() %d, but versions count upwards from 1"
              .formatted(range.oldest(), range.newest()));
    }
  }

  private static boolean hasMigration(VersionedService service) {
    return Stream.of(service.getClass().getMethods())
        .anyMatch(
            each ->
                each.getName().equals("onUpgrade")
                    && each.getDeclaringClass() != VersionedService.class);
  }

  ServiceRange range() {
    return range;
  }

  /** The view of a checkpoint's state, or of the group's first state if there is no checkpoint. */
  static View viewOf(@Nullable Checkpoint checkpoint, View first) throws IOException {
    return checkpoint == null ? first : CheckpointViews.last(checkpoint.head(), first);
  }

  /**
   * Why this code cannot continue from what a start has found, if it cannot.
   *
   * @param start the versions of the checkpoint
   */
  Optional<String> refusal(ReplicaSetup given, StartState found, VersionsQuery start) {
    int first = start.inForce();
    int newest = start.ofView();
    for (Domains.Restored restore : given.domains().restored()) {
      newest = Math.max(newest, restore.view() == null ? 1 : restore.view().serviceVersion());
    }
    for (Record each : found.records()) {
      if (each instanceof Record.Certified certified) {
        newest = Math.max(newest, certified.view().view().serviceVersion());
      }
    }
    newest = needed(newest, start);
    boolean isFounder =
        found.kind() == StartState.Kind.FRESH && given.firstView().contains(given.self());
    if (newest > range.newest() || (isFounder && newest < range.oldest())) {
      return Optional.of(lacks(newest));
    }
    // Without a checkpoint it may get a later state from the others.
    return found.checkpoint() == null || range.contains(first)
        ? Optional.empty()
        : Optional.of(lacks(first));
  }

  /** Nobody needs the version of a switch that has failed. */
  private static int needed(int ofView, VersionsQuery now) {
    return ofView == now.ofView() ? now.inForce() : ofView;
  }

  /** Stops the replica if the group has gone beyond this code. Any thread. */
  void requireKnown(View view, VersionsQuery now) {
    if (needed(view.serviceVersion(), now) > range.newest()) {
      onFatal.accept(lacks(view.serviceVersion()));
    }
  }

  /**
   * Prepares the state for a batch, and returns the version under which that is executed. On the
   * executing thread.
   *
   * @param batch has the version of its view
   * @param verified false for a state that may be forged, and so must not stop the replica
   * @throws EffectCheck.Stopped if the batch must not be executed
   */
  int enter(
      VersionInForce versions,
      MessageContext.BatchContext batch,
      boolean verified,
      CommandMarker marker,
      Undo undo) {
    VersionsQuery before = versions.get();
    int to = batch.serviceVersion();
    int done = before.inForce();
    if (!range.contains(done) || !range.contains(needed(to, before))) {
      stopIf(verified, lacks(range.contains(needed(to, before)) ? done : to));
      done = to;
    } else if (to == before.ofView()) {
      return done;
    }
    boolean goesOn = mayGoOn && batch.rulesVersion() >= RulesVersion.FOURTH;
    String failure = "";
    while (done < to && failure.isEmpty()) {
      marker.enter(new MessageContext(batch, new UUID(0, 0), 0, 0, RunningCommand.UPGRADE), 1);
      try (Snapshot earlier = goesOn ? undo.snapshot() : null) {
        failure = migrate(done + 1, batch.instance());
        marker.leave();
        if (failure.isEmpty()) {
          done++;
        } else if (earlier != null && undo.revert(earlier)) {
          LOG.warn("{}; version {} stays in force", failure, done);
        } else {
          stopIf(verified, failure + "; correct it");
          done = to;
        }
      }
    }
    versions.set(batch.instance(), to, Math.min(done, to), failure);
    return Math.min(done, to);
  }

  /** Returns why it failed, or nothing. */
  private String migrate(int version, long instance) {
    try {
      service.onUpgrade(version);
      return "";
    } catch (Exception | AssertionError | StackOverflowError e) {
      LOG.debug("onUpgrade({}) threw", version, e);
      return "the service's onUpgrade(%d) fails at instance %d with %s%s"
          .formatted(version, instance, e, origin(e));
    }
  }

  /** The innermost frame outside the JDK. */
  private static String origin(Throwable thrown) {
    return Stream.of(thrown.getStackTrace())
        .filter(frame -> frame.getModuleName() == null)
        .findFirst()
        .map(frame -> " at " + frame)
        .orElse("");
  }

  private void stopIf(boolean verified, String reason) {
    if (verified) {
      onFatal.accept(reason);
      throw new EffectCheck.Stopped(reason);
    }
  }

  private String lacks(int version) {
    return version > range.newest()
        ? "the group has switched to version %d of the service, and this code has only %s. A switch cannot be undone: run code that has version %1$d"
            .formatted(version, range)
        : ("the group's history needs version %d of the service, and this code has only %s. Run code that has both until"
                + " 'lockstep view upgrade-service DIR' is done, or make a new group with '--parameter %s=%d'")
            .formatted(version, range, ReservedParameters.SERVICE_VERSION, range.newest());
  }
}
