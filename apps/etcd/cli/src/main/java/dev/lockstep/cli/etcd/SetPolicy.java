package dev.lockstep.cli.etcd;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.PolicyChange;
import dev.lockstep.apps.etcd.store.AccessRules;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Units;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Replaces the store's quota and retention. */
@NullMarked
record SetPolicy(Policy policy) implements ManagerCommand {
  static Optional<ManagerCommand> of(byte[] statement) {
    return AccessRules.policyIn(statement).map(SetPolicy::new);
  }

  @Override
  public byte[] statement() {
    return AccessRules.statement(policy.toByteString());
  }

  @Override
  public List<String> describe() {
    return ("Quota: "
            + Units.SIZE.format(policy.getQuotaBytes())
            + "\n"
            + EtcdRetentionCommand.describe(policy.getRetention())
            + "\n"
            + "The following count only until the group has an access policy.\n"
            + StoreRights.describe(StoreRights.of(policy)))
        .lines()
        .toList();
  }

  @Override
  public void submit(ServiceProxy proxy, byte[] approval) {
    PolicyChange.Builder change =
        PolicyChange.newBuilder()
            .setPolicy(policy.toByteString())
            .setApproval(ByteString.copyFrom(approval));
    StoreArgument.await(new StoreClient(proxy).write(Command.newBuilder().setSetPolicy(change)));
  }
}
