package dev.lockstep.simulator.check;

import dev.lockstep.config.GovernanceCommand;
import dev.lockstep.config.GovernanceCommand.Answer;
import dev.lockstep.config.GroupProposal;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The proposals of RULES 64. In a run each is a managers' command, and each approval is forged. */
@NullMarked
final class ProposalModel {
  private static final Answer DONE = new Answer("", List.of());

  private final Digest cluster;
  private final TreeMap<Long, GroupProposal> open = new TreeMap<>();
  private long lastNumber;

  ProposalModel(Digest cluster) {
    this.cluster = cluster;
  }

  /** For a caller that has the role which its command needs. */
  Answer execute(GovernanceCommand command, String organisation, long time) {
    open.values().removeIf(each -> Math.abs(time - each.timeMicros()) >= GroupProposal.OPEN_MICROS);
    if (command instanceof GovernanceCommand.Propose propose) {
      return propose(propose.body(), organisation, time);
    } else if (command instanceof GovernanceCommand.Withdraw withdraw) {
      return withdraw(withdraw.number(), organisation);
    } else if (command instanceof GovernanceCommand.Approve approve) {
      return open.containsKey(approve.number())
          ? refused("it is no manager's signature of proposal " + approve.number())
          : notOpen(approve.number());
    }
    return command instanceof GovernanceCommand.Show
        ? new Answer("", List.copyOf(open.values()))
        : DONE;
  }

  private Answer propose(Bytes body, String organisation, long time) {
    List<GroupProposal> own =
        open.values().stream().filter(each -> each.organisation().equals(organisation)).toList();
    List<GroupProposal> same = own.stream().filter(each -> each.body().equals(body)).toList();
    if (!same.isEmpty()) {
      return new Answer("", same);
    } else if (own.size() == GroupProposal.MOST_OPEN) {
      return refused("an organisation has at most " + own.size() + " open proposals");
    }
    GroupProposal made =
        new GroupProposal(
            ++lastNumber,
            organisation,
            time,
            cluster,
            GroupProposal.COMMAND,
            body,
            List.of(),
            false);
    open.put(lastNumber, made);
    return new Answer("", List.of(made));
  }

  private Answer withdraw(long number, String organisation) {
    GroupProposal proposal = open.get(number);
    if (proposal == null) {
      return notOpen(number);
    } else if (!proposal.organisation().equals(organisation)) {
      return refused("only " + proposal.organisation() + " can withdraw its proposal");
    }
    open.remove(number);
    return DONE;
  }

  private static Answer notOpen(long number) {
    return refused("proposal " + number + " is not open");
  }

  private static Answer refused(String reason) {
    return new Answer(reason, List.of());
  }
}
