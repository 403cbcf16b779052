package dev.lockstep.apps.ledger.notary;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import org.jspecify.annotations.NullMarked;

/**
 * What a notary's managers can change, as it is now.
 *
 * @param serial how many {@link NotaryChange}s the notary has executed
 * @param used how much of its quota is used
 * @param isHeld whether it refuses commits because it was restored
 * @param nextPart the hash of the part of {@link LaterCommits} that it awaits, or {@link
 *     Digest#ZERO}
 */
@NullMarked
public record NotaryStatus(
    long serial, NotaryParameters limits, long used, boolean isHeld, Digest nextPart) {
  Encoder encodeTo(Encoder out) {
    return limits.encodeTo(out.i64(serial)).i64(used).flag(isHeld).digest(nextPart);
  }

  static NotaryStatus decode(Decoder in) throws DecodeException {
    return new NotaryStatus(
        in.i64(), NotaryParameters.decode(in), in.i64(), in.flag(), in.digest());
  }
}
