package dev.lockstep.replica;

import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.VersionedService;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Domains;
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

  private final VersionedService service;
  private final ServiceRange range;
  private final Consumer<String> onFatal;

  /** Throws {@link IllegalArgumentException} if the service's versions make no range. */
  ServiceVersions(Executable executable, Consumer<String> onFatal) {
    service = VersionedService.of(executable);
    range = new ServiceRange(service.oldestVersion(), service.version());
    this.onFatal = onFatal;
    if (range.oldest() < 1 || range.oldest() > range.newest()) {
      throw new IllegalArgumentException(
          "the service's oldestVersion() is %d and its version() %d, but versions count upwards from 1"
              .formatted(range.oldest(), range.newest()));
    }
  }

  ServiceRange range() {
    return range;
  }

  /**
   * The version of a checkpoint's state, or of the group's first state if there is no checkpoint.
   */
  static int of(@Nullable Checkpoint checkpoint, View first) throws IOException {
    return (checkpoint == null ? first : CheckpointViews.last(checkpoint.head(), first))
        .serviceVersion();
  }

  /** Why this code cannot continue from what a start has found, if it cannot. */
  Optional<String> refusal(int self, ClusterConfig cluster, StartState found) throws IOException {
    int first = of(found.checkpoint(), cluster.view());
    int newest = first;
    for (Domains.Restored restore : cluster.restored()) {
      newest = Math.max(newest, restore.view() == null ? 1 : restore.view().serviceVersion());
    }
    for (Record each : found.records()) {
      if (each instanceof Record.Certified certified) {
        newest = Math.max(newest, certified.view().view().serviceVersion());
      }
    }
    boolean isFounder = found.kind() == StartState.Kind.FRESH && cluster.view().contains(self);
    if (newest > range.newest() || (isFounder && newest < range.oldest())) {
      return Optional.of(lacks(newest));
    }
    // Without a checkpoint it may get a later state from the others.
    return found.checkpoint() == null || range.contains(first)
        ? Optional.empty()
        : Optional.of(lacks(first));
  }

  /** Stops the replica if the group has gone beyond this code. Any thread. */
  void requireKnown(View view) {
    if (view.serviceVersion() > range.newest()) {
      onFatal.accept(lacks(view.serviceVersion()));
    }
  }

  /**
   * Prepares a state of version {@code from} for a batch. On the executing thread.
   *
   * @param verified false for a state that may be forged, and so must not stop the replica
   * @throws EffectCheck.Stopped if the batch must not be executed
   */
  void enter(int from, MessageContext.BatchContext batch, boolean verified, CommandMarker marker) {
    int to = batch.serviceVersion();
    if (!range.contains(from) || !range.contains(to)) {
      stopIf(verified, lacks(range.contains(to) ? from : to));
      return;
    }
    for (int done = from; done < to; done++) {
      marker.enter(new MessageContext(batch, new UUID(0, 0), 0, 0, RunningCommand.UPGRADE), 1);
      try {
        service.onUpgrade(done + 1);
      } catch (Exception | AssertionError | StackOverflowError e) {
        marker.leave();
        LOG.debug("onUpgrade({}) threw", done + 1, e);
        stopIf(
            verified,
            "the service's onUpgrade(%d) fails at instance %d with %s%s; correct it"
                .formatted(done + 1, batch.instance(), e, origin(e)));
      }
      marker.leave();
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
