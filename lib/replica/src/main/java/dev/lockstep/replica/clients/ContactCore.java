package dev.lockstep.replica.clients;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactServer;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.storage.Environment;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A replica, as its {@link ContactServer} sees it. On the protocol loop. */
@NullMarked
public final class ContactCore implements ContactServer.Core {
  private final ProtocolLoop protocol;
  private final Environment environment;
  private final ReplicaCounters counters;
  private final boolean hasVerifier;
  private QuorumSystem quorums;

  public ContactCore(
      ProtocolLoop protocol,
      Environment environment,
      ReplicaCounters counters,
      boolean hasVerifier) {
    this.protocol = protocol;
    this.environment = environment;
    this.counters = counters;
    this.hasVerifier = hasVerifier;
    quorums = new QuorumSystem(protocol.view(), QuorumRule.STANDARD);
  }

  @Override
  public long now() {
    return environment.nanoTime() / 1000;
  }

  @Override
  public QuorumSystem quorums() {
    View view = protocol.view();
    if (view.id() != quorums.view().id()) {
      quorums = new QuorumSystem(view, QuorumRule.STANDARD);
    }
    return quorums;
  }

  @Override
  public int leader() {
    return protocol.view().leader(protocol.status().regency());
  }

  /**
   * The service's verifier runs on the clients' loops, which a carried call passes only if it is
   * signed. Early replies would wait for the contact's quorum, and a leader that is watched could
   * delay a call before anybody else has seen it.
   */
  @Override
  public boolean suitsContacts() {
    Replica core = protocol.runningOrNull();
    View view = protocol.view();
    Policy policy = view.limits().policy();
    return core != null
        && !hasVerifier
        && (view.requestsAreSigned()
            ? GroupRule.MORE_THROUGH_CONTACTS.holdsIn(view)
                && view.size() <= ContactFrame.MOST_SIGNED_MEMBERS
            : view.size() <= ContactFrame.MOST_MEMBERS)
        && policy.replies() == Policy.Replies.QUORUM
        && !policy.deposesSlowLeader()
        && protocol.status().isSynced()
        && core.inspect().areAllNear();
  }

  @Override
  public void take(ClientId client, Message.ClientRequest message) {
    protocol.onRequests(List.of(new RequestIntake.Incoming(client, message)));
  }

  @Override
  public void count(ContactServer.Event event) {
    counters.count(event);
  }
}
