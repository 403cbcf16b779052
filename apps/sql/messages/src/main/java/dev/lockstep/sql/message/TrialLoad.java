package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * What a replica says of loading its present checkpoint into a scratch database. A client asks one
 * replica directly, with a random number of eight bytes, and repeats that until the trial has
 * ended.
 *
 * @param reason why it has failed or was not tried; else empty
 */
@NullMarked
public record TrialLoad(Status status, String reason) {
  private static final int REASON_CHARACTERS_MAX = 1000;

  /** How far it has come. */
  public enum Status {
    RUNNING,
    LOADED,
    FAILED,
    /** The replica has no scratch database, or does not answer. */
    NOT_TRIED
  }

  /** Its bytes. */
  public byte[] encode() {
    String cut = reason.substring(0, Math.min(reason.length(), REASON_CHARACTERS_MAX));
    return new ByteWriter()
        .u8(status.ordinal())
        .bytes(cut.getBytes(StandardCharsets.UTF_8))
        .toByteArray();
  }

  /**
   * Reads it from bytes that may be anything.
   *
   * @throws RefusedException if they are none
   */
  public static TrialLoad decode(byte[] bytes) throws RefusedException {
    ByteReader in = new ByteReader(bytes);
    int status = in.u8();
    if (status >= Status.values().length) {
      throw ValueCodec.malformed("A trial load has the unknown status " + status);
    }
    TrialLoad trial = new TrialLoad(Status.values()[status], in.string(4 * REASON_CHARACTERS_MAX));
    in.end();
    return trial;
  }
}
