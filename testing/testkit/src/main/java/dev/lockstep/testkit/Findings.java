package dev.lockstep.testkit;

import dev.lockstep.api.MessageContext;
import dev.lockstep.protocol.bytes.Digest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the checks of a cluster's replicas have found. Only the earliest failure in the order of
 * execution is kept, because later ones usually follow from it. Safe for any thread.
 */
@NullMarked
final class Findings {
  private static final int MAX_SHOWN_BYTES = 80;

  /** A command or read, and where it was executed. */
  record Step(byte[] command, MessageContext context) {
    /** Reads come after the commands of the last batch. */
    int position() {
      return context.isOrdered() ? context.position() : Integer.MAX_VALUE;
    }

    String describe() {
      return context.isOrdered()
          ? "command %s (instance %d, position %d)"
              .formatted(show(command), context.instance(), position())
          : "read %s (after instance %d)".formatted(show(command), context.instance());
    }
  }

  /** Something about a command that must be equal on all replicas. */
  enum Aspect {
    STATE_BEFORE("the state before it"),
    RESULT("its reply"),
    STATE_AFTER("the state after it"),
    REPLIER_RESULT("the replier's reply");

    private final String words;

    Aspect(String words) {
      this.words = words;
    }
  }

  private record Key(long instance, int position, Aspect aspect) {}

  private record Seen(int replica, Digest digest, String shown) {}

  private record Finding(
      Step step, ServiceCheck check, int rank, String problem, @Nullable Throwable cause) {}

  private static final Comparator<Finding> ORDER =
      Comparator.<Finding>comparingLong(each -> each.step.context.instance())
          .thenComparingInt(each -> each.step.position())
          .thenComparing(Finding::check)
          .thenComparingInt(Finding::rank);

  private final Set<ServiceCheck> checks;
  private final Map<Key, Seen> seen = new HashMap<>();
  private @Nullable Finding first;
  private boolean reported;

  Findings(Set<ServiceCheck> checks) {
    this.checks = Set.copyOf(checks);
  }

  boolean isOn(ServiceCheck check) {
    return checks.contains(check);
  }

  void add(ServiceCheck check, Step step, String problem, @Nullable Throwable cause) {
    add(new Finding(step, check, 0, problem, cause));
  }

  private synchronized void add(Finding finding) {
    if (isOn(finding.check) && (first == null || ORDER.compare(finding, first) < 0)) {
      first = finding;
    }
  }

  /**
   * Compares with the first replica that executed the command; returns true if this is that one.
   */
  synchronized boolean compare(int replica, Step step, Aspect aspect, byte[] value) {
    Seen own = new Seen(replica, Digest.hash(value), show(value));
    Seen other = seen.putIfAbsent(new Key(step.context.instance(), step.position(), aspect), own);
    if (other != null && !other.digest.equals(own.digest)) {
      String problem =
          "the service is not deterministic: %s is %s on replica %d and %s on replica %d"
              .formatted(aspect.words, other.shown, other.replica, own.shown, replica);
      add(new Finding(step, ServiceCheck.DETERMINISM, aspect.ordinal(), problem, null));
    }
    return other == null;
  }

  /** Throws the earliest failure, if there is one. */
  synchronized void verify() {
    if (first != null) {
      reported = true;
      throw new AssertionError(
          first.check + " fails at " + first.step.describe() + ": " + first.problem, first.cause);
    }
  }

  /** The same, unless the test has seen a failure already. */
  synchronized void verifyUnlessReported() {
    if (!reported) {
      verify();
    }
  }

  /** The beginning of the bytes, as text if it is printable ASCII and else in hexadecimal. */
  static String show(byte[] bytes) {
    int length = Math.min(bytes.length, MAX_SHOWN_BYTES);
    String rest = length < bytes.length ? "... (" + bytes.length + " bytes)" : "";
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      if (bytes[i] < ' ' || bytes[i] > '~') {
        return "0x" + HexFormat.of().formatHex(bytes, 0, length) + rest;
      }
      text.append((char) bytes[i]);
    }
    return "\"" + text + "\"" + rest;
  }
}
