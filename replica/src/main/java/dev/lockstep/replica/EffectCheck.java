package dev.lockstep.replica;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.Executable;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.EffectDigest;
import dev.lockstep.storage.EffectFiles;
import dev.lockstep.storage.EffectRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records what each instance did, and compares it whenever the instance is executed again. */
@NullMarked
final class EffectCheck {
  private static final Logger LOG = LoggerFactory.getLogger(EffectCheck.class);

  /** The replica has been stopped, and nothing more may be executed. */
  static final class Stopped extends RuntimeException {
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
  private final Consumer<String> onFatal;
  private final AtomicLong differences = new AtomicLong();
  private volatile @Nullable String warning;
  private boolean hasAccepted;

  /**
   * Reads the service's code for its fingerprint.
   *
   * @param acceptedCode the fingerprint of the code that may change past results
   */
  EffectCheck(
      int self,
      EffectFiles files,
      Executable service,
      View.Mode mode,
      @Nullable String acceptedCode,
      Consumer<String> onFatal)
      throws IOException {
    this.self = self;
    this.files = files;
    this.onFatal = onFatal;
    code = ServiceCode.of(service);
    signs = service instanceof Attesting && mode == View.Mode.BYZANTINE;
    signsOnlyReplies = service instanceof Attesting signer && signer.attestsOnlyReplies();
    acceptsChanges = ServiceCode.text(code).equalsIgnoreCase(acceptedCode);
  }

  /**
   * On the executing thread, before anything of the instance leaves the replica.
   *
   * @throws Stopped if new code has changed its effects, or the disk fails
   */
  void check(EffectDigest now) {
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
    if (before.isFrom(code)) {
      if (differences.getAndIncrement() == 0) {
        warning = finding + ", with the same code: the service is not deterministic";
        LOG.warn("replica {}: {}", self, warning);
      }
    } else if (isSigned || !acceptsChanges) {
      throw stop(finding + ", and the service's code has changed. " + remedy(isSigned));
    } else {
      files.write(new EffectRecord(now, signs, code, code));
      if (!hasAccepted) {
        hasAccepted = true;
        LOG.warn("replica {}: {}; the operator has accepted changed results", self, finding);
      }
    }
  }

  private String remedy(boolean isSigned) {
    return "Run the earlier code, or make this code keep the results of old commands. "
        + (isSigned
            ? "The group signs its results, so a change cannot be accepted"
            : "To change the past on purpose, stop the group and start it with --accept-changed-results "
                + ServiceCode.text(code));
  }

  private Stopped stop(String reason) {
    onFatal.accept(reason);
    return new Stopped(reason);
  }

  /** The fingerprint of the running code. */
  String code() {
    return ServiceCode.text(code);
  }

  /** Instances that gave other effects under unchanged code. Any thread. */
  long differences() {
    return differences.get();
  }

  /** Names the first of them. Any thread. */
  Optional<String> warning() {
    return Optional.ofNullable(warning);
  }
}
