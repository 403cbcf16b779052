package dev.lockstep.apps.ledger.notary;

import dev.lockstep.apps.ledger.Entry;
import dev.lockstep.apps.ledger.Receipt;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What the notary is asked to commit. It has exactly one encoding, so a verifier can make the
 * command again from the transaction that it holds.
 *
 * @param inputs the states that it consumes; sorted by the constructor
 * @param references states that must not be consumed yet, and stay so; sorted too
 */
@NullMarked
public record Transaction(
    TxId id, List<StateRef> inputs, List<StateRef> references, TimeWindow window) {
  /** Inputs and references together. */
  public static final int MAX_STATES = 9_999;

  /**
   * Throws {@link IllegalArgumentException} for too many states, and for one that is named twice.
   */
  public Transaction {
    int count = inputs.size() + references.size();
    if (count > MAX_STATES) {
      throw new IllegalArgumentException(
          "a transaction names " + count + " states but may name at most " + MAX_STATES);
    }
    inputs = inputs.stream().sorted().toList();
    references = references.stream().sorted().toList();
    Set<StateRef> seen = new HashSet<>(inputs.size());
    for (List<StateRef> states : List.of(inputs, references)) {
      for (StateRef state : states) {
        if (!seen.add(state)) {
          throw new IllegalArgumentException("the state " + state + " is named twice");
        }
      }
    }
  }

  /** The command that commits it. */
  public byte[] command() {
    Encoder out = NotaryWire.Request.COMMIT.start().digest(id.value());
    out.i64(window.fromMicros()).i64(window.untilMicros());
    for (List<StateRef> states : List.of(inputs, references)) {
      out.i32(states.size());
      states.forEach(state -> state.encodeTo(out));
    }
    return out.toByteArray();
  }

  /** Reads what follows the first two bytes of a command. */
  static Transaction decode(Decoder in) throws DecodeException {
    TxId id = new TxId(in.digest());
    TimeWindow window = new TimeWindow(in.i64(), in.i64());
    List<StateRef> inputs = in.list(MAX_STATES, StateRef.BYTES, "inputs", StateRef::decode);
    List<StateRef> references = in.list(MAX_STATES, StateRef.BYTES, "references", StateRef::decode);
    in.end();
    Transaction read = new Transaction(id, inputs, references, window);
    if (!read.inputs.equals(inputs) || !read.references.equals(references)) {
      throw in.refuse("the states are not sorted");
    }
    return read;
  }

  /**
   * Checks offline that the notary has committed this transaction, with exactly these inputs,
   * references and window.
   *
   * @return a time by which it was committed; the very time, unless the receipt is of a repetition
   * @throws VerificationException with the reason if the receipt does not prove that
   */
  public Instant verify(Receipt receipt, Trust trust) {
    Entry entry = receipt.verify(trust);
    if (entry.isBlinded()) {
      throw new VerificationException(
          "the receipt's entry is blinded; get a receipt from the client that committed it");
    }
    byte[] command = command();
    if (!entry.isCall(command, NotaryWire.Status.COMMITTED.alone())
        && !entry.isCall(command, NotaryWire.Status.REPEATED.alone())) {
      throw new VerificationException(
          "the receipt does not show a commit of this id with these inputs, references and window");
    }
    return entry.time();
  }
}
