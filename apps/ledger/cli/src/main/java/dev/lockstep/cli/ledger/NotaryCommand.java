package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.Receipt;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.Outcome;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Generations;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep notary} command. */
@Command(
    name = "notary",
    description = {
      "Rule out double spending, with receipts that anybody can verify.",
      "The notary follows Corda's uniqueness rules, but is not a Corda plug-in."
    },
    subcommands = {NotaryInitCommand.class, NotaryLimitsCommand.class, NotaryResumeCommand.class},
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class NotaryCommand implements Runnable {
  private static final int MAX_SHOWN_CONFLICTS = 10;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  NotaryCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing subcommand");
  }

  @Command(
      name = "commit",
      description = {
        "Consume a transaction's inputs, unless another one has.",
        "The exit code is 0 if it is committed, now or before. After a timeout, run it again."
      },
      mixinStandardHelpOptions = true)
  int commit(
      @Mixin GroupArgument group,
      @Mixin TransactionOptions options,
      @Option(names = "--receipt", paramLabel = "FILE", description = "Where to write the receipt.")
          @Nullable Path file,
      @Option(names = "--force", description = "Replace an existing receipt file.") boolean force,
      @Mixin ReportOption report)
      throws IOException {
    Transaction transaction = options.transaction();
    ClientDirectory client = group.openNotary();
    try (PendingFile out = file == null ? null : new PendingFile(file, force);
        ServiceProxy proxy = group.connect(client)) {
      Outcome outcome = new NotaryClient(new LedgerClient(proxy)).commit(transaction);
      if (!(outcome instanceof Outcome.Committed committed)) {
        throw new CommandFailure("not committed: " + reason(outcome));
      }
      if (out != null) {
        out.writer().write(committed.receipt().toString());
        out.commit();
      }
      report.say("Committed at %s.", committed.time());
      return report.result(
          "time", committed.time().toString(), "index", committed.receipt().index());
    }
  }

  static String reason(Outcome outcome) {
    if (outcome instanceof Outcome.Conflict conflict) {
      int more = conflict.states().size() - MAX_SHOWN_CONFLICTS;
      return conflict.states().stream()
              .limit(MAX_SHOWN_CONFLICTS)
              .map(each ->
                  (each.isReference() ? "reference " : "input ")
                      + consumed(each.state(), each.consumer()))
              .collect(Collectors.joining("; "))
          + (more > 0 ? "; and " + more + " more states are consumed" : "");
    } else if (outcome instanceof Outcome.OutsideWindow outside) {
      return "the group's time, " + outside.time() + ", is outside the window";
    } else if (outcome instanceof Outcome.IdReused) {
      return "this id is committed with other inputs, references or window";
    }
    return outcome instanceof Outcome.Full
        ? "the quota of the notary or of this client is used up; 'lockstep notary limits' raises it"
        : "this client may not commit; 'lockstep grant DIR CLIENT commit' allows that";
  }

  private static String consumed(StateRef state, Digest consumer) {
    return state + " is consumed by the id with the SHA-256 " + TxId.hex(consumer);
  }

  @Command(
      name = "consumed",
      description = "Show whether a state is consumed.",
      mixinStandardHelpOptions = true)
  int show(
      @Mixin GroupArgument group,
      @Parameters(index = "1", paramLabel = "HEX:INDEX", description = "The state.") String text,
      @Mixin ReportOption report)
      throws IOException {
    StateRef state;
    try {
      state = StateRef.parse(text.strip());
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    ClientDirectory client = group.openNotary();
    try (ServiceProxy proxy = group.connect(client)) {
      NotaryClient notary = new NotaryClient(new LedgerClient(proxy));
      ClusterConfig cluster = client.cluster();
      boolean isHeld =
          !Generations.restoresUnderSecondRules(cluster.domains(), cluster.view()).isEmpty()
              && notary.status().isHeld();
      Optional<Digest> consumer = notary.consumed(state);
      if (consumer.isEmpty() && isHeld) {
        throw new CommandFailure(
            "the notary was restored, and cannot tell until 'lockstep notary resume' has run");
      }
      report.say(
          "%s",
          consumer.map(hash -> consumed(state, hash)).orElse(state + " is not consumed") + ".");
      return consumer.isPresent()
          ? report.result("consumed", true, "consumer", TxId.hex(consumer.get()))
          : report.result("consumed", false);
    }
  }

  @Command(
      name = "verify",
      description = {
        "Verify that a transaction is committed, without a connection.",
        "Give all of its inputs and references and its window, from the transaction that you hold:"
            + " the id alone proves nothing about them."
      },
      mixinStandardHelpOptions = true)
  int verify(
      @Mixin TrustOptions trust,
      @Mixin TransactionOptions options,
      @Parameters(paramLabel = "RECEIPT", description = "The file that 'commit' wrote.") Path file,
      @Mixin ReportOption report)
      throws IOException {
    Transaction transaction = options.transaction();
    Receipt receipt = TrustOptions.receipt(file);
    Instant time = trust.verify(receipt, keys -> transaction.verify(receipt, keys));
    int inputs = transaction.inputs().size();
    report.say(
        "%s",
        "Valid: committed by "
            + time
            + (inputs == 0 ? ", but it consumed NO state." : "; states consumed: " + inputs + "."));
    return report.result("time", time.toString(), "consumedStates", inputs);
  }
}
