package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's answer to the direct query for how far it has caught up. Release 0.5 refuses the
 * query, or passes it to its service.
 *
 * @param phase of its state transfer, or {@code none}
 */
@NullMarked
public record ProgressQuery(long delivered, long lag, String phase, int piecesDone, int pieces) {
  public static final Bytes QUESTION = new Bytes("\0LOCKSTEP-PROGRESS?".getBytes(US_ASCII));
  private static final String PREFIX = "\0LOCKSTEP-PROGRESS=";
  private static final Pattern ANSWER =
      Pattern.compile(PREFIX + "(\\d{1,18});(\\d{1,18});([a-z_]{1,32});(\\d{1,9});(\\d{1,9})");

  public byte[] encode() {
    return (PREFIX + delivered + ";" + lag + ";" + phase + ";" + piecesDone + ";" + pieces)
        .getBytes(US_ASCII);
  }

  /** Empty if it is anything else. */
  public static Optional<ProgressQuery> decode(byte[] answer) {
    Matcher parts = ANSWER.matcher(new String(answer, US_ASCII));
    return parts.matches()
        ? Optional.of(
            new ProgressQuery(
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                parts.group(3),
                Integer.parseInt(parts.group(4)),
                Integer.parseInt(parts.group(5))))
        : Optional.empty();
  }
}
