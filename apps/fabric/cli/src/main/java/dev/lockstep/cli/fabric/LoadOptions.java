package dev.lockstep.cli.fabric;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The ranges of the numbers that {@code fabric bench} and {@code fabric evaluate} take. */
@NullMarked
record LoadOptions(CommandSpec spec) {

  /** A frontend allows no more Deliver streams. */
  static final int MAX_STREAMS = 4096;

  /** No service admits larger requests. */
  private static final int MAX_ENVELOPE_BYTES = 60 << 20;

  /** Checks the options that both commands have. */
  void check(List<Integer> sizes, List<Integer> receivers, int warmUp, int seconds) {
    sizes.forEach(each -> require("--envelope", each, 0, MAX_ENVELOPE_BYTES));
    receivers.forEach(each -> require("--receivers", each, 1, MAX_STREAMS));
    require("--warm-up", warmUp, 0, Integer.MAX_VALUE);
    require("--seconds", seconds, 1, Integer.MAX_VALUE);
  }

  void require(String option, int value, int least, int most) {
    if (value < least || value > most) {
      String limit = value < least ? "at least " + least : "at most " + most;
      throw new ParameterException(
          spec.commandLine(), option + " is " + value + " but must be " + limit);
    }
  }
}
