package dev.lockstep.apps.ledger.notary;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/** A state: one output of a transaction. */
@NullMarked
public record StateRef(TxId transaction, int index) implements Comparable<StateRef> {
  static final int BYTES = Digest.BYTES + Integer.BYTES;

  private static final Comparator<StateRef> ORDER =
      Comparator.comparing((StateRef state) -> state.transaction.value())
          .thenComparingInt(StateRef::index);

  /** Refuses a negative index. */
  public StateRef {
    if (index < 0) {
      throw new IllegalArgumentException(
          "the index of a state is " + index + " but must not be negative");
    }
  }

  /**
   * Reads what {@link #toString} writes.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static StateRef parse(String text) {
    String[] parts = text.split(":", -1);
    if (parts.length != 2
        || !parts[1].matches("[0-9]{1,10}")
        || Long.parseLong(parts[1]) > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "a state is a transaction id, a colon and an index from 0");
    }
    return new StateRef(TxId.parse(parts[0]), Integer.parseInt(parts[1]));
  }

  Encoder encodeTo(Encoder out) {
    return out.digest(transaction.value()).i32(index);
  }

  static StateRef decode(Decoder in) throws DecodeException {
    return new StateRef(new TxId(in.digest()), in.i32());
  }

  @Override
  public int compareTo(StateRef other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return transaction + ":" + index;
  }
}
