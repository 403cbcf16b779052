package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.InitCommand;
import dev.lockstep.config.Units;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep etcd init} command. */
@Command(
    name = "init",
    description = {
      "Create a store's cluster, as 'lockstep init' does.",
      "--parameter etcd.quota=SIZE sets its first quota (default: what fits the heap or the disk). --request-bytes"
          + " defaults to 2MiB, which holds etcd's largest request. --parameter"
          + " etcd.auto-compaction-retention=1h compacts older history."
    })
@NullMarked
final class EtcdInitCommand extends InitCommand {
  /** Made by picocli. */
  EtcdInitCommand() {
    super(Map.of(StoreParameters.MARK, "1"), "2MiB");
  }

  @Override
  protected int firstServiceVersion() {
    return EtcdService.VERSION;
  }

  @Override
  protected boolean canStoreOnDisk() {
    return true;
  }

  @Override
  protected Map<String, String> firstQuotaOnDisk(long stateBytes) {
    return Map.of(StoreParameters.QUOTA, Units.SIZE.format(stateBytes));
  }

  @Override
  protected Map<String, String> firstQuota(OptionalLong heapBytes) {
    long fitting = heapBytes.orElse(Runtime.getRuntime().maxMemory()) / HEAP_PER_QUOTA >> 20 << 20;
    long most = heapBytes.isPresent() ? fitting : StoreParameters.check(Map.of());
    return Map.of(StoreParameters.QUOTA, Units.SIZE.format(Math.min(fitting, most)));
  }
}
