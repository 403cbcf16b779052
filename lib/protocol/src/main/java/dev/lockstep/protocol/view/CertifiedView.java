package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.List;

/**
 * A view with the signatures of a vote quorum of the view before it (RULES 35): whoever trusts that
 * one can trust this one. In crash mode nobody signs (RULES 4).
 *
 * @param signatures over {@link dev.lockstep.protocol.message.Statements#view}, by id
 */
public record CertifiedView(View view, List<Signed> signatures) {
  /** What the shortest one takes. */
  public static final int LEAST_BYTES = 100;

  public CertifiedView {
    signatures = List.copyOf(signatures);
  }

  public void encodeTo(Encoder out) {
    view.encodeTo(out);
    Signed.putAll(out, signatures);
  }

  public static CertifiedView decode(Decoder in) throws DecodeException {
    return new CertifiedView(View.decode(in), Signed.all(in));
  }
}
