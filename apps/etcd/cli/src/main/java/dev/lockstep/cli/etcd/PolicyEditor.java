package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Changes the store's policy with the approval of the group's managers. */
@NullMarked
final class PolicyEditor {
  @Mixin private ApprovalOptions approval;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  PolicyEditor() {}

  /** Returns the new policy, or nothing if more managers have to approve it. */
  Optional<Policy> change(StoreArgument argument, Consumer<Policy.Builder> edit)
      throws IOException {
    try (ServiceProxy proxy = argument.connect()) {
      Policy.Builder policy = StoreArgument.policy(new StoreClient(proxy)).toBuilder();
      edit.accept(policy.setSerial(policy.getSerial() + 1));
      boolean done =
          approval.carryOut(
              argument.directory(),
              proxy,
              new SetPolicy(policy.build()),
              spec.commandLine().getOut());
      return done ? Optional.of(policy.build()) : Optional.empty();
    }
  }
}
