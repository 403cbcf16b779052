package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.ServiceWrapper;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes of typed calls, all in UTF-8, for programs that pass JSON on.
 *
 * <pre>
 * command   METHOD, a space, JSON
 * reply     "ok " and JSON; or "refused ", CODE, a space, MESSAGE; or nothing if the service threw
 * push      TOPIC, a space, JSON
 * </pre>
 */
@NullMarked
public final class TypedCalls {
  /** In place of a method's name, in the command that {@link #event} gives. */
  public static final String EVENT = ":event";

  static final String OK = "ok ";
  private static final String REFUSED = "refused ";
  private static final byte[] OK_BYTES = OK.getBytes(UTF_8);
  private static final int MAX_WORD_BYTES = 65;

  private TypedCalls() {}

  /** The command that calls a method. The JSON is empty if it takes no argument. */
  public static byte[] command(String method, byte[] json) {
    byte[] name = (method + " ").getBytes(UTF_8);
    return ByteBuffer.allocate(name.length + json.length).put(name).put(json).array();
  }

  /**
   * The read whose result is one event of a log, as a {@link Timed}. Its receipt is the event's.
   */
  public static byte[] event(String log, long position) {
    return CanonicalJson.write(EVENT + " ", EventLogs.ONE, new EventLogs.One(log, position), 1);
  }

  /**
   * The normal form of a call with a receipt. Its reply has other bytes, so it is another request.
   */
  public static byte[] withReceipt(byte[] normalForm) {
    return command(":receipt", normalForm);
  }

  /**
   * The command without its spelling: white space, escapes and the order of fields. An idempotency
   * key belongs to this form, so a call can be repeated by any client.
   */
  public static byte[] normalForm(byte[] command) {
    String method = firstWord(command);
    try {
      return command(method, CanonicalJson.normalForm(command, after(method, command)));
    } catch (Mismatch malformed) {
      return command;
    }
  }

  /**
   * The JSON in a reply; empty for a void method.
   *
   * @throws RefusedException if the call has changed nothing
   */
  public static byte[] result(byte[] reply) {
    if (isOk(reply)) {
      return Arrays.copyOfRange(reply, OK_BYTES.length, reply.length);
    } else if (reply.length == 0) {
      throw threw();
    }
    ServiceWrapper.throwIfRefusal(reply);
    String[] words = new String(reply, UTF_8).split(" ", 3);
    if (words.length == 3 && REFUSED.equals(words[0] + " ")) {
      throw new RefusedException(words[1], words[2]);
    }
    throw new InvocationException(
        InvocationException.Outcome.EXECUTED, "the group runs no typed service");
  }

  /** The same for a reply that is still to come. */
  public static CompletableFuture<byte[]> result(CompletableFuture<byte[]> reply) {
    return reply.handle((bytes, failure) -> {
      if (failure == null) {
        return result(bytes);
      }
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      throw cause instanceof CommandThrewException ? threw() : new CompletionException(cause);
    });
  }

  /** The refusal that stands for a {@link CommandThrewException}. */
  public static RefusedException threw() {
    return new RefusedException(
        RefusedException.SERVICE_THREW,
        "the service threw an exception, and changed nothing; the replicas' logs have the stack trace");
  }

  static boolean isOk(byte[] reply) {
    return reply.length >= OK_BYTES.length
        && Arrays.equals(reply, 0, OK_BYTES.length, OK_BYTES, 0, OK_BYTES.length);
  }

  static byte[] refusal(RefusedException refused) {
    return (REFUSED + refused.code() + " " + refused.getMessage()).getBytes(UTF_8);
  }

  /** The name with which a command or a push starts. It has one character for each byte. */
  static String firstWord(byte[] bytes) {
    int end = 0;
    while (end < Math.min(bytes.length, MAX_WORD_BYTES) && bytes[end] != ' ') {
      end++;
    }
    return new String(bytes, 0, end, StandardCharsets.ISO_8859_1);
  }

  /** Where the JSON starts after that word. */
  static int after(String word, byte[] bytes) {
    return Math.min(word.length() + 1, bytes.length);
  }
}
