package dev.lockstep.apps.ledger.notary;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A command of a notary's managers. Its serial is 1 more than that of the {@link NotaryStatus}. */
@NullMarked
public sealed interface NotaryChange {
  /** Keeps an approval from being used twice. */
  long serial();

  /** What the managers sign. */
  byte[] statement();

  /**
   * Replaces the quotas. A client that stays listed keeps what it has used. Under an access policy
   * the list gives and takes no right; {@code lockstep grant} does.
   */
  record Limits(long serial, NotaryParameters limits) implements NotaryChange {
    @Override
    public byte[] statement() {
      return limits
          .encodeTo(NotaryWire.Request.CHANGE.start().i64(serial).flag(false))
          .toByteArray();
    }
  }

  /**
   * Lets a restored notary commit again, once it has imported some {@link LaterCommits}.
   *
   * @param firstPart the hash of their first part; {@link Digest#ZERO} if there are none
   * @param source for people: what they are, and where they come from
   */
  record Resume(long serial, Digest firstPart, String source) implements NotaryChange {
    private static final int MAX_SOURCE_BYTES = 1024;

    @Override
    public byte[] statement() {
      return NotaryWire.Request.CHANGE
          .start()
          .i64(serial)
          .flag(true)
          .digest(firstPart)
          .bytes(new Bytes(source.getBytes(UTF_8)))
          .toByteArray();
    }
  }

  /** The change with whose {@link #statement} these bytes begin. */
  static Optional<NotaryChange> of(byte[] bytes) {
    try {
      Decoder in = new Decoder(bytes, CodecLimits.DEFAULTS);
      if (NotaryWire.head(in, NotaryWire.Request.values()) != NotaryWire.Request.CHANGE) {
        return Optional.empty();
      }
      long serial = in.i64();
      NotaryChange change =
          in.flag()
              ? new Resume(
                  serial,
                  in.digest(),
                  new String(in.bytes(Resume.MAX_SOURCE_BYTES, "source").array(), UTF_8))
              : new Limits(serial, NotaryParameters.decode(in));
      return Arrays.equals(change.statement(), Arrays.copyOf(bytes, bytes.length - in.remaining()))
          ? Optional.of(change)
          : Optional.empty();
    } catch (DecodeException e) {
      return Optional.empty();
    }
  }
}
