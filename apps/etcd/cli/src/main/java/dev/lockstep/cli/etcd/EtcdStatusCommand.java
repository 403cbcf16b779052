package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.StoreStatus;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Units;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd status} command. */
@Command(
    name = "status",
    description = {
      "Show the store's revision, size and access rules, as a quorum of replicas reports them.",
      "'lockstep status' shows each replica."
    },
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdStatusCommand implements Callable<Integer> {
  @Mixin private StoreArgument store;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdStatusCommand() {}

  @Override
  public Integer call() throws IOException {
    try (ServiceProxy proxy = store.connect()) {
      StoreClient client = new StoreClient(proxy);
      Reply reply = StoreArgument.await(client.status());
      Policy policy = StoreArgument.policy(client);
      boolean isFull = client.isFull(reply.getStatus());
      List<AccessRule> rules =
          proxy.view().access().map(Access::rules).orElseGet(() -> StoreRights.of(policy));
      if (json) {
        Map<String, Object> summary = summary(reply, policy, isFull);
        summary.put("rules", rules.stream().map(StoreRights::fields).toList());
        Json.print(spec.commandLine().getOut(), summary);
      } else {
        print(reply, policy, isFull);
        EtcdCommand.say(spec, "%s", StoreRights.describe(rules));
      }
    }
    return 0;
  }

  private static Map<String, Object> summary(Reply reply, Policy policy, boolean isFull) {
    StoreStatus status = reply.getStatus();
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("revision", reply.getRevision());
    summary.put("compactRevision", Math.max(0, status.getCompactRevision()));
    summary.put("keys", status.getKeys());
    summary.put("leases", status.getLeases());
    summary.put("usedBytes", status.getUsedBytes());
    summary.put("quotaBytes", status.getQuotaBytes());
    summary.put("full", isFull);
    summary.put("retentionRevisions", policy.getRetention().getRevisions());
    summary.put("retentionSeconds", policy.getRetention().getMicros() / 1e6);
    summary.put("importing", status.getImporting());
    return summary;
  }

  private void print(Reply reply, Policy policy, boolean isFull) {
    StoreStatus status = reply.getStatus();
    EtcdCommand.say(
        spec,
        "Revision %d, compacted up to %d; %d keys, %d leases.%nUses %d bytes, %.1f%% of its quota of %s.",
        reply.getRevision(),
        Math.max(0, status.getCompactRevision()),
        status.getKeys(),
        status.getLeases(),
        status.getUsedBytes(),
        status.getUsedBytes() * 100.0 / status.getQuotaBytes(),
        Units.SIZE.format(status.getQuotaBytes()));
    if (isFull) {
      EtcdCommand.say(
          spec,
          "It is full, and refuses puts that do not fit. Delete keys and compact, or raise the quota.");
    }
    EtcdCommand.say(spec, "%s", EtcdRetentionCommand.describe(policy.getRetention()));
    if (status.getImporting()) {
      EtcdCommand.say(spec, "It serves nothing until 'lockstep etcd import' has finished.");
    }
  }
}
