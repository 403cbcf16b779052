package dev.lockstep.cli.input;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A record of an input file that cannot be loaded. */
@NullMarked
public final class BadRecordException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long line;

  public BadRecordException(long line, String reason) {
    super("Line " + line + ": " + reason);
    this.line = line;
  }

  /** The line, from 1, on which the record begins. */
  public long line() {
    return line;
  }
}
