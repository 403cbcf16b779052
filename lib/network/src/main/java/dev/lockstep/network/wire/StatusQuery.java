package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The direct query for a replica's status, whose answer is a JSON object. Releases before 0.6
 * refuse the query, or pass it to their service.
 */
@NullMarked
public final class StatusQuery {
  public static final Bytes QUESTION = new Bytes("\0LOCKSTEP-STATUS?".getBytes(UTF_8));
  public static final int MAX_ANSWER_BYTES = 64 << 10;

  private static final String LABEL = "\0LOCKSTEP-STATUS=";

  private StatusQuery() {}

  public static byte[] encode(String json) {
    return (LABEL + json).getBytes(UTF_8);
  }

  /** The text of an answer, which may be anything. Empty for other bytes, and for too many. */
  public static Optional<String> decode(byte[] answer) {
    String text = answer.length > MAX_ANSWER_BYTES ? "" : new String(answer, UTF_8);
    return text.startsWith(LABEL) ? Optional.of(text.substring(LABEL.length())) : Optional.empty();
  }
}
