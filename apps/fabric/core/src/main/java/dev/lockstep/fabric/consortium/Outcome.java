package dev.lockstep.fabric.consortium;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * The group's answer to a proposal.
 *
 * @param text what the proposal waits for, or why it was refused
 */
@NullMarked
public record Outcome(Kind kind, String text) {
  static final Outcome DONE = new Outcome(Kind.DONE, "");

  private static final int MAX_TEXT_CHARS = 1024;

  /** What became of the proposal. The order of the constants is part of the encoding. */
  public enum Kind {
    /** It is in effect. */
    DONE,
    /** The approval is recorded, and more are needed. */
    PENDING,
    REFUSED,
    /** The channel to be added exists. */
    EXISTS,
    /** The channel to be removed does not exist. */
    NOT_FOUND,
    /** The node has signed another proposal meanwhile; sign this one again. */
    STALE
  }

  static Outcome refused(String reason) {
    return new Outcome(Kind.REFUSED, reason);
  }

  /** Whether the approval was recorded. */
  public boolean isAccepted() {
    return kind == Kind.DONE || kind == Kind.PENDING;
  }

  /** The reply to the command. */
  public byte[] encode() {
    StringBuilder shown = new StringBuilder();
    text.codePoints().limit(MAX_TEXT_CHARS).forEach(shown::appendCodePoint);
    return new ByteWriter().u8(kind.ordinal()).text(shown.toString()).toByteArray();
  }

  /** Reads what {@link #encode} wrote. */
  public static Outcome decode(byte[] reply) throws RefusedException {
    ByteReader in = new ByteReader(reply);
    Outcome read = new Outcome(Encoding.constant(in, Kind.values()), in.string(reply.length));
    in.end();
    return read;
  }
}
