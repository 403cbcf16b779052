package dev.lockstep.replica.execution;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.Executable;
import dev.lockstep.gate.ServiceGate;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.storage.EffectDigest;
import dev.lockstep.storage.EffectFiles;
import dev.lockstep.storage.EffectRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records what each instance did, and compares it whenever the instance is executed again. */
@NullMarked
public final class EffectCheck {
  private static final Logger LOG = LoggerFactory.getLogger(EffectCheck.class);

  /** Half the time for which a stop waits for the service. */
  private static final Duration SUM_AT_STOP = Duration.ofSeconds(5);

  private static final Duration SUM_IN_REPLAY = Duration.ofMinutes(10);

  /** The replica has been stopped, and nothing more may be executed. */
  public static final class Stopped extends RuntimeException {
    Stopped(String reason) {
      super(reason, null, false, false);
    }
  }

  private final int self;
  private final EffectFiles files;
  private final long code;
  private final boolean signs;
  private final boolean signsOnlyReplies;
  private final boolean acceptsChanges;
  private final long divergedAt;
  private final Consumer<String> onFatal;
  private final AtomicLong differences = new AtomicLong();
  private volatile @Nullable String warning;
  private boolean hasAccepted;
  private final Executable service;
  private final boolean isNewCode;
  private final boolean isUnchanged;
  private final CodeFindings.@Nullable Past past;

  /** The state at the last stop, until the execution gets there. */
  private @Nullable EffectRecord earlierState;

  /**
   * Reads the service's code for its fingerprint.
   *
   * @param acceptedCode the fingerprint of the code that may change past results
   * @param divergedAt the first instance that is known to differ from other replicas, or 0
   */
  public EffectCheck(
      int self,
      EffectFiles files,
      Executable service,
      View.Mode mode,
      @Nullable String acceptedCode,
      long divergedAt,
      Consumer<String> onFatal)
      throws IOException {
    this.self = self;
    this.files = files;
    this.divergedAt = divergedAt;
    this.onFatal = onFatal;
    code = ServiceCode.of(service);
    signs = service instanceof Attesting && mode == View.Mode.BYZANTINE;
    signsOnlyReplies = service instanceof Attesting signer && signer.attestsOnlyReplies();
    acceptsChanges = ServiceCode.text(code).equalsIgnoreCase(acceptedCode);
    this.service = service;
    EffectRecord newest = files.newest();
    isUnchanged = newest != null && newest.firstCode() == code;
    long formerly = newest == null || isUnchanged ? code : ServiceCode.withoutLibraries(service);
    isNewCode = newest != null && !isUnchanged && newest.firstCode() != formerly;
    past =
        newest == null
            ? null
            : newest.isFrom(code) || newest.isFrom(formerly)
                ? CodeFindings.Past.RAN_HERE
                : CodeFindings.Past.NEW;
    earlierState = FieldState.isKeptBy(service) ? files.readState() : null;
  }

  /**
   * On the executing thread, before anything of the instance leaves the replica.
   *
   * @throws Stopped if new code has changed its effects, or the disk fails
   */
  public void check(EffectDigest now) {
    try {
      EffectRecord before = files.read(now.instance());
      if (before == null || before.digest().batch() != now.batch()) {
        files.write(new EffectRecord(now, signs, code, code));
      } else {
        compare(before, now);
      }
    } catch (IOException e) {
      throw stop("the log failed at the effect digest of instance " + now.instance() + ": " + e);
    }
  }

  /**
   * The service has the state after this instance, and may be asked for a snapshot. Throws as
   * {@link #check} does.
   *
   * @param isLast whether the replica stops now
   */
  public void onState(EffectDigest now, boolean isLast) {
    EffectRecord before = earlierState;
    if (before != null && now.instance() < before.digest().instance()) {
      return;
    }
    earlierState = null;
    if (before != null
        && before.digest().batch() == now.batch()
        && before.digest().store() == now.store()) {
      OptionalLong sum = FieldState.checksum(service, SUM_IN_REPLAY);
      boolean isSigned = before.signed() && !signsOnlyReplies;
      String finding =
          "the history up to instance "
              + now.instance()
              + " gives other snapshot bytes than before";
      if (sum.equals(OptionalLong.of(before.digest().writes()))) {
        recordState(now, sum.getAsLong());
        return;
      } else if (before.isFrom(code)) {
        sum.ifPresent(any -> warn(finding));
        return;
      } else if (isSigned || !acceptsChanges) {
        throw stop(finding + ", and the service's code has changed. " + remedy(isSigned));
      }
      sum.ifPresent(each -> recordState(now, each));
    } else if (isLast && FieldState.isKeptBy(service)) {
      FieldState.checksum(service, SUM_AT_STOP).ifPresent(each -> recordState(now, each));
    }
  }

