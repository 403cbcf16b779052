package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.CallReceipt;
import dev.lockstep.apps.ledger.Entry;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.Receipt;
import dev.lockstep.apps.ledger.TypedReceipts;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.cli.input.FileHash;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.typed.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep ledger} command. */
@Command(
    name = "ledger",
    description = {
      "Get and verify receipts of a group that 'init --ledger' made.",
      "The formats are those of transparency logs: RFC 6962 and C2SP."
    },
    subcommands = {
      LedgerMirrorCommand.class,
      LedgerAuditCommand.class,
      LedgerQuotaCommand.class,
      LedgerAuditorsCommand.class
    },
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class LedgerCommand implements Runnable {
  private static final String SUFFIX = ".tlog-proof";
  private static final String READABLE = ".receipt";
  private static final int REFUSED = 3;
  private static final String FORCE = "Replace an existing receipt file.";

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  LedgerCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing subcommand");
  }

  @Command(
      name = "append",
      description = "Record the SHA-256 of a file, and write its receipt to FILE.tlog-proof.",
      mixinStandardHelpOptions = true)
  int append(
      @Mixin GroupArgument group,
      @Parameters(
              index = "1",
              paramLabel = "FILE",
              description = "Only its hash leaves this machine.")
          Path file,
      @Option(names = "--force", description = FORCE) boolean force,
      @Mixin ReportOption report)
      throws IOException {
    ClientDirectory client = group.openLedger();
    byte[] hash = FileHash.sha256(file);
    Path target = Path.of(file + SUFFIX);
    try (PendingFile out = new PendingFile(target, force);
        ServiceProxy proxy = group.connect(client)) {
      LedgerClient ledger = new LedgerClient(proxy);
      long index = ledger.append(hash);
      report.say("Entry %d records %s.", index, file);
      return write(ledger.receipt(index), out, target, report);
    }
  }

  @Command(
      name = "receipt",
      description = "Write a receipt for an entry, signed by the current members.",
      mixinStandardHelpOptions = true)
  int receipt(
      @Mixin GroupArgument group,
      @Parameters(
              index = "1",
              paramLabel = "INDEX",
              description = "The number of the entry, from 0. With --event, the event's position.")
          long index,
      @Option(
              names = "--event",
              paramLabel = "LOG",
              description = "Write a readable receipt for an event of this log of a typed service.")
          @Nullable String log,
      @Option(
              names = "--out",
              paramLabel = "FILE",
              description =
                  "Where to write it (default: INDEX.tlog-proof, or INDEX.receipt for a readable one).")
          @Nullable Path file,
      @Option(
              names = "--renew",
              paramLabel = "RECEIPT",
              description =
                  "An earlier receipt for another client's entry, whose opening the new one keeps.")
          @Nullable Path earlier,
      @Option(names = "--force", description = FORCE) boolean force,
      @Mixin ReportOption report)
      throws IOException {
    ClientDirectory client = group.openLedger();
    CallReceipt readable = earlier == null ? null : TrustOptions.callReceipt(earlier).orElse(null);
    if (log != null && earlier != null) {
      throw new ParameterException(spec.commandLine(), "--event cannot be combined with --renew");
    } else if (readable != null && readable.index() != index) {
      throw new IOException(earlier + " is for entry " + readable.index());
    }
    Path target =
        file != null
            ? file
            : Path.of(index + (log == null && readable == null ? SUFFIX : READABLE));
    try (PendingFile out = new PendingFile(target, force);
        ServiceProxy proxy = group.connect(client)) {
      if (log != null) {
        return write(new TypedReceipts(proxy).ofEvent(log, index), out, target, report);
      } else if (readable != null) {
        return write(new TypedReceipts(proxy).renew(readable), out, target, report);
      }
      Receipt receipt = new LedgerClient(proxy).receipt(index);
      return write(
          earlier == null ? receipt : receipt.renewing(TrustOptions.receipt(earlier)),
          out,
          target,
          report);
    } catch (IndexOutOfBoundsException | RefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Command(
      name = "restores",
      description = "Show where each restore has cut the ledger.",
      mixinStandardHelpOptions = true)
  int restores(@Mixin GroupArgument group, @Mixin ReportOption report) throws IOException {
    List<Map<String, Object>> cuts = new ArrayList<>();
    ClientDirectory client = group.openLedger();
    Domains domains = client.cluster().domains();
    if (domains.restored().isEmpty()) {
      report.say("The ledger was never restored.");
      return report.result("restores", cuts);
    }
    try (ServiceProxy proxy = group.connect(client)) {
      LedgerClient ledger = new LedgerClient(proxy);
      for (int i = 0; i < domains.restored().size(); i++) {
        long instance = domains.restored().get(i).after();
        String origin =
            NoteKey.prefix(new Domains(domains.founding(), domains.restored().subList(0, i)).now())
                + "ledger";
        long kept = ledger.sizeAfter(instance);
        report.say(
            "Of %s, the first %d entries were kept, up to instance %d.", origin, kept, instance);
        cuts.add(Json.fields("origin", origin, "entries", kept, "instance", instance));
      }
    }
    return report.result("restores", cuts);
  }

  private static int write(CallReceipt receipt, PendingFile out, Path target, ReportOption report)
      throws IOException {
    out.writer().write(receipt.toString());
    out.commit();
    report.say("The receipt is in %s.", target);
    return report.result("index", receipt.index(), "blinded", false, "receipt", target.toString());
  }

  private int write(Receipt receipt, PendingFile out, Path target, ReportOption report)
      throws IOException {
    out.writer().write(receipt.toString());
    out.commit();
    report.say("The receipt is in %s.", target);
    if (receipt.isBlinded()) {
      report.say(
          "It is blinded, because this client is neither the entry's caller nor an auditor.");
    }
    return report.result(
        "index", receipt.index(), "blinded", receipt.isBlinded(), "receipt", target.toString());
  }

  @Command(
      name = "verify",
      description = {
        "Verify a receipt, without a connection.",
        "The exit code is 0 if it is valid, 1 if it is not, and 2 if a file is malformed. It is 3 for a valid receipt of a typed call that was refused."
      },
      mixinStandardHelpOptions = true)
  int verify(
      @Mixin TrustOptions trust,
      @Parameters(
              paramLabel = "RECEIPT",
              description = "A .tlog-proof file, or the receipt of a typed call or event.")
          Path file,
      @Option(
              names = "--file",
              paramLabel = "FILE",
              description = "The appended file that it must be for.")
          @Nullable Path appended,
      @Option(
              names = "--command",
              paramLabel = "FILE",
              description = "The command that the service must have executed.")
          @Nullable Path command,
      @Option(
              names = "--result",
              paramLabel = "FILE",
              description = "The result that the command must have had.")
          @Nullable Path result,
      @Mixin ReportOption report)
      throws IOException {
    boolean compares = appended != null || command != null || result != null;
    CallReceipt readable = TrustOptions.callReceipt(file).orElse(null);
    if (readable != null && compares) {
      throw new ParameterException(
          spec.commandLine(),
          "this receipt holds its call, so leave out --file, --command and --result");
    } else if (readable != null) {
      return show(trust.verify(readable.index() + " --renew " + file, readable::verify), report);
    }
    Receipt receipt = TrustOptions.receipt(file);
    Entry entry = trust.verify(receipt, receipt::verify);
    if (entry.isBlinded() && compares) {
      throw new VerificationException(
          "the receipt's entry is blinded; get a receipt from its caller or an auditor");
    } else if (entry.kind() == Entry.Kind.ENROLMENT && compares) {
      throw new VerificationException(
          "the receipt is for a caller's enrolment, not for a command or an appended file");
    }
    boolean isCall = entry.kind() == Entry.Kind.CALL;
    if (isCall && appended != null) {
      throw new VerificationException("the receipt is for a command, not for an appended file");
    } else if (!isCall && (command != null || result != null)) {
      throw new VerificationException(
          "the receipt is for an appended file, so no command was executed; compare it with --file");
    }
    String commandLine = compare(entry.commandHash(), isCall ? command : appended);
    String resultLine = compare(entry.resultHash(), result);

    report.say(
        "Valid: entry %d, ordered at %s for client %s.",
        receipt.index(), entry.time(), ClientNames.show(entry.context().client()));
    String subject =
        switch (entry.kind()) {
          case CALL -> "command";
          case APPEND -> "file";
          case ENROLMENT -> "enrolment";
        };
    report.say(
        "  %s %s",
        subject,
        entry.isBlinded()
            ? "blinded: only a receipt of its caller or an auditor shows it"
            : commandLine);
    if (isCall && !entry.isBlinded()) {
      report.say("  result %s", resultLine);
    }
    return report.result(
        "index",
        receipt.index(),
        "time",
        entry.time().toString(),
        "client",
        ClientNames.show(entry.context().client()),
        "kind",
        isCall ? "command" : "file",
        "hash",
        entry.isBlinded() ? null : HexFormat.of().formatHex(entry.commandHash().array()),
        "resultHash",
        entry.isBlinded() ? null : HexFormat.of().formatHex(entry.resultHash().array()));
  }

  private static int show(CallReceipt proven, ReportOption report) {
    report.say("%sThe group has signed this.", proven.words());
    report.result(
        "refused",
        proven.isRefused(),
        "index",
        proven.index(),
        "time",
        proven.time().toString(),
        "method",
        proven.method(),
        "argument",
        proven.argument(),
        "result",
        proven.result(),
        "client",
        ClientNames.show(proven.client()),
        "organisation",
        proven.caller().organisation(),
        "name",
        proven.caller().name(),
        "user",
        proven.caller().user());
    return proven.isRefused() ? REFUSED : 0;
  }

  private static String compare(Bytes recorded, @Nullable Path file) throws IOException {
    if (file != null && !Arrays.equals(recorded.array(), FileHash.sha256(file))) {
      throw new VerificationException("the receipt is not for " + file + ": its hash differs");
    }
    return "SHA-256 "
        + HexFormat.of().formatHex(recorded.array())
        + (file == null ? ", not compared with any file" : ", as " + file + " has");
  }
}
