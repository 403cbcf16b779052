package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.EarlierViewException;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.MirrorReader;
import dev.lockstep.apps.ledger.TreeHead;
import dev.lockstep.apps.ledger.notary.LaterCommits;
import dev.lockstep.apps.ledger.notary.NotaryChange;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.NotaryStatus;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.Generations;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.report.ProgressLines;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep notary resume} command. */
@Command(
    name = "resume",
    description = {
      "Let a restored notary commit again. It needs the managers' approval.",
      "The notary first takes the commits since the backup from a mirror. After --propose and"
          + " 'view submit', or after an interruption, run the command again to send them."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class NotaryResumeCommand implements Callable<Integer> {
  @Mixin private GroupArgument group;

  @Option(
      names = "--mirror",
      paramLabel = "OUT",
      description = "What 'ledger mirror --commands' wrote before the restore.")
  private @Nullable Path mirror;

  @Option(
      names = "--trust",
      paramLabel = "FILE",
      description = "A trust file from before the restore, of any age since the previous one.")
  private @Nullable Path trustFile;

  @Option(names = "--view", paramLabel = "N", description = TrustOptions.VIEW)
  private @Nullable Integer view;

  @Option(
      names = "--accept-loss",
      description =
          "Resume without a mirror, or with one that cannot have all commits. The states that the missing commits consumed can be spent again.")
  private boolean acceptsLoss;

  @Mixin private ApprovalOptions approval;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  NotaryResumeCommand() {}

  /** The commands of an import, and what the managers are told of it. */
  private record Import(List<byte[]> parts, String description) {}

  @Override
  public Integer call() throws IOException {
    if ((mirror == null) != (trustFile == null) || (mirror == null && !acceptsLoss)) {
      throw new IOException(
          "give --mirror and --trust, or --accept-loss if no mirror has the commits since the backup");
    }
    ClientDirectory client = group.openNotary();
    PrintWriter out = spec.commandLine().getOut();
    try (ServiceProxy proxy = group.connect(client)) {
      NotaryStatus status = NotaryLimitsCommand.status(proxy);
      if (!status.isHeld()) {
        throw new CommandFailure("the notary commits already; it waits only after a restore");
      }
      Import later =
          mirror == null || trustFile == null
              ? new Import(List.of(), "no mirror")
              : read(
                  mirror, TrustOptions.read(trustFile, view, spec.commandLine().getErr()), proxy);
      List<Digest> hashes = later.parts.stream().map(Digest::hash).toList();
      int next = hashes.indexOf(status.nextPart());
      if (next < 0) {
        NotaryChange resume =
            new NotaryChange.Resume(
                status.serial() + 1,
                hashes.isEmpty() ? Digest.ZERO : hashes.get(0),
                later.description);
        if (!approval.carryOut(group.directory(), proxy, new NotaryChangeCommand(resume), out)) {
          return 0;
        }
      }
      NotaryClient notary = new NotaryClient(new LedgerClient(proxy));
      later.parts.subList(Math.max(0, next), hashes.size()).forEach(notary::importPart);
      out.printf(
              "The notary commits again, with %s. Any other state that was consumed after the backup can be spent again.%nThe next restore needs a new trust file and a new mirror: run 'lockstep trust' and 'lockstep ledger mirror --commands'.%n",
              later.description)
          .flush();
      return 0;
    }
  }

  private Import read(Path from, Trust trust, ServiceProxy proxy) throws IOException {
    Trust now = proxy.trust();
    if (!trust.fingerprint().equals(now.fingerprint()) || trust.prefix().equals(now.prefix())) {
      throw new IOException("--trust must name this notary's trust file from before the restore");
    }
    LaterCommits commits =
        new LaterCommits(
            Generations.commonInstances(trust.domains(), now.domains()), proxy.maxOperationBytes());
    TreeHead head;
    try {
      head =
          MirrorReader.read(
              from,
              trust,
              commits::add,
              ProgressLines.counting(spec.commandLine().getErr(), "entries"));
    } catch (EarlierViewException e) {
      throw new IOException(TrustOptions.remedies(e, "Use a newer mirror"), e);
    } catch (VerificationException e) {
      throw new CommandFailure(
          from
              + " does not fit --trust: "
              + e.getMessage()
              + ". Give a mirror from before the restore, with a trust file of the same origin");
    } catch (UncheckedIOException e) {
      throw new IOException(
          Objects.requireNonNull(e.getCause()).getMessage()
              + "; --mirror needs a whole mirror with commands",
          e);
    }
    String gap = gap(trust, now, commits);
    if (gap != null && !acceptsLoss) {
      throw new CommandFailure(
          from
              + " "
              + gap
              + ", so commits may be missing; use another mirror, or add --accept-loss");
    }
    return new Import(
        commits.commands(),
        "%d %s from the %d entries of %sledger%s"
            .formatted(
                commits.count(),
                commits.count() == 1 ? "commit" : "commits",
                head.size(),
                trust.prefix(),
                commits.end().map(time -> ", which end at " + time).orElse("")));
  }

  /** Why the mirror is known not to cover the time up to the restore, or null. */
  private static @Nullable String gap(Trust mirrored, Trust now, LaterCommits commits) {
    if (!Generations.lastEnded(now.domains(), mirrored.domains().now())) {
      return "is not of the ledger that the last restore ended";
    } else if (commits.end().isEmpty()) {
      return "has nothing that is newer than the backup";
    }
    return Generations.restoresUnderSecondRules(mirrored.domains(), now.viewAt(0)).stream()
            .anyMatch(after -> after >= commits.resumedAt())
        ? "ends before that ledger had resumed from a restore of its own"
        : null;
  }
}