  private void recordState(EffectDigest now, long sum) {
    try {
      files.writeState(
          new EffectRecord(
              new EffectDigest(now.instance(), now.batch(), 0, 0, sum, now.store()),
              signs,
              code,
              code));
    } catch (IOException e) {
      LOG.warn("replica {}: cannot record the checksum of its state: {}", self, e.toString());
    }
  }

  /** Whether other code executed the latest instance first. */
  public boolean isNewCode() {
    return isNewCode;
  }

  /** Whether exactly this code, with its libraries, executed the latest instance first. */
  public boolean isUnchanged() {
    return isUnchanged;
  }

  /** Empty without digests. */
  public Optional<CodeFindings.Past> past() {
    return Optional.ofNullable(past);
  }

  /** Whether the operator lets this code change results. */
  public boolean acceptsChanges() {
    return acceptsChanges;
  }

  /**
   * A fingerprint does not show everything, such as the JDK or an embedded service's libraries. So
   * no start changes the past unasked, unless this replica's past is known to be wrong already.
   */
  private boolean mustBeKept() {
    return divergedAt == 0 && !ServiceGate.isBuiltIn(ServiceReplica.innermost(service).getClass());
  }

  private void warn(String finding) {
    if (differences.getAndIncrement() == 0) {
      warning = finding + ", with the same code: the service is not deterministic";
      LOG.warn("replica {}: {}", self, warning);
    }
  }

  private void compare(EffectRecord before, EffectDigest now) throws IOException {
    List<String> differing = before.digest().differences(now);
    if (differing.isEmpty()) {
      boolean hasMoved = before.digest().store() != now.store();
      if (hasMoved || !before.isFrom(code)) {
        files.write(
            new EffectRecord(
                hasMoved ? now : before.digest(),
                before.signed() || signs,
                before.firstCode(),
                code));
      }
      return;
    }
    String finding =
        "instance "
            + now.instance()
            + " gives other "
            + String.join(" and ", differing)
            + " than at its first execution";
    boolean isSigned = before.signed() && (!signsOnlyReplies || differing.contains("replies"));
    if (before.isFrom(code) && !mustBeKept()) {
      warn(finding);
    } else if (isSigned || !acceptsChanges) {
      throw stop(
          finding
              + (before.isFrom(code)
                  ? ": the service is not deterministic, or a library or the JDK has changed. "
                  : ", and the service's code has changed. ")
              + remedy(isSigned));
    } else {
      files.write(new EffectRecord(now, signs, code, code));
      if (!hasAccepted) {
        hasAccepted = true;
        LOG.warn("replica {}: {}; the operator has accepted changed results", self, finding);
      }
    }
  }

  private String remedy(boolean isSigned) {
    String opening =
        divergedAt > 0
            ? "This replica differs from others since instance "
                + divergedAt
                + ". If a quorum of them agrees, keep them running, run this replica with its earlier code, and give their code to 'lockstep repair'. Otherwise run"
            : "Run";
    return opening
        + " the earlier code, or make this code keep the results of old commands: what is new needs a new version of the service. "
        + (isSigned
            ? "The group signs its results, so a change cannot be accepted"
            : howToAccept());
  }

  public String howToAccept() {
    return "To change the past on purpose, stop the group and start it with --accept-changed-results "
        + code();
  }

  private Stopped stop(String reason) {
    onFatal.accept(reason);
    return new Stopped(reason);
  }

  /** The fingerprint of the running code. */
  public String code() {
    return ServiceCode.text(code);
  }

  /** Instances that gave other effects under unchanged code. Any thread. */
  public long differences() {
    return differences.get();
  }

  /** Names the first of them. Any thread. */
  public Optional<String> warning() {
    return Optional.ofNullable(warning);
  }
}
