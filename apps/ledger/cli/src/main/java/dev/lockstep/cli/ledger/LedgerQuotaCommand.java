package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.LedgerQuota;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.Units;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code lockstep ledger quota} command. */
@Command(
    name = "quota",
    description = "Show or change the quota of the ledger's archive.",
    mixinStandardHelpOptions = true)
@NullMarked
final class LedgerQuotaCommand implements Callable<Integer> {
  /** The command for the quota and the serial of {@link LedgerQuota#proposedBy}. */
  record SetQuota(LedgerQuota wanted) implements ManagerCommand {
    @Override
    public byte[] statement() {
      return wanted.statement(wanted.bytes());
    }

    @Override
    public List<String> describe() {
      return List.of("ledger quota " + Units.SIZE.format(wanted.bytes()));
    }

    @Override
    public void submit(ServiceProxy proxy, byte[] approval) {
      wanted.replace(proxy, wanted.bytes(), approval);
    }
  }

  @Mixin private GroupArgument group;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SIZE",
      description = "The new quota, such as 100GiB. It needs the managers' approval.")
  private @Nullable String size;

  @Mixin private ApprovalOptions approval;

  @Mixin private ReportOption report;

  /** Made by picocli. */
  LedgerQuotaCommand() {}

  @Override
  public Integer call() throws IOException {

    long bytes;
    try {
      bytes = size == null ? 0 : LedgerQuota.parse("SIZE", size);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    ClientDirectory client = group.openLedger();
    try (ServiceProxy proxy = group.connect(client)) {
      if (size == null || change(proxy, bytes)) {
        LedgerQuota now = LedgerQuota.read(proxy);
        report.say(
            "The ledger uses %d bytes, %.1f%% of its quota of %s.",
            now.usedBytes(), now.usedBytes() * 100.0 / now.bytes(), Units.SIZE.format(now.bytes()));
        return report.result("state_bytes", now.usedBytes(), "quota_bytes", now.bytes());
      }
    }
    return report.result("pending", true);
  }

  /** Returns false if more managers have to approve. */
  private boolean change(ServiceProxy proxy, long bytes) throws IOException {
    LedgerQuota current = LedgerQuota.read(proxy);
    if (bytes < current.usedBytes()) {
      throw new CommandFailure(
          "the ledger already uses %d bytes, which is more than %s; give a larger SIZE"
              .formatted(current.usedBytes(), size));
    }
    return approval.carryOut(
        group.directory(),
        proxy,
        new SetQuota(new LedgerQuota(current.serial(), bytes, 0)),
        report.text());
  }
}
