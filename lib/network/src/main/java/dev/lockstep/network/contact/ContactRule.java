package dev.lockstep.network.contact;

import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.network.contact.PassKey.Tag;
import dev.lockstep.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The decisions that make an untrusted contact harmless (RULES 61), as a pure object. */
@NullMarked
public interface ContactRule {
  ContactRule STANDARD = new ContactRule() {};

  /** Whether a replica believes that the client has made a call. */
  default boolean isFromClient(Tag expected, Tag given) {
    return expected.matches(given);
  }

  /** Whether a client believes that a replica has given a reply. */
  default boolean isFromReplica(Tag expected, Tag given) {
    return expected.matches(given);
  }

  /**
   * The followers' stamps that the leader's tag covers. Otherwise a contact could spoil them, and
   * the leader would propose a request that nobody else can vote for.
   */
  default List<Stamp> coveredForLeader(List<Stamp> followers) {
    return followers;
  }

  /**
   * What a tag covers of the reply to a read. Replicas that agree on the result may have reached
   * different instances, so that is left out.
   */
  default Message.Reply coveredOfRead(Message.Reply reply) {
    return new Message.Reply(
        reply.view(),
        reply.session(),
        reply.sequence(),
        reply.requestDigest(),
        reply.outcome(),
        reply.resultDigest(),
        null,
        0);
  }

  /**
   * Whether the reply to a call still goes through its contact.
   *
   * @param recalled the highest counter that the client has recalled
   */
  default boolean isCarried(long counter, long recalled) {
    return counter > recalled;
  }

  /** For how long a client avoids a contact that has delayed a call by so much. */
  default long avoidance(long delay) {
    return 20 * delay;
  }
}
