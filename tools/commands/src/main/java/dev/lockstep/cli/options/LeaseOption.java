package dev.lockstep.cli.options;

import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.config.Units;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The picocli mixin for {@code --lease}. */
@NullMarked
public final class LeaseOption {
  /** A shorter lease would end with every pause of the garbage collector. */
  private static final long MIN_MICROS = 100_000;

  @Option(
      names = "--lease",
      paramLabel = "DURATION",
      description =
          "In crash mode, let the leader answer reads alone under a lease of this length, like 1s; 0s for none. Replacing a failed leader can take this long. Clocks must run at the same speed within 10%%.")
  private @Nullable String lease;

  /** Made by picocli. */
  LeaseOption() {}

  /** Whether the option was given. */
  public boolean isGiven() {
    return lease != null;
  }

  /** The length in microseconds for this group; 0 for none, and without the option. */
  public long micros(CommandSpec spec, View group) {
    long micros = lease == null ? 0 : Units.DURATION.parse(lease).orElse(-1L);
    String refusal = null;
    if (micros != 0 && (micros < MIN_MICROS || micros > LeasePolicy.MAX_MICROS)) {
      refusal = "--lease is '" + lease + "' but must be 100ms to 10s, or 0s for none";
    } else if (micros != 0 && group.byzantine()) {
      refusal =
          "--lease needs a group in crash mode, because a Byzantine leader could answer anything";
    } else if (micros != 0) {
      Upgrades.require(GroupRule.LEASES, group);
    }
    if (refusal != null) {
      throw new ParameterException(spec.commandLine(), refusal);
    }
    return micros;
  }
}
