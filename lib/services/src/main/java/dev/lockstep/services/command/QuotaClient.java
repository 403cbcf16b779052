package dev.lockstep.services.command;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.StoreQuota;
import dev.lockstep.services.ServiceException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Reads and sets the quota of a {@link QuotaService}. Safe for any number of threads. */
@NullMarked
public final class QuotaClient {
  private final Remote remote;
  private final int format;

  /** The format is the byte that the service's commands and replies begin with. */
  public QuotaClient(Invoker invoker, int format) {
    remote = new Remote(invoker, format);
    this.format = format;
  }

  /**
   * The quota and how much of it is used.
   *
   * @param serial how often the quota was set; 0 if the group can still contain older replicas
   */
  public record Usage(long serial, OptionalLong quotaBytes, long stateBytes) {}

  /**
   * A change of the quota, as the managers sign it.
   *
   * @param serial the {@link Usage#serial} that it follows
   */
  public record Change(int format, long serial, OptionalLong quotaBytes) {
    private static final int BYTES = 2 + 2 * Long.BYTES;

    /** The bytes that the managers approve. */
    public byte[] statement() {
      return QuotaService.statement(format, serial + 1, quotaBytes.orElse(0));
    }

    /** Empty unless the bytes are the {@link #statement} of a change. */
    public static Optional<Change> of(byte[] statement) {
      if (statement.length != BYTES || statement[1] != (byte) QuotaService.SET_QUOTA) {
        return Optional.empty();
      }
      ByteBuffer in = ByteBuffer.wrap(statement).position(2);
      long next = in.getLong();
      long quota = in.getLong();
      return quota < 0
          ? Optional.empty()
          : Optional.of(new Change(statement[0] & 0xff, next - 1, optional(quota)));
    }
  }

  /** The change that follows the current {@link Usage#serial}. */
  public Change change(long serial, OptionalLong quotaBytes) {
    return new Change(format, serial, quotaBytes);
  }

  /**
   * Returns empty if no quota was ever set and the read had to be ordered. That happens under
   * concurrent writes, and with replicas of a release that has no quota.
   */
  public Optional<Usage> usage() {
    byte[] command = command(QuotaService.GET_QUOTA).toByteArray();
    return callIfKnown(
        new Remote.Call<>(
            command, false, reply -> new Usage(reply.i64(), optional(reply.i64()), reply.i64())));
  }

  /**
   * Sets or removes the quota. A quota below the current size is allowed: writes that grow the
   * state are then refused until enough is deleted.
   *
   * <p>Before the first call, every member and learner must run a release that has quotas. An older
   * replica would ignore the quota and diverge.
   *
   * @param serial the current {@link Usage#serial}
   * @param approve returns the managers' approval of a statement
   * @return false if the approval is not valid, or the serial is no longer current
   */
  public boolean set(long serial, OptionalLong quotaBytes, UnaryOperator<byte[]> approve) {
    if (quotaBytes.orElse(1) < 1) {
      throw new IllegalArgumentException(
          "A quota is at least 1 byte, not " + quotaBytes.getAsLong() + ".");
    }
    long quota = quotaBytes.orElse(0);
    byte[] command =
        command(QuotaService.SET_QUOTA)
            .i64(serial + 1)
            .i64(quota)
            .bytes(approve.apply(QuotaService.statement(format, serial + 1, quota)))
            .toByteArray();
    return callIfKnown(new Remote.Call<>(command, true, reply -> true)).isPresent();
  }

  private ByteWriter command(int operation) {
    ByteWriter head = new ByteWriter().u8(format).u8(operation);
    if (format == StoreQuota.FORMAT) {
      StoreQuota.MARK.chars().forEach(head::u8);
    }
    return head;
  }

  private <T> Optional<T> callIfKnown(Remote.Call<T> call) {
    try {
      return Optional.of(remote.call(call));
    } catch (ServiceException e) {
      if (e.status() == Status.UNKNOWN_OPERATION) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static OptionalLong optional(long quota) {
    return quota == 0 ? OptionalLong.empty() : OptionalLong.of(quota);
  }
}
