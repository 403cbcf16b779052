package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.List;

/**
 * Somebody's signature over something that is known from where it stands.
 *
 * @param by id of a replica, or position of a manager
 */
public record Signed(int by, Bytes signature) {
  /** Most signatures in a list. */
  private static final int MOST = 64;

  private static final int SIGNATURE_BYTES = 512;

  static void putAll(Encoder out, List<Signed> signatures) {
    out.i32(signatures.size());
    signatures.forEach(each -> out.i32(each.by).bytes(each.signature));
  }

  static List<Signed> all(Decoder in) throws DecodeException {
    return in.list(
        MOST,
        4 + 4,
        "signatures",
        each -> new Signed(each.i32(), each.bytes(SIGNATURE_BYTES, "signature")));
  }
}
