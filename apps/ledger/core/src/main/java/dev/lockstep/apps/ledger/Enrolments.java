package dev.lockstep.apps.ledger;

import dev.lockstep.api.Enrolment;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Names;
import org.jspecify.annotations.NullMarked;

/** The command of an entry of the kind {@link Entry.Kind#ENROLMENT}. */
@NullMarked
final class Enrolments {
  private static final int TEXT_BYTES = 1024;

  private Enrolments() {}

  static byte[] encode(Enrolment caller) {
    return new Encoder()
        .text(caller.organisation())
        .text(caller.name())
        .texts(caller.roles())
        .text(caller.user())
        .toByteArray();
  }

  static Enrolment decode(byte[] bytes) {
    try {
      Decoder in = new Decoder(bytes, CodecLimits.DEFAULTS);
      Enrolment caller =
          new Enrolment(
              in.text(TEXT_BYTES, "an organisation"),
              in.text(TEXT_BYTES, "a name"),
              in.texts(Names.MOST, Names.BYTES, "roles"),
              in.text(TEXT_BYTES, "a user"));
      in.end();
      return caller;
    } catch (DecodeException e) {
      throw new VerificationException("an enrolment is damaged, or was written by a newer release");
    }
  }
}
