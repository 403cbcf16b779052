package dev.lockstep.cli.sql;

import dev.lockstep.cli.sql.script.ScriptInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that run a script. */
@NullMarked
final class ScriptOptions {
  @Option(
      names = "--continue-on-error",
      description = "Report a statement or row that fails, and go on. The exit code is still 1.")
  private boolean continuesOnError;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "The encoding of the script (default: what it declares, or UTF-8).")
  private @Nullable Charset encoding;

  boolean continuesOnError() {
    return continuesOnError;
  }

  ScriptInput input(InputStream bytes) throws IOException {
    return new ScriptInput(bytes, encoding);
  }
}
