package dev.lockstep.cli.ledger;

import dev.lockstep.api.Executable;
import dev.lockstep.apps.ledger.Audit;
import dev.lockstep.apps.ledger.EarlierViewException;
import dev.lockstep.apps.ledger.TreeHead;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.ServiceObjects;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Generations;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ViewApprovals;
import dev.lockstep.report.ProgressLines;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep ledger audit} command. */
@Command(
    name = "audit",
    description = {
      "Execute all commands of a mirror again, and compare their results with the ledger.",
      "It needs no connection. The exit code is 1 at the first result that differs, and 2 if"
          + " the mirror is damaged or its signers have left."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class LedgerAuditCommand implements Callable<Integer> {
  @Parameters(paramLabel = "OUT", description = "The folder that 'ledger mirror --commands' wrote.")
  private Path folder;

  @Mixin private TrustOptions trustOptions;

  @Option(
      names = "--service",
      paramLabel = "NAME|CLASS",
      description =
          "The service that the group runs, as for 'lockstep up'. Not needed for a notary.")
  private @Nullable String service;

  @Option(names = "--classpath", paramLabel = "PATH", description = "The class path of that class.")
  private String classpath = "";

  @Mixin private ReportOption report;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  LedgerAuditCommand() {}

  @Override
  public Integer call() throws IOException {
    Trust trust = trustOptions.read();
    if (!Files.exists(folder.resolve("cluster.yaml"))) {
      throw new IOException(
          folder + " has no commands; 'lockstep ledger mirror --commands' copies them");
    }
    ClusterConfig cluster = ClusterDirectory.open(folder).cluster();
    if (!NoteKey.prefix(cluster.domains().now()).equals(trust.prefix())) {
      throw new VerificationException(
          "the mirror and the trust file belong to different groups or generations");
    }
    String name =
        Optional.ofNullable(service)
            .or(Applications.extension(cluster)::service)
            .orElseThrow(() -> new IOException("give --service: the one that the group runs"));
    PrintWriter err = spec.commandLine().getErr();
    try (AuditHost host = new AuditHost(cluster, note -> err.printf("%s%n", note).flush())) {
      Executable fresh = ServiceObjects.create(name, classpath, host);
      ViewApprovals guard = new ViewApprovals(cluster);
      guard.prepare(fresh);
      // The first view of a trust file that an older client wrote lacks the version.
      int founded = cluster.view().rulesVersion();
      TreeHead head =
          Audit.run(
              folder,
              trust,
              fresh,
              cluster.view().serviceVersion(),
              (view, instance) -> {
                View before = trust.viewAt(view.firstInstance() - 1);
                guard.enter(
                    instance,
                    Generations.viewOfRequests(cluster.domains(), instance, view, before)
                        .withRulesVersion(founded));
              },
              ProgressLines.counting(err, "entries"));
      report.say("All %d entries are reproduced.", head.size());
      return report.result("entries", head.size());
    } catch (EarlierViewException e) {
      throw new IOException(
          "nothing was audited: "
              + TrustOptions.remedies(e, "'lockstep ledger mirror --commands' has it signed again"),
          e);
    } catch (UncheckedIOException e) {
      throw new IOException(
          Objects.requireNonNull(e.getCause()).getMessage()
              + "; 'lockstep ledger mirror --commands' repairs the mirror",
          e);
    }
  }
}
