package dev.lockstep.apps.ledger;

import dev.lockstep.api.Invoker;
import dev.lockstep.config.Units;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The bound on a ledger's archive. Each entry counts {@link Entry#BYTES}, and its command with its
 * header. A call that does not fit is refused, and neither executed nor recorded.
 *
 * @param serial how often the managers have changed the quota
 */
@NullMarked
public record LedgerQuota(long serial, long bytes, long usedBytes) {
  /** The parameter with the first quota, such as {@code 100GiB}. */
  public static final String PARAMETER = "ledger.bytes";

  /** Replicas must agree on it, so it cannot change within a version of the ledger. */
  private static final long DEFAULT_BYTES = 16L << 30;

  /**
   * The first quota of a group with these parameters.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static long initial(Map<String, String> parameters) {
    String text = parameters.get(PARAMETER);
    return text == null ? DEFAULT_BYTES : parse(PARAMETER, text);
  }

  /**
   * Reads a quota with its unit.
   *
   * @throws IllegalArgumentException with one sentence that starts with the name
   */
  public static long parse(String name, String text) {
    return Units.SIZE
        .parse(text)
        .filter(size -> size > 0)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s is '%s' but must be above 0, and %s".formatted(name, text, Units.SIZE.rule())));
  }

  /** Reads the group's quota. The invoker is the proxy itself, not a {@link LedgerClient}. */
  public static LedgerQuota read(Invoker proxy) {
    byte[] reply = proxy.invokeUnordered(Operation.QUOTA.withNumbers());
    long serial = LedgerClient.number(reply);
    ByteBuffer in = ByteBuffer.wrap(reply).position(Long.BYTES);
    return new LedgerQuota(serial, in.getLong(), in.getLong());
  }

  /** What the managers must approve to replace this quota. */
  public byte[] statement(long newBytes) {
    return Operation.SET_QUOTA.withNumbers(serial + 1, newBytes);
  }

  /**
   * Replaces this quota, also if the ledger is full.
   *
   * @param approval of the {@link #statement}, made by {@link dev.lockstep.config.ManagerApprovals}
   * @throws dev.lockstep.api.InvocationException if the group refuses
   */
  public void replace(Invoker proxy, long newBytes, byte[] approval) {
    byte[] head = statement(newBytes);
    LedgerClient.number(
        proxy.invokeOrdered(
            ByteBuffer.allocate(head.length + approval.length).put(head).put(approval).array()));
  }

  /** The new quota of a {@link #statement}, with the serial that it follows and no usage. */
  public static Optional<LedgerQuota> proposedBy(byte[] statement) {
    return Operation.of(statement) == Operation.SET_QUOTA
            && Operation.argument(statement).length == 2 * Long.BYTES
        ? Optional.of(
            new LedgerQuota(Operation.number(statement, 0) - 1, Operation.number(statement, 1), 0))
        : Optional.empty();
  }
}
