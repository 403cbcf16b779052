package dev.lockstep.cli.access;

import dev.lockstep.cli.options.Quantities;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The picocli mixin with which this package's commands wait for the group. */
@NullMarked
final class StepTimeout {
  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "60",
      description = "How long to wait for each step (default: ${DEFAULT-VALUE}).")
  private int seconds;

  int seconds() throws IOException {
    Quantities.callTimeout(seconds);
    return seconds;
  }
}
