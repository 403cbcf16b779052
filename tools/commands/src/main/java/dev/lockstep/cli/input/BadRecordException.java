package dev.lockstep.cli.input;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.lockstep.cli.Text;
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

  /** For a record that begins on this line, and that the parser has refused. */
  public static BadRecordException notJson(long line, JsonProcessingException e) {
    return notJsonFrom(e.getLocation() == null ? line : e.getLocation().getLineNr(), e);
  }

  /** Names this line, because a parser notices a record that is cut off only in the next one. */
  public static BadRecordException notJsonFrom(long line, JsonProcessingException e) {
    return new BadRecordException(
        line,
        "this is not valid JSON: "
            + Text.printable(
                e.getOriginalMessage().replaceFirst("(?s)\\s*\\([^(]*\\[Source.*", "")));
  }

  /** The line, from 1, on which the record begins. */
  public long line() {
    return line;
  }
}
