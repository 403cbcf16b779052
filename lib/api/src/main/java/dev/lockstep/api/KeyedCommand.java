package dev.lockstep.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes of a command with an idempotency key, and of its reply. Programs use {@link
 * Invoker#withIdempotencyKey}.
 *
 * <pre>
 * command   7 fixed bytes, u8 1 or with a deadline 2, 16 bytes of the key's SHA-256, 16 bytes of the request's, the service's command
 * reply     u8 {@link Status}, the service's reply
 * </pre>
 */
@NullMarked
public final class KeyedCommand {
  /** The longest key, in characters. */
  public static final int MAX_KEY_LENGTH = 255;

  /**
   * An attempt with a deadline is executed only while its session is younger than about this. So a
   * client sends it in a session that is less than half as old.
   */
  public static final long DEADLINE_MICROS = 120_000_000;

  private static final int HASH_BYTES = 16;
  private static final byte[] MAGIC = {(byte) 0xff, 'K', 'E', 'Y', 'E', 'D', 0};
  private static final byte PLAIN = 1;
  private static final byte WITH_DEADLINE = 2;
  private static final int HEAD_BYTES = MAGIC.length + 1 + 2 * HASH_BYTES;

  /** What became of the command. The ordinals are part of the format. */
  public enum Status {
    /** Executed now. */
    FIRST,
    /** Executed before, with this reply. */
    REPEATED,
    /** Executed before, and the service threw. */
    THREW,
    /** Executed before; there was no room for its reply. */
    NOT_HELD,
    /** The key belongs to another request. */
    REUSED,
    /** The client has no room for another key. */
    FULL,
    /** This attempt came after its deadline. */
    LATE;

    /** A reply with this status. */
    public byte[] with(byte[] result) {
      return ByteBuffer.allocate(1 + result.length).put((byte) ordinal()).put(result).array();
    }

    /** The status of a reply. */
    public static Status of(byte[] reply) {
      if (reply.length == 0 || reply[0] < 0 || reply[0] >= values().length) {
        throw new InvocationException(
            InvocationException.Outcome.MAY_HAVE_EXECUTED,
            "the group did not understand the idempotency key");
      }
      return values()[reply[0]];
    }
  }

  private KeyedCommand() {}

  /**
   * Refuses a key that an HTTP header could not carry unchanged, such as one with the end of a
   * line.
   *
   * @throws IllegalArgumentException with the rule for keys
   */
  public static void checkKey(String key) {
    if (key.isEmpty()
        || key.length() > MAX_KEY_LENGTH
        || !key.equals(key.trim())
        || key.chars().anyMatch(each -> each < ' ' && each != '\t')) {
      throw new IllegalArgumentException(
          "an idempotency key has 1 to "
              + MAX_KEY_LENGTH
              + " characters, without control characters or spaces at its ends");
    }
  }

  /**
   * Puts a key on a command.
   *
   * @param request what must be equal in each repetition: the command, or what it was made from
   */
  public static byte[] of(String key, byte[] request, byte[] command) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      return ByteBuffer.allocate(HEAD_BYTES + command.length)
          .put(MAGIC)
          .put(PLAIN)
          .put(sha.digest(key.getBytes(UTF_8)), 0, HASH_BYTES)
          .put(sha.digest(request), 0, HASH_BYTES)
          .put(command)
          .array();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /** Whether the bytes have a key. */
  public static boolean isOne(byte[] bytes) {
    return bytes.length >= HEAD_BYTES
        && bytes[0] == MAGIC[0]
        && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
        && (bytes[MAGIC.length] == PLAIN || bytes[MAGIC.length] == WITH_DEADLINE);
  }

  /** How many bytes the key takes; 0 without one. */
  static int headBytes(byte[] bytes) {
    return isOne(bytes) ? HEAD_BYTES : 0;
  }

  /** A copy of a keyed command that has a {@linkplain #DEADLINE_MICROS deadline}. */
  public static byte[] withDeadline(byte[] keyed) {
    byte[] copy = keyed.clone();
    copy[MAGIC.length] = WITH_DEADLINE;
    return copy;
  }

  /** Whether a keyed command has one. */
  public static boolean hasDeadline(byte[] keyed) {
    return keyed[MAGIC.length] == WITH_DEADLINE;
  }

  /** The two hashes of a keyed command. */
  public static ByteBuffer hashes(byte[] keyed) {
    return ByteBuffer.wrap(keyed, MAGIC.length + 1, 2 * HASH_BYTES);
  }

  /** The service's command, whether or not the bytes have a key. */
  public static byte[] command(byte[] bytes) {
    return isOne(bytes) ? Arrays.copyOfRange(bytes, HEAD_BYTES, bytes.length) : bytes;
  }

  /**
   * The service's part of a reply.
   *
   * @throws InvocationException if there is none
   */
  public static byte[] result(byte[] reply) {
    return switch (Status.of(reply)) {
      case FIRST, REPEATED -> Arrays.copyOfRange(reply, 1, reply.length);
      case THREW -> throw new CommandThrewException(Throwable.class.getName());
      case NOT_HELD ->
          throw new InvocationException(
              InvocationException.Outcome.EXECUTED,
              "the command was executed before, but its reply was too long to keep");
      case REUSED ->
          throw new InvocationException(
              InvocationException.Outcome.REFUSED,
              "the idempotency key belongs to another command, which was executed");
      case LATE ->
          throw new InvocationException(
              InvocationException.Outcome.NOT_EXECUTED,
              "this attempt was delayed beyond its deadline; repeat it with the same key");
      case FULL ->
          throw new InvocationException(
              InvocationException.Outcome.BUSY,
              "the group has no room for another idempotency key of this client until older ones expire");
    };
  }
}
