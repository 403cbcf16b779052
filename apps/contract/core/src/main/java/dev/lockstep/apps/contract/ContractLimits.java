package dev.lockstep.apps.contract;

import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.config.Units;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import dev.lockstep.services.command.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The limits that the managers set.
 *
 * @param serial how often they were set, which keeps an old approval from being used again
 * @param clientGas what a client may use in one second of the group's time
 * @param storageBytes of one contract together with those that it creates
 * @param codeBytes of all stored modules
 */
@NullMarked
public record ContractLimits(
    long serial, long callGas, long queryGas, long clientGas, long storageBytes, long codeBytes) {
  /** The parameter with the first {@link #codeBytes}. */
  public static final String CODE_PARAMETER = "lockstep.contract-code";

  /** The highest limit for a call or a query. */
  public static final long MAX_GAS = 100_000_000;

  /** What the dearest unit of gas takes on a slow machine. */
  private static final long NANOS_PER_GAS = 45;

  /** Replicas throttle a client's queries by their time, so one may take longer than a call. */
  private static final int TIMEOUTS_PER_QUERY = 4;

  /** Throws {@link IllegalArgumentException} with one sentence. */
  public ContractLimits {
    if (Math.min(callGas, queryGas) < Gas.MAX || Math.max(callGas, queryGas) > MAX_GAS) {
      throw new IllegalArgumentException(
          "the gas of a call and of a query must be " + Gas.MAX + " to " + MAX_GAS);
    } else if (clientGas < 1 || storageBytes < 1 || codeBytes < 1) {
      throw new IllegalArgumentException("each limit must be at least 1");
    }
  }

  /** A swap takes 2 to 44 million, depending on the kind of pool and on its own size. */
  private static final long SWAP_GAS = 50_000_000;

  /** Those of a group with these parameters in version 2, until its managers set others. */
  public static ContractLimits first(Map<String, String> parameters) {
    ContractParameters given = ContractParameters.of(parameters);
    return new ContractLimits(
        0,
        5_000_000,
        10_000_000,
        parameters.containsKey(ContractParameters.CLIENT_GAS) ? given.clientGas() : 10_000_000,
        given.storageBytes(),
        Units.SIZE
            .parse(parameters.getOrDefault(CODE_PARAMETER, "4MiB"))
            .orElseThrow(
                () -> new IllegalArgumentException(CODE_PARAMETER + " must be a size like 4MiB")));
  }

  /** A group that starts at version 3 has more gas for a call and for a query. */
  public ContractLimits withGasForASwap() {
    return new ContractLimits(serial, SWAP_GAS, SWAP_GAS, clientGas, storageBytes, codeBytes);
  }

  /**
   * The code that replicas with this heap keep compiled. A JVM reports somewhat less than its
   * {@code -Xmx}.
   */
  public static long codeBytesFor(long heapBytes) {
    return Programs.codeBytesFor(heapBytes / 8 * 7);
  }

  /** The shortest request timeout with which the dearest call and query are safe. */
  public Duration neededTimeout() {
    return Duration.ofNanos(NANOS_PER_GAS * Math.max(callGas, queryGas / TIMEOUTS_PER_QUERY));
  }

  /** What the managers sign. */
  public byte[] statement() {
    return command().toByteArray();
  }

  /** Empty unless the bytes are a {@link #statement}. */
  public static Optional<ContractLimits> proposedBy(byte[] statement) {
    try {
      ByteReader in = new ByteReader(statement);
      return in.u8() == Operation.FORMAT && in.u8() == Operation.SET_LIMITS.ordinal()
          ? Optional.of(read(in))
          : Optional.empty();
    } catch (RefusedException e) {
      return Optional.empty();
    }
  }

  ByteWriter command() {
    return writeTo(Remote.command(Operation.FORMAT, Operation.SET_LIMITS));
  }

  ByteWriter writeTo(ByteWriter out) {
    return out.i64(serial)
        .i64(callGas)
        .i64(queryGas)
        .i64(clientGas)
        .i64(storageBytes)
        .i64(codeBytes);
  }

  static ContractLimits read(ByteReader in) throws RefusedException {
    try {
      return new ContractLimits(in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64());
    } catch (IllegalArgumentException e) {
      throw new RefusedException(Status.MALFORMED, "A limit is out of its range.");
    }
  }
}
