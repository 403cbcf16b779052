package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The SHA-256 of a service's code (RULES 49).
 *
 * <pre>
 * in a view   i32 the service version whose switch has named it, the hash
 * </pre>
 */
@NullMarked
public record Build(Digest hash) {
  /** Reads the 64 digits of {@link #toString}. */
  public static Build parse(String digits) {
    return read(ByteBuffer.wrap(HexFormat.of().parseHex(digits)));
  }

  private static Build read(ByteBuffer in) {
    return new Build(new Digest(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
  }

  /** The one that a view's list names for this version. That of an earlier switch binds nobody. */
  static Optional<Build> in(List<Bytes> entries, int serviceVersion) {
    ByteBuffer in = ByteBuffer.wrap(Attachment.BUILD.in(entries));
    return in.remaining() == Integer.BYTES + Digest.BYTES && in.getInt() == serviceVersion
        ? Optional.of(read(in))
        : Optional.empty();
  }

  /** The list in which this is the build for that version. */
  List<Bytes> setIn(List<Bytes> entries, int serviceVersion) {
    return Attachment.BUILD.set(
        entries, new Encoder().i32(serviceVersion).digest(hash).toByteArray());
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(new Encoder().digest(hash).toByteArray());
  }
}
