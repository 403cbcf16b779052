package dev.lockstep.fabric.block;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.lockstep.fabric.RefusedException;
import java.util.HashSet;
import java.util.Set;
import org.hyperledger.fabric.protos.common.ChannelHeader;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.SignatureHeader;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses protocol buffers that peers would read differently from protobuf-java, or not at all.
 * protobuf-java drops the excess bits of tags, lengths and numbers. Go's parser fails on them, and
 * a peer then refuses the block.
 */
@NullMarked
public final class WireRules {
  /** The recursion limit of protobuf-java. */
  private static final int MAX_DEPTH = 100;

  private WireRules() {}

  /**
   * Checks the payload of an envelope and both of its headers. The payload's data is not read.
   *
   * @throws RefusedException if a peer could not read one of them
   */
  public static void requireReadableHeaders(Envelope envelope, Payload payload)
      throws RefusedException {
    requireReadable(envelope.getPayload(), Payload.getDescriptor());
    requireReadable(payload.getHeader().getChannelHeader(), ChannelHeader.getDescriptor());
    requireReadable(payload.getHeader().getSignatureHeader(), SignatureHeader.getDescriptor());
  }

  /**
   * Checks a message and the messages in its fields.
   *
   * @throws RefusedException if a peer could not read it
   */
  public static void requireReadable(ByteString bytes, Descriptor type) throws RefusedException {
    check(bytes, type, false, MAX_DEPTH);
  }

  /**
   * The same, and also refuses unknown fields and a second value of a single field. For messages
   * that a peer takes apart, puts together again and compares.
   *
   * @throws RefusedException with the reason
   */
  public static void requirePlain(ByteString bytes, Descriptor type) throws RefusedException {
    check(bytes, type, true, MAX_DEPTH);
  }

  private static void check(ByteString bytes, Descriptor type, boolean plain, int depth)
      throws RefusedException {
    WireScanner scanner = new WireScanner(bytes);
    Set<FieldDescriptor> seen = new HashSet<>();
    while (depth > 0 && scanner.next()) {
      FieldDescriptor field = type.findFieldByNumber((int) scanner.number());
      if (field == null || field.getLiteType().getWireType() != (scanner.tag() & 7)) {
        if (plain) {
          throw new RefusedException(
              "a " + type.getName() + " has the unknown field " + scanner.number());
        }
      } else if (plain && !field.isRepeated() && !seen.add(field)) {
        throw new RefusedException(
            "a " + type.getName() + " has the field " + field.getName() + " twice");
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        check(scanner.content(), field.getMessageType(), plain, depth - 1);
      }
    }
    if (!scanner.isWhole()) {
      throw new RefusedException(
          "a " + type.getName() + " is encoded in a way that peers may not read");
    }
  }
}
