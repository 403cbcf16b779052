package dev.lockstep.cli.ledger;

import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.protocol.view.RulesVersion;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The group that a command calls: its first argument. */
@NullMarked
final class GroupArgument extends ApplicationArgument {
  /** Made by picocli. */
  GroupArgument() {}

  ClientDirectory openNotary() throws IOException {
    return open(NotaryApplication.PARAMETER, "lockstep notary init");
  }

  /** Refuses what a group under rules version 1 cannot do. The proxy has had an answer. */
  static void requireSecondRules(ServiceProxy proxy) {
    if (proxy.view().rulesVersion() == RulesVersion.FIRST) {
      throw new CommandFailure(
          "this needs rules version 2; 'lockstep view upgrade-rules DIR' switches to it");
    }
  }

  ClientDirectory openLedger() throws IOException {
    return open(GroupExtension.LEDGER, "lockstep init --ledger");
  }
}
