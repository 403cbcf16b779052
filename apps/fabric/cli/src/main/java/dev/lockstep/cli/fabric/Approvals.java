package dev.lockstep.cli.fabric;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.Operator;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullMarked;

/** What the commands share that approve something for the nodes of a folder. */
@NullMarked
final class Approvals {
  private Approvals() {}

  /** Work that needs the group. */
  @FunctionalInterface
  interface Work {
    void run(Operator operator) throws IOException;
  }

  /** Does the work. A group that does not answer is a failure, not bad input. */
  static int with(FabricFolder folder, Work work) throws IOException {
    try (Operator operator = new Operator(folder)) {
      work.run(operator);
      return 0;
    } catch (IOException e) {
      if (e.getCause() instanceof ExecutionException) {
        throw new CommandFailure(e.getMessage() + "; see 'lockstep status'");
      }
      throw e;
    }
  }

  /**
   * Approves, and prints what came of it.
   *
   * @param done the sentence for a proposal that is in effect
   */
  static void approve(Operator operator, Proposal proposal, PrintWriter out, String done)
      throws IOException {
    Outcome outcome = operator.approve(proposal);
    if (!outcome.isAccepted()) {
      throw new CommandFailure("the nodes refuse: " + outcome.text());
    }
    if (outcome.kind() == Outcome.Kind.PENDING) {
      out.println("Waiting for other organisations: " + outcome.text() + ".");
    } else {
      out.println(outcome.text().isEmpty() ? done : "Done: " + outcome.text() + ".");
    }
    out.flush();
  }

  /** Approves a change of the nodes, and prints what it waits for. */
  static int changeNodes(Path directory, Proposal proposal, PrintWriter out) throws IOException {
    return with(
        FabricFolder.open(directory),
        operator -> {
          approve(operator, proposal, out, "The change is approved.");
          ConsortiumReport.of(operator).waiting().forEach(out::println);
          out.flush();
        });
  }
}
