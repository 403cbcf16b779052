package dev.lockstep.cli.ledger;

import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.config.ClientDirectory;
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

  ClientDirectory openLedger() throws IOException {
    return open(GroupExtension.LEDGER, "lockstep init --ledger");
  }
}
