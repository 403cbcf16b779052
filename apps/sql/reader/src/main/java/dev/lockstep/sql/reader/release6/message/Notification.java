package dev.lockstep.sql.reader.release6.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * What {@code NOTIFY} sends.
 *
 * @param origin a number of the session that has sent it
 */
@NullMarked
public record Notification(String channel, String payload, long origin) {
  private static final int PAYLOAD_BYTES_MAX = 8000;

  /** Reads what {@link #write} wrote. */
  public static Notification read(ByteReader in) throws RefusedException {
    return new Notification(MessageCodec.name(in), in.string(PAYLOAD_BYTES_MAX), in.i64());
  }
}
