package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.api.SortedStore;
import java.util.Arrays;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A call that is executed only if its client's load is at one position, and that moves the load to
 * another if it succeeds. The position is replicated state, so no repetition runs a call twice,
 * however late it comes. The three words have up to 64 of the characters {@code 0-9a-z-}.
 *
 * <pre>
 * command   ":step", LOAD, FROM, TO and a typed call, with spaces between them
 * </pre>
 */
@NullMarked
public record LoadStep(String load, String from, String to) {
  /** The position of a load that has not begun. */
  public static final String START = "0";

  /** The code of the refusal of a step from another position. Its message is the position. */
  public static final String OUT_OF_TURN = "out-of-turn";

  private static final String WORD = " ([0-9a-z-]{1,64})";
  private static final Pattern HEAD = Pattern.compile(":step" + WORD.repeat(3) + " ");
  private static final int HEAD_BYTES = 201;

  /** Decodes a step of a load; null for any other command. */
  static @Nullable LoadStep of(byte[] command) {
    if (command.length == 0 || command[0] != ':') {
      return null;
    }
    Matcher head =
        HEAD.matcher(new String(command, 0, Math.min(command.length, HEAD_BYTES), ISO_8859_1));
    return head.lookingAt() ? new LoadStep(head.group(1), head.group(2), head.group(3)) : null;
  }

  /** The typed call in a command, whether or not that is a step. */
  public static byte[] callIn(byte[] command) {
    LoadStep step = of(command);
    return step == null ? command : Arrays.copyOfRange(command, step.head().length, command.length);
  }

  /** The command that makes this step with a typed call. */
  public byte[] command(byte[] call) {
    return StoreLayout.join(head(), call);
  }

  private byte[] head() {
    return String.join(" ", ":step", load, from, to, "").getBytes(ISO_8859_1);
  }

  void requireTurn(SortedStore store, UUID client) {
    byte[] stored = store.get(key(client));
    String position = stored == null ? START : new String(stored, ISO_8859_1);
    if (!position.equals(from)) {
      throw new RefusedException(OUT_OF_TURN, position);
    }
  }

  void take(SortedStore store, UUID client) {
    store.put(key(client), to.getBytes(ISO_8859_1));
  }

  private byte[] key(UUID client) {
    return StoreLayout.join(
        StoreLayout.LOAD.prefix(load),
        StoreLayout.bytes(client.getMostSignificantBits(), client.getLeastSignificantBits()));
  }
}
