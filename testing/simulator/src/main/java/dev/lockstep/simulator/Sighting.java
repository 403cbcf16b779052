package dev.lockstep.simulator;

import dev.lockstep.api.Enrolment;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import java.util.Map;

/**
 * Something that an {@link Observer} sees of a run: only what crosses the border of a correct
 * replica or client, never its inside.
 */
public sealed interface Sighting {
  /** A correct replica (re)starts with what its storage found. */
  record Started(int replica, StartState state) implements Sighting {}

  /** A correct replica crashes; with or without losing its disk or its unsynced data. */
  record Crashed(int replica) implements Sighting {}

  /**
   * A correct replica knows from here on that the state which it took from others is right; what it
   * delivered to a state that was not proved was not reported.
   *
   * @param instance the last one that it delivered
   */
  record Proved(int replica, long instance) implements Sighting {}

  /** The session table of a correct replica after the instance hashes to this; now and then. */
  record Sessions(int replica, long instance, Digest hash) implements Sighting {}

  /** The same of the replies that it holds, which are in its checkpoints too. */
  record Replies(int replica, long instance, Digest hash) implements Sighting {}

  /**
   * A correct replica has its log truncated.
   *
   * @param checkpoint instance of the oldest checkpoint that it keeps, or 0
   * @param firstDecision the first that it keeps for sure
   */
  record Truncated(int replica, long checkpoint, long firstDecision) implements Sighting {}

  /** The log of a correct replica was damaged, so its next start may lack any decision. */
  record Damaged(int replica) implements Sighting {}

  /** A correct replica hands a message to its channel (it may still be lost). */
  record Sent(int from, int to, Message.ReplicaMessage message) implements Sighting {}

  /** A message reaches a correct replica, just before it handles it. */
  record Received(int from, int to, Message.ReplicaMessage message) implements Sighting {}

  /** A correct replica hands a record to storage. */
  record Persisting(int replica, long ticket, Record record) implements Sighting {}

  /** Storage confirmed every record up to the ticket to a correct replica. */
  record Persisted(int replica, long ticket) implements Sighting {}

  /**
   * A correct replica delivers a batch to its service.
   *
   * @param isFast whether it does so before it has the certificate (RULES 66)
   */
  record Delivered(int replica, Delivery delivery, boolean isFast) implements Sighting {
    public Delivered(int replica, Delivery delivery) {
      this(replica, delivery, false);
    }
  }

  /** The service of a correct replica executed a batch; hash of its whole state afterwards. */
  record Executed(int replica, long instance, Digest stateHash) implements Sighting {}

  /** A correct replica would sign a note about its service's state after the instance. */
  record Attested(int replica, long instance, Digest stateHash) implements Sighting {}

  /** A correct replica answers a client. */
  record Replied(int replica, ClientId client, Message.ToClient message) implements Sighting {}

  /** A correct replica's wall clock at this moment, reported when it starts and when it is set. */
  record Clock(int replica, long wallMicros) implements Sighting {}

  /** What a correct replica holds for others after it handled an event. */
  record Held(int replica, int openInstances, int mostSponsored, int pendingRequests)
      implements Sighting {}

  /**
   * So long the protocol's thread of a correct replica worked for the messages of a peer within a
   * second, beyond taking them from their channel.
   */
  record Worked(int replica, int peer, long micros) implements Sighting {}

  /**
   * A request came into being: by a correct client, or by a Byzantine one (any of its variants).
   */
  record Issued(ClientId client, boolean correct, Request request) implements Sighting {}

  /** A correct client starts an operation (call ids are unique in the run). */
  record Invoked(ClientId client, long call, boolean read, Bytes operation) implements Sighting {}

  /** A correct client has the result of an operation. */
  record Returned(ClientId client, long call, Bytes result) implements Sighting {}

  /**
   * A correct client was told that an operation was not executed and never will be; then its
   * outcome is {@link Unknown} to those who do not ask.
   */
  record Denied(ClientId client, long call) implements Sighting {}

  /** A correct client was told, or concluded, that the outcome of an operation stays unknown. */
  record Unknown(ClientId client, long call) implements Sighting {}

  /** A correct client accepts a push and hands it to its application. */
  record Pushed(ClientId client, Message.Push push) implements Sighting {}

  /** A correct replica knows that this view orders the instances from its first on. */
  record ViewKnown(int replica, View view) implements Sighting {}

  /** A correct client believes that the group has, or had, this view. */
  record Followed(ClientId client, View view) implements Sighting {}

  /** A correct replica stopped itself: more than f faults, or a contradiction in its own state. */
  record Halted(int replica, String reason) implements Sighting {}

  /**
   * A correct replica concluded that its effects differ from those of the others, from this
   * instance on.
   */
  record Diverged(int replica, long instance) implements Sighting {}

  /** All transient faults are over from here on; Byzantine replicas go on. */
  record Healed() implements Sighting {}

  /**
   * After that, a correct member still repairs its files or proves a state, and cannot take part.
   */
  record Repairing() implements Sighting {}

  /**
   * The state of the group, several times per timeout after the network has healed.
   *
   * @param isCalm whether every correct member has recovered, and every earlier call has ended
   * @param timeout the longest that a correct member waits for a leader now, in microseconds
   */
  record Polled(boolean isCalm, long timeout) implements Sighting {}

  /** A correct replica has a reason of its own to replace this leader. */
  record Suspected(int replica, long regency, int leader) implements Sighting {}

  /** A correct replica finds this leader slower than the policy expects. */
  record Complained(int replica, int leader) implements Sighting {}

  /** A correct replica begins a higher regency. */
  record Installed(int replica) implements Sighting {}

  /** A correct replica has had its service run ahead, or roll back, to this instance. */
  record RanAhead(int replica, long instance) implements Sighting {}

  /** An unordered read reaches a correct replica. */
  record ReadArrived(int replica, Digest request) implements Sighting {}

  /** The service of a correct replica executes a read, on this state after this instance. */
  record ReadServed(int replica, Digest request, Digest result, long instance, Digest stateHash)
      implements Sighting {}

  /** A message reaches a correct client, just before it handles it. */
  record Heard(ClientId client, int replica, Message.ToClient message) implements Sighting {}

  /** With this reply, a correct client has enough for the result of the request. */
  record Completed(ClientId client, Message.Reply reply) implements Sighting {}

  /** A process of a correct client begins to listen for pushes, and its predecessor has ended. */
  record Listens(ClientId client) implements Sighting {}

  /** A correct client tells its application that it may have missed pushes. */
  record PushesMissed(ClientId client) implements Sighting {}

  /** The managers have signed a valid change, or have seen its view in force. */
  record Changing(boolean isDone) implements Sighting {}

  /** The connections of this client prove these claims. */
  record Enrolled(ClientId client, Endorsement certificate) implements Sighting {}

  /**
   * Under an access policy, the service of a correct replica has got these commands of a batch.
   *
   * @param callers by the commands' positions
   */
  record Admitted(int replica, long instance, Map<Integer, Enrolment> callers)
      implements Sighting {}

  /** An organisation's client accepts this result of an ordered request with one command. */
  record Answered(Request request, Bytes result) implements Sighting {}

  /** The run is over. */
  record Ended() implements Sighting {}

  /** The service of a correct replica has this deadline, which is so far after its last batch. */
  record DeadlineSet(long micros, long aheadMicros) implements Sighting {}
}
