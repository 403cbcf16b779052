package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.InitCommand;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep etcd init} command. */
@Command(
    name = "init",
    description = {
      "Create a store's cluster, as 'lockstep init' does.",
      "--parameter etcd.quota=SIZE sets its first quota (default: 512MiB). --request-bytes"
          + " defaults to 2MiB, which holds etcd's largest request."
    })
@NullMarked
final class EtcdInitCommand extends InitCommand {
  /** Made by picocli. */
  EtcdInitCommand() {
    super(Map.of(StoreParameters.MARK, "1"), "2MiB");
  }
}
