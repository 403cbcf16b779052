package dev.lockstep.cli.ledger;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.apps.ledger.LedgerQuota;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.config.Units;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep ledger quota} command. */
@Command(
    name = "quota",
    description = "Show or change the quota of the ledger's archive.",
    mixinStandardHelpOptions = true)
@NullMarked
final class LedgerQuotaCommand implements Callable<Integer> {
  private static final int MAX_FILE_BYTES = 64 << 10;

  @Mixin private GroupArgument group;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SIZE",
      description = "The new quota, such as 100GiB. DIR must hold a founding manager's key.")
  private @Nullable String size;

  @Option(
      names = "--approvals",
      paramLabel = "FILE",
      description =
          "Collects the signatures of several managers. Each runs the command with the same SIZE,"
              + " and passes the file on. The last one changes the quota.")
  private @Nullable Path file;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  LedgerQuotaCommand() {}

  @Override
  public Integer call() throws IOException {
    if (size == null && file != null) {
      throw new IOException("--approvals needs the new SIZE");
    }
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
        say(
            "The ledger uses %d bytes, %.1f%% of its quota of %s.",
            now.usedBytes(), now.usedBytes() * 100.0 / now.bytes(), Units.SIZE.format(now.bytes()));
      }
    }
    return 0;
  }

  /** Returns false if more managers have to approve. */
  private boolean change(ServiceProxy proxy, long bytes) throws IOException {
    ClusterDirectory directory = ClusterDirectory.open(group.directory());
    ManagerApprovals managers = new ManagerApprovals(directory.cluster());
    LedgerQuota current = LedgerQuota.read(proxy);
    if (bytes < current.usedBytes()) {
      throw new CommandFailure(
          "the ledger already uses %d bytes, which is more than %s; give a larger SIZE"
              .formatted(current.usedBytes(), size));
    }
    byte[] statement = current.statement(bytes);
    if (managers.extend(statement, new byte[0], directory.managerKeys()).length == 0) {
      throw new CommandFailure(directory.path() + " holds no key of a founding manager");
    }
    byte[] approval;
    try {
      approval = managers.extend(statement, collected(), directory.managerKeys());
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file + " does not hold approvals of this SIZE, or the quota was changed since", e);
    }
    int missing = managers.missing(approval);
    if (missing == 0) {
      current.replace(proxy, bytes, approval);
      return true;
    } else if (file == null) {
      throw new CommandFailure(
          "the quota needs " + missing + " more of the managers; add --approvals FILE");
    }
    try (PendingFile out = new PendingFile(file, true)) {
      out.writer().write(HexFormat.of().formatHex(approval) + "\n");
      out.commit();
    }
    say("The quota is not changed yet: pass %s on to %d more of the managers.", file, missing);
    return false;
  }

  /** The file is hex digits. Whatever an editor or a mail program adds to them is skipped. */
  private byte[] collected() throws IOException {
    if (file == null || !Files.exists(file)) {
      return new byte[0];
    }
    try (InputStream in = TrustOptions.open(file)) {
      String digits =
          new String(in.readNBytes(MAX_FILE_BYTES), ISO_8859_1).replaceAll("\\P{XDigit}", "");
      if (digits.isEmpty()) {
        throw new IllegalArgumentException("it has no signature");
      }
      return HexFormat.of().parseHex(digits);
    }
  }

  private void say(String format, Object... values) {
    spec.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
    spec.commandLine().getOut().flush();
  }
}
