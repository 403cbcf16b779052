package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactRule;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.RepairRule;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.simulator.SimCrypto;
import java.util.List;

/**
 * What is wrong with the ports of all cores of a run, between each of them and its host: with the
 * storage, which may lie, with the signatures, with what is sent and received. Nothing is, unless a
 * mutant is hunted. The protocol itself has no switch that only a mutant turns.
 *
 * <p>One flaw serves all cores of many runs at the same time, so it must not keep anything.
 */
public interface Flaw {
  Flaw NONE = new Flaw() {};

  /** Which of the records that storage found the core gets to see when it starts. */
  default List<Record> remembered(List<Record> found) {
    return found;
  }

  /** Whether the record gets into storage; if not, it is confirmed all the same. */
  default boolean writes(Record record) {
    return true;
  }

  /** Whether the confirmation of the record waits until it is durable. */
  default boolean waitsFor(Record record) {
    return true;
  }

  /** Whether a checkpoint of others counts as published only once that is on the disk itself. */
  default boolean waitsForPublishing() {
    return true;
  }

  /** What is accepted from a peer in place of damaged data. */
  default RepairRule repairs() {
    return RepairRule.STANDARD;
  }

  /** How replicas and clients guard against contacts. */
  default ContactRule contacts() {
    return ContactRule.STANDARD;
  }

  /** Below which instance the log is really cut. */
  default long truncates(long below) {
    return below;
  }

  /** Whether the service takes up a state only after all that was delivered before. */
  default boolean installsInTurn() {
    return true;
  }

  /** Whether a checkpoint leaves out the batches that were executed tentatively. */
  default boolean checkpointsDeliveredState() {
    return true;
  }

  /** Whether the core is told that the service could not take up a state. */
  default boolean noticesFailedInstalls() {
    return true;
  }

  /** Whether the slice of a restored segment replaces what older segments say about its range. */
  default boolean slicesAreAuthoritative() {
    return true;
  }

  /** What leaves instead of what the core sends; null for nothing. */
  default Message.ReplicaMessage sends(Replica core, int to, Message.ReplicaMessage message) {
    return message;
  }

  /** What a client is told instead of what the core says; null for nothing. */
  default Message.ToClient replies(int replica, Message.ToClient message) {
    return message;
  }

  /** Whether the core decides if the service's pushes leave; if not, they always do. */
  default boolean pushesThroughCore() {
    return true;
  }

  /** Whether a state is attested, given the core's verdict. */
  default boolean attests(boolean allowed) {
    return allowed;
  }

  /** Something that is done with a message before the core gets it. */
  default void receives(Replica core, Message.ReplicaMessage message) {}

  /** The verifier that the core gets. */
  default Verifier verifier(Verifier real) {
    return real;
  }

  /** Whether the service of this replica pushes more than the others at this instance. */
  default boolean diverges(int replica, long instance) {
    return false;
  }

  /** Whether a backup fails that cannot read all of its source. */
  default boolean refusesShortBackups() {
    return true;
  }

  /** Whether a backup after a lost quorum keeps the votes for undecided instances. */
  default boolean backsUpVotes() {
    return true;
  }

  /** Whether a restore asks for f+1 votes before it carries a value. */
  default boolean doubtsLoneVotes() {
    return true;
  }

  /** Whether a restore records the floor for the numbers that clients keep. */
  default boolean recordsFloors() {
    return true;
  }

  /** Whether a restore is a request to the replica; if not, it writes into the data folder. */
  default boolean restoresByRequest() {
    return true;
  }

  /** The batch that the host executes in place of the core's. It may sign for anybody. */
  default Delivery executes(Delivery delivery, SimCrypto crypto) {
    return delivery;
  }

  /** What a checkpoint holds in place of the core's head. */
  default Bytes stores(Bytes head, CodecLimits limits) throws DecodeException {
    return head;
  }

  /** The head that the host installs in place of that of a peer's checkpoint. */
  default Bytes installs(Bytes head, CodecLimits limits) throws DecodeException {
    return head;
  }

  /** Whether the signature of an ACCEPT is checked. */
  default boolean checksAccepts() {
    return true;
  }

  /**
   * Whether a port accepts connections ahead of their handshakes, and dialers give way to a busy
   * one. If not, each connection waits in the kernel for its turn, also after it was given up.
   */
  default boolean drainsKernelQueue() {
    return true;
  }
}
