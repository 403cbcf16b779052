package dev.lockstep.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a client tells the replica about a command, in a group with an access policy. The replica
 * takes it off. It stands inside a {@link KeyedCommand}. For Lockstep's own classes.
 *
 * <pre>
 * 7 fixed bytes, u8 {@link Purpose}, u8 length, the user in printable ASCII, the command
 * </pre>
 */
@NullMarked
public final class CallEnvelope {
  private static final byte[] MAGIC = {(byte) 0xff, 'C', 'A', 'L', 'L', 0, 1};
  private static final int HEAD_BYTES = MAGIC.length + 2;
  private static final int USER_BYTES = 255;

  /** What the command is. The ordinals are part of the format. */
  public enum Purpose {
    /** A command of the service. */
    CALL,
    /** A read, which needs no more rights if it has to be ordered. */
    READ,
    /** A revocation or a proposal, which the replica executes itself. */
    GOVERNANCE
  }

  private final Purpose purpose;
  private final String user;
  private final byte[] command;

  private CallEnvelope(Purpose purpose, String user, byte[] command) {
    this.purpose = purpose;
    this.user = user;
    this.command = command;
  }

  /** The envelope around a command, with or without a key; null if there is none. */
  public static @Nullable CallEnvelope of(byte[] sent) {
    int at = KeyedCommand.headBytes(sent);
    if (sent.length < at + HEAD_BYTES
        || sent[at] != MAGIC[0]
        || !Arrays.equals(sent, at, at + MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return null;
    }
    int purpose = sent[at + MAGIC.length] & 0xff;
    int length = sent[at + MAGIC.length + 1] & 0xff;
    int start = at + HEAD_BYTES + length;
    if (purpose >= Purpose.values().length || start > sent.length) {
      return null;
    }
    String user = new String(sent, start - length, length, ISO_8859_1);
    return isUser(user)
        ? new CallEnvelope(
            Purpose.values()[purpose], user, Arrays.copyOfRange(sent, start, sent.length))
        : null;
  }

  /** The service's command, without any key or envelope. */
  public static byte[] strip(byte[] sent) {
    CallEnvelope envelope = of(sent);
    return envelope == null ? KeyedCommand.command(sent) : envelope.command;
  }

  /** Whether an envelope can name this user: up to 255 printable ASCII characters. */
  public static boolean isUser(String user) {
    return user.length() <= USER_BYTES && user.chars().allMatch(each -> each >= ' ' && each <= '~');
  }

  /** Puts a command, which may have a key, into an envelope. */
  public static byte[] wrap(Purpose purpose, String user, byte[] sent) {
    if (!isUser(user)) {
      throw new IllegalArgumentException("a user's name has up to 255 printable ASCII characters");
    }
    int at = KeyedCommand.headBytes(sent);
    return ByteBuffer.allocate(sent.length + HEAD_BYTES + user.length())
        .put(sent, 0, at)
        .put(MAGIC)
        .put((byte) purpose.ordinal())
        .put((byte) user.length())
        .put(user.getBytes(ISO_8859_1))
        .put(sent, at, sent.length - at)
        .array();
  }

  public Purpose purpose() {
    return purpose;
  }

  /** The end user's name; empty if the client calls for itself. */
  public String user() {
    return user;
  }

  public byte[] command() {
    return command;
  }
}
