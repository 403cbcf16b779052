package dev.lockstep.cli.secret;

import dev.lockstep.apps.secret.Resumption;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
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

/** The {@code lockstep secret resume} command. */
@Command(
    name = "resume",
    description = {
      "Allow reads after a restore, with the managers' approval.",
      "Check the owners and readers in 'lockstep secret list' first: the replica that made the backup could have changed them."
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

  @Mixin private ApprovalOptions approval;

  @Override
  void run(SecretClient secrets, ServiceProxy proxy, PrintWriter out) throws IOException {
    Optional<Resumption> pending = secrets.pendingResumption();
    if (pending.isEmpty()
        || approval.carryOut(directory(), proxy, new Resume(pending.get()), out)) {
      out.println("Secrets can be read.");
    }
  }
}
