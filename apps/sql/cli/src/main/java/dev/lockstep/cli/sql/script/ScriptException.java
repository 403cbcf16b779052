package dev.lockstep.cli.sql.script;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A script that cannot be read beyond a line. */
@NullMarked
public final class ScriptException extends IOException {
  private static final long serialVersionUID = 1L;

  ScriptException(long line, String reason) {
    super("line " + line + ": " + reason);
  }
}
