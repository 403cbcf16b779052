package dev.lockstep.cli.etcd;

import dev.lockstep.cli.Main;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd} command. */
@Command(
    name = "etcd",
    description = {
      "Serve the etcd v3 API from a Byzantine fault-tolerant store.",
      "Programs connect to a gateway, which they trust. 'lockstep view', 'roll', 'backup' and"
          + " 'restore' work on the store's folder as on any other."
    },
    subcommands = {
      EtcdInitCommand.class,
      EtcdUpCommand.class,
      EtcdDownCommand.class,
      EtcdStatusCommand.class,
      EtcdGatewayCommand.class,
      EtcdGrantCommand.class,
      EtcdQuotaCommand.class,
      EtcdRetentionCommand.class,
      EtcdImportCommand.class,
      EtcdBenchCommand.class
    },
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdCommand implements Runnable {
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing subcommand");
  }

  static void say(CommandSpec command, String format, Object... values) {
    command.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
    command.commandLine().getOut().flush();
  }
}
