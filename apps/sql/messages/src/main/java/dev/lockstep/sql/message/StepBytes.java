package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;

/** Steps as bytes. */
public final class StepBytes {
  private StepBytes() {}

  /** The bytes of a step. */
  public static byte[] of(SqlStep step) {
    ByteWriter out = new ByteWriter();
    MessageCodec.writeStep(out, step);
    return out.toByteArray();
  }

  /** Reads what {@link #of} has returned. */
  public static SqlStep read(byte[] bytes) throws RefusedException {
    ByteReader in = new ByteReader(bytes);
    SqlStep step = MessageCodec.readStep(in);
    in.end();
    return step;
  }
}
