package dev.lockstep.client;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.InvocationException;
import dev.lockstep.config.GovernanceCommand;
import dev.lockstep.config.GroupProposal;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.ClientId;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Revokes the clients of the proxy's organisation, and uses the group's proposals. Each method
 * throws {@link InvocationException} if the group refuses.
 *
 * @param proxy knows a view with an access policy
 */
@NullMarked
public record GroupGovernance(ServiceProxy proxy) {
  /** Revokes a client from the next batch on. See {@link GovernanceCommand.Revoke}. */
  public void revoke(ClientId client, Bytes request) {
    send(new GovernanceCommand.Revoke(client, request));
  }

  /** Opens a proposal, or returns the same one if that is open. */
  public GroupProposal propose(boolean isCommand, Bytes body) {
    return send(new GovernanceCommand.Propose(isCommand, body)).get(0);
  }

  /** Returns the proposal with this signature. */
  public GroupProposal approve(long number, Bytes managerKey, Bytes signature) {
    return send(new GovernanceCommand.Approve(number, managerKey, signature)).get(0);
  }

  public void withdraw(long number) {
    send(new GovernanceCommand.Withdraw(number));
  }

  /** The open proposals and the latest approved commands, the oldest first. */
  public List<GroupProposal> proposals() {
    return send(new GovernanceCommand.Show());
  }

  private List<GroupProposal> send(GovernanceCommand command) {
    if (!proxy.view().hasAccessPolicy()) {
      throw new InvocationException(
          InvocationException.Outcome.REFUSED,
          "the group has no access policy yet; run 'lockstep upgrade DIR' first");
    }
    byte[] sent = CallEnvelope.wrap(CallEnvelope.Purpose.GOVERNANCE, "", command.encode());
    GovernanceCommand.Answer answer;
    try {
      answer = GovernanceCommand.Answer.decode(proxy.invokeOrdered(sent));
    } catch (DecodeException e) {
      throw new InvocationException(
          InvocationException.Outcome.EXECUTED,
          "the group's answer cannot be read: " + e.getMessage());
    }
    if (!answer.refusal().isEmpty()) {
      throw new InvocationException(
          InvocationException.Outcome.REFUSED, "the group refuses: " + answer.refusal());
    }
    return answer.proposals();
  }
}
