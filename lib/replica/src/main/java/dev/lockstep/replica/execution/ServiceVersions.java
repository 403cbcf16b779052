package dev.lockstep.replica.execution;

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
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.CheckpointViews;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.RunningCommand;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a service when its version switches, and stops code that lacks the version in force
 * (RULES 49). Another build than a view names counts as code that lacks the view's version.
 */
@NullMarked
public final class ServiceVersions {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceVersions.class);

  /** Takes back what a failed migration has changed. */
  public interface Undo {
    Snapshot snapshot();

    /** Returns false if it cannot. */
    boolean revert(Snapshot earlier);
  }

  private static final int LOOKS_AHEAD = 5;

  private final VersionedService service;

  /**
   * Whether a failed migration is undone. An audit of signed results has only the corrected code,
   * so it could not repeat the failure.
   */
  private final boolean mayGoOn;

  private final ServiceRange range;
  private final Optional<Build> build;
  private final Consumer<String> onFatal;

  private final AtomicInteger lastBarred = new AtomicInteger(-1);

  /** Looks in a row at which the code was too new for the group. */
  private int looksAhead;

  /** The view of the last batch, if it takes this build. On the executing thread. */
  private @Nullable View fitting;

  /** Throws {@link IllegalArgumentException} if the service's versions make no range. */
  public ServiceVersions(Executable executable, Optional<Build> build, Consumer<String> onFatal) {
    this.build = build;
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
        .anyMatch(each ->
            each.getName().equals("onUpgrade")
                && each.getDeclaringClass() != VersionedService.class);
  }

  public ServiceRange range() {
    return range;
  }

  /** Empty for a bundled service. */
  public Optional<Build> build() {
    return build;
  }

  /** The view of a checkpoint's state, or of the group's first state if there is no checkpoint. */
  public static View viewOf(@Nullable Checkpoint checkpoint, View first) throws IOException {
    return checkpoint == null ? first : CheckpointViews.last(checkpoint.head(), first);
  }

  /**
   * Why this code cannot continue from what a start has found, if it cannot.
   *
   * @param start the versions of the checkpoint
   * @param lastDecision of the log
   */
  public Optional<String> refusal(
      ReplicaSetup given, StartState found, VersionsQuery start, long lastDecision)
      throws IOException {
    int first = start.inForce();
    View view = viewOf(found.checkpoint(), given.firstView());
    for (Domains.Restored restore : given.domains().restored()) {
      view = restore.view() == null ? view : later(view, restore.view());
    }
    for (Record each : found.records()) {
      if (each instanceof Record.Certified certified) {
        View next = certified.view().view();
        // Its peers will say whether a switch that it has not reached has failed.
        view = mayLack(next) && next.firstInstance() > lastDecision ? view : later(view, next);
      }
    }
    int newest = needed(view.serviceVersion(), start);
    if (isBarred(view, newest)) {
      return Optional.of(otherBuild(view));
    }
    boolean isFounder =
        found.kind() == StartState.Kind.FRESH && given.firstView().contains(given.self());
    if (newest > range.newest() || ((isFounder || lastDecision > 0) && newest < range.oldest())) {
      return Optional.of(lacks(newest));
    }
    // Without a checkpoint it may get a later state from the others.
    return found.checkpoint() == null || range.contains(first)
        ? Optional.empty()
        : Optional.of(lacks(first));
  }

  private static View later(View one, View other) {
    int byVersion = Integer.compare(other.serviceVersion(), one.serviceVersion());
    return byVersion > 0 || (byVersion == 0 && other.id() > one.id()) ? other : one;
  }

  /** Code with a higher version is a later fix, which the managers have not judged yet. */
  private boolean isOtherBuild(View view) {
    return view.codeVersion() == range.newest()
        && view.build().isPresent()
        && !view.build().equals(build);
  }

  /** Whether the view forbids this build to execute under that version. */
  private boolean isBarred(View view, int version) {
    return version == view.serviceVersion() && isOtherBuild(view);
  }

  /** Nobody needs the version of a switch that has failed. */
  private static int needed(int ofView, VersionsQuery now) {
    return ofView == now.ofView() ? now.inForce() : ofView;
  }

  /**
   * False where the replica must get on with a later state instead: the code has dropped this
   * version, or a migration may have had another outcome than it would have here. Any thread.
   */
  boolean canExecute(View state, View next, DeliveryRule rule) {
    return state.serviceVersion() >= range.oldest()
        && (next.serviceVersion() == state.serviceVersion()
            || !(isForOtherBuild(next)
                || mayLack(next)
                || (rule.bindsSwitchToCode(next) && isForOtherCode(next))));
  }

  private boolean isForOtherBuild(View next) {
    boolean isOther = isOtherBuild(next);
    if (isOther && lastBarred.getAndSet(next.id()) != next.id()) {
      LOG.warn("the replica does not execute the switch, because {}", otherBuild(next));
    }
    return isOther;
  }

  /** No decision says whether a migration has failed, so only the code that it ran on knows. */
  private boolean isForOtherCode(View next) {
    boolean isOther = mayGoOn && next.codeVersion() != range.newest();
    if (isOther && lastBarred.getAndSet(next.id()) != next.id()) {
      LOG.warn(
          "the switch to version {} of the service is for code whose newest version is {}, and this code has {}. The replica waits for a later state; if no member has one, run that code",
          next.serviceVersion(),
          next.codeVersion(),
          range);
    }
    return isOther;
  }

  /** Whether the code lacks the version of a view, which need not have come into force. */
  public boolean mayLack(View view) {
    return (view.serviceVersion() > range.newest() || isOtherBuild(view))
        && GroupRule.UNDONE_MIGRATIONS.holdsIn(view);
  }

  /**
   * Stops the replica if the group has gone beyond this code, or has not reached it. It reads no
   * state, which might be forged. Called once a second.
   *
   * @param hearsPeers whether a correct member has spoken, and so has shown its newest view
   */
  public void requireKnown(View newest, boolean hearsPeers) {
    looksAhead = hearsPeers && newest.serviceVersion() < range.oldest() ? looksAhead + 1 : 0;
    if (looksAhead > LOOKS_AHEAD
        || (newest.serviceVersion() > range.newest() && !mayLack(newest))) {
      onFatal.accept(lacks(newest.serviceVersion()));
    }
  }

  /** Stops the replica unless it may run a version that a correct member has in force. */
  public void requireInForce(View newest, int version) {
    if (version > range.newest()) {
      onFatal.accept(lacks(version));
    } else if (isBarred(newest, version)) {
      onFatal.accept(otherBuild(newest));
    }
  }

  /**
   * Precedes {@link #enter}, with the batch's view.
   *
   * @throws EffectCheck.Stopped if this build must not execute the batch
   */
  @SuppressWarnings("ReferenceEquality") // an equal view only costs another look
  void requireBuild(@Nullable View view, VersionsQuery before, boolean verified) {
    if (view == null || view == fitting) {
      return;
    } else if (!isOtherBuild(view)) {
      fitting = view;
    } else if (isBarred(view, needed(view.serviceVersion(), before))) {
      stopIf(verified, otherBuild(view));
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
  public int enter(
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
    boolean goesOn = mayGoOn && GroupRule.UNDONE_MIGRATIONS.holdsUnder(batch.rulesVersion());
    String failure = "";
    while (done < to && failure.isEmpty()) {
      marker.enter(new MessageContext(batch, new UUID(0, 0), 0, 0, RunningCommand.UPGRADE), 1);
      try (Snapshot earlier = goesOn ? undo.snapshot() : null) {
        failure = migrate(done + 1, batch);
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
  private String migrate(int version, MessageContext.BatchContext batch) {
    try {
      service.onUpgrade(version, batch.numberFloor());
      return "";
    } catch (Exception | AssertionError | StackOverflowError e) {
      LOG.debug("onUpgrade({}) threw", version, e);
      return "the service's onUpgrade(%d) fails at instance %d with %s%s"
          .formatted(version, batch.instance(), e, origin(e));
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

  private String otherBuild(View view) {
    return ("the managers have approved build %s for version %d of the service, and this code is %s."
            + " Run that build, or deploy a fix as code whose version() is above %d")
        .formatted(
            view.build().orElseThrow(),
            view.serviceVersion(),
            build.map(own -> "build " + own).orElse("a bundled service"),
            view.codeVersion());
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
