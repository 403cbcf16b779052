package dev.lockstep.cli.etcd;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.cluster.ApplicationDownCommand;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep etcd down} command. */
@Command(
    name = "down",
    description = "Stop the gateway and the replicas that 'lockstep etcd up' started.",
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdDownCommand extends ApplicationDownCommand {
  /** Made by picocli. */
  EtcdDownCommand() {
    super(new EtcdApplication(), 10);
  }
}
