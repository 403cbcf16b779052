package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.Resumption;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.backup.VouchedRestore;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep secret resume} command. */
@Command(
    name = "resume",
    description = {
      "Allow reads after a restore, with the managers' approval.",
      "Check the owners and readers in 'lockstep secret list' first: they are those of the backup's time."
    })
@NullMarked
final class ResumeCommand extends StoreCommand {
  record Resume(Resumption resumption) implements ManagerCommand {
    @Override
    public byte[] statement() {
      return resumption.statement();
    }

    @Override
    public List<String> describe() {
      return List.of("the owners and readers in 'lockstep secret list' may read again");
    }

    @Override
    public void submit(ServiceProxy proxy, byte[] approval) {
      if (!new SecretClient(proxy, Duration.ZERO).resume(resumption, approval)) {
        throw new CommandFailure(
            "the group refused the approval: its managers have changed, or it was restored again");
      }
    }
  }

  @Option(
      names = "--accept-unvouched",
      description =
          "Resume although the restored state rests on one replica's word. If that replica was faulty, it can read and change every secret.")
  private boolean acceptsUnvouched;

  @Mixin private ApprovalOptions approval;

  @Override
  void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
    Optional<Resumption> pending = secrets.pendingResumption();
    if (pending.isPresent()
        && !acceptsUnvouched
        && !VouchedRestore.isRecorded(directory(), pending.get().generation())) {
      throw new CommandFailure(
          "nothing in %s shows that f+1 members stand for the restored state, and no list can show a forged one. Copy '%s' from the folder of the restore if it has that file; or restore again with --compare-with; or give --accept-unvouched"
              .formatted(directory(), VouchedRestore.FILE));
    }
    if (pending.isEmpty()
        || approval.carryOut(directory(), proxy, new Resume(pending.get()), out)) {
      out.println("Secrets can be read.");
    }
  }
}
