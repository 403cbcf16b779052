package dev.lockstep.cli.options;

import dev.lockstep.cli.Json;
import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The picocli mixin of a command that reports to people or, with {@code --json}, to scripts. */
@NullMarked
public final class ReportOption {
  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Called by picocli. */
  public ReportOption() {}

  /** For progress and remarks. With {@code --json} that is the error stream. */
  public PrintWriter text() {
    return json ? spec.commandLine().getErr() : spec.commandLine().getOut();
  }

  /** Prints a line of the result, unless the result is JSON. */
  public void say(String format, Object... values) {
    if (!json) {
      text().println(String.format(Locale.ROOT, format, values));
      text().flush();
    }
  }

  /**
   * With {@code --json}, prints these fields: name, value, name, value, and so on.
   *
   * @return 0, the exit code
   */
  public int result(@Nullable Object... namesAndValues) {
    if (json) {
      Json.print(spec.commandLine().getOut(), Json.fields(namesAndValues));
    }
    return 0;
  }
}
