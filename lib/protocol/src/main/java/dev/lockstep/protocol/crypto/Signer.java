package dev.lockstep.protocol.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.List;

/** Signs with the key of one replica or client. A pure function of the statement. */
public interface Signer {
  Bytes sign(byte[] statement);

  /**
   * A signature for each, in their order, each valid without the others; may take less than to sign
   * one by one.
   */
  default List<Bytes> signAll(List<byte[]> statements) {
    return statements.stream().map(this::sign).toList();
  }
}
