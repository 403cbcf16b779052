package dev.lockstep.replica.access;

import dev.lockstep.config.GovernanceCommand;
import dev.lockstep.config.GovernanceCommand.Answer;
import dev.lockstep.config.GroupProposal;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The execution of one {@link GovernanceCommand} (RULES 64). Its refusals are replicated state, so
 * their words must never change.
 */
@NullMarked
final class Governance {
  /** So many approved commands of the managers stay on record. */
  private static final int RECORDED = 64;

  /**
   * Where a command is executed.
   *
   * @param generation the name of the group in what its callers sign
   */
  record Place(View view, long timeMicros, Digest generation, long numberFloor) {}

  private final Place place;
  private final Verifier verifier;
  private final String organisation;
  private final List<GroupProposal> proposals;
  private Revocations revocations;
  private long lastNumber;

  /** For a caller of this organisation, which has the role that its command needs. */
  Governance(GovernanceState before, Place place, Verifier verifier, String organisation) {
    this.place = place;
    this.verifier = verifier;
    this.organisation = organisation;
    revocations = before.revocations();
    lastNumber = before.lastNumber();
    proposals = new ArrayList<>(before.proposals());
    proposals.removeIf(each -> !isRecord(each) && !isOpen(each, place));
  }

  GovernanceState state() {
    return new GovernanceState(revocations, lastNumber, List.copyOf(proposals));
  }

  private static boolean isRecord(GroupProposal proposal) {
    return proposal.isCommand() && proposal.isApproved();
  }

  /** One from a time that the managers have set back since lapses too. */
  private static boolean isOpen(GroupProposal proposal, Place now) {
    return Math.abs(now.timeMicros - proposal.timeMicros()) < GroupProposal.OPEN_MICROS
        && proposal.generation().equals(now.generation)
        && (proposal.isCommand() || proposal.view() == now.view.id());
  }

  Answer execute(GovernanceCommand command) {
    if (command instanceof GovernanceCommand.Revoke revoke) {
      return revoke(revoke.client(), revoke.request());
    } else if (command instanceof GovernanceCommand.Propose propose) {
      return propose(propose.isCommand(), propose.body());
    } else if (command instanceof GovernanceCommand.Approve approve) {
      return open(approve.number())
          .map(found -> approve(found, approve.key(), approve.signature()))
          .orElse(notOpen(approve.number()));
    } else if (command instanceof GovernanceCommand.Withdraw withdraw) {
      return open(withdraw.number()).map(this::withdraw).orElse(notOpen(withdraw.number()));
    }
    return new Answer("", proposals);
  }

  static Answer refused(String reason) {
    return new Answer(reason, List.of());
  }

  private static Answer done(GroupProposal... concerned) {
    return new Answer("", List.of(concerned));
  }

  private static Answer notOpen(long number) {
    return refused("proposal " + number + " is not open");
  }

  private Optional<GroupProposal> open(long number) {
    return proposals.stream().filter(each -> each.number() == number && !isRecord(each)).findAny();
  }

  private Answer revoke(ClientId client, Bytes request) {
    Revocations.Entry entry = new Revocations.Entry(organisation, client, request.length() > 0);
    if (organisation.isEmpty()) {
      return refused("this group has no organisations");
    } else if (entry.isForAll() && !verifier.requested(client, request)) {
      return refused("that client has not signed the request");
    } else if (revocations.contains(entry.id())) {
      return done();
    } else if (revocations.countOf(organisation) >= Revocations.MOST) {
      return refused(
          organisation + " has revoked " + Revocations.MOST + " clients; replace its authority");
    }
    revocations = revocations.with(entry);
    return done();
  }

  private Answer propose(boolean isCommand, Bytes body) {
    ViewChange.Request request = isCommand ? null : ViewChange.Request.decodeOrNull(body);
    if (!isCommand && (request == null || request.change().base() != place.view.id())) {
      return refused("it is no change of view " + place.view.id());
    }
    int view = isCommand ? GroupProposal.COMMAND : place.view.id();
    List<GroupProposal> own =
        proposals.stream()
            .filter(each -> each.organisation().equals(organisation) && !isRecord(each))
            .toList();
    for (GroupProposal known : own) {
      if (known.view() == view && known.body().equals(body)) {
        return done(known);
      }
    }
    if (own.size() >= GroupProposal.MOST_OPEN) {
      return refused("an organisation has at most " + GroupProposal.MOST_OPEN + " open proposals");
    }
    lastNumber = Math.max(lastNumber, place.numberFloor) + 1;
    GroupProposal made =
        new GroupProposal(
            lastNumber,
            organisation,
            place.timeMicros,
            place.generation,
            view,
            body,
            List.of(),
            false);
    proposals.add(made);
    return done(made);
  }

  private Answer approve(GroupProposal proposal, Bytes key, Bytes signature) {
    View.Managers managers = place.view.managers();
    List<Bytes> signers = new ArrayList<>(managers.keys());
    byte[] statement = ManagerApprovals.signed(place.generation, proposal.body().array());
    ViewChange.Request request =
        proposal.isCommand() ? null : ViewChange.Request.decodeOrNull(proposal.body());
    if (request != null) {
      statement = Statements.viewChange(place.generation, request.change().hash());
      signers.addAll(request.change().managers().keys()); // they show that their keys are at hand
    }
    if (!signers.contains(key) || !verifier.key(key, statement, signature)) {
      return refused("it is no manager's signature of proposal " + proposal.number());
    }
    List<GroupProposal.Signature> all = new ArrayList<>(proposal.signatures());
    all.removeIf(each -> !signers.contains(each.key()));
    if (all.stream().noneMatch(each -> each.key().equals(key))) {
      all.add(new GroupProposal.Signature(key, signature, place.timeMicros));
    }
    long approvals = all.stream().filter(each -> managers.keys().contains(each.key())).count();
    GroupProposal signed = proposal.signed(all, approvals >= managers.needed());
    proposals.set(proposals.indexOf(proposal), signed);
    List<GroupProposal> records = proposals.stream().filter(Governance::isRecord).toList();
    if (records.size() > RECORDED) {
      proposals.remove(records.get(records.get(0).equals(signed) ? 1 : 0));
    }
    return done(signed);
  }

  private Answer withdraw(GroupProposal proposal) {
    if (!proposal.organisation().equals(organisation)) {
      return refused("only " + proposal.organisation() + " can withdraw its proposal");
    }
    proposals.remove(proposal);
    return done();
  }
}
