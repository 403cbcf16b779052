package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Retention;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Units;
import dev.lockstep.protocol.view.GroupRule;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd retention} command. */
@Command(
    name = "retention",
    description = {
      "Set how much history the store keeps, as etcd's --auto-compaction-retention does.",
      "Older history is compacted, and so is newer history if a put would exceed the quota. It"
          + " needs the managers' approval."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdRetentionCommand implements Callable<Integer> {
  @Mixin private StoreArgument store;

  @Parameters(
      index = "1",
      paramLabel = "AMOUNT",
      description = "A time such as 30m, or a number of hours or revisions. 0 keeps everything.")
  private String amount;

  @Option(
      names = {"--mode", "--auto-compaction-mode"},
      paramLabel = "MODE",
      defaultValue = "periodic",
      description = "periodic or revision (default: ${DEFAULT-VALUE}).")
  private String mode;

  @Mixin private PolicyEditor editor;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdRetentionCommand() {}

  @Override
  public Integer call() throws IOException {
    Retention retention;
    try {
      retention = StoreParameters.retention(mode, amount);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    try (ServiceProxy proxy = store.connect()) {
      StoreArgument.policy(new StoreClient(proxy)); // brings the proxy to the current view
      Upgrades.require(GroupRule.PRESENT_MANAGERS, proxy.view());
    }
    if (editor.change(store, policy -> policy.setRetention(retention)).isPresent()) {
      EtcdCommand.say(spec, "%s", describe(retention));
    }
    return 0;
  }

  static String describe(Retention retention) {
    if (retention.getRevisions() > 0) {
      return "History is kept for " + retention.getRevisions() + " revisions.";
    }
    return retention.getMicros() > 0
        ? "History is kept for " + Units.DURATION.format(retention.getMicros()) + "."
        : "History is kept until a client compacts it; see 'lockstep etcd retention'.";
  }
}
