package dev.lockstep.cli.access;

import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.config.Clients;
import dev.lockstep.launch.OwnerConnection;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep withdraw} command. */
@Command(
    name = "withdraw",
    description = "Withdraw a proposal that your organisation has made.",
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class WithdrawCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Parameters(index = "1", paramLabel = "NUMBER", description = "From 'lockstep proposals'.")
  private long number;

  @Mixin private StepTimeout timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  WithdrawCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (OwnerConnection group =
        new OwnerConnection(Clients.asOwner(folder.open()), timeout.seconds())) {
      group.governance().withdraw(number);
    }
    spec.commandLine().getOut().printf("Proposal %d is withdrawn.%n", number).flush();
    return 0;
  }
}
