package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's answer to the direct query for its health. Release 0.4 refuses the query, or passes
 * it to its service.
 *
 * @param counts whether it votes and executes, by its own judgement
 * @param missing the other members that have long failed to do so, as far as it can see
 * @param codes those of its conditions that keep it from counting or from being ready
 */
@NullMarked
public record HealthQuery(boolean counts, List<Integer> missing, List<String> codes) {
  public static final Bytes QUESTION = new Bytes("\0LOCKSTEP-HEALTH?".getBytes(US_ASCII));

  private static final String PREFIX = "\0LOCKSTEP-HEALTH=";
  private static final Pattern ANSWER =
      Pattern.compile(PREFIX + "([01]);((?:[0-9]{1,9},){0,64});((?:[a-z_]{1,32},){0,32})");

  public byte[] encode() {
    return (PREFIX + (counts ? "1;" : "0;") + join(missing) + ";" + join(codes)).getBytes(US_ASCII);
  }

  private static String join(List<?> items) {
    return items.stream().map(item -> item + ",").collect(Collectors.joining());
  }

  /** Empty if it is anything else. */
  public static Optional<HealthQuery> decode(byte[] answer) {
    Matcher parts = ANSWER.matcher(new String(answer, US_ASCII));
    return parts.matches()
        ? Optional.of(
            new HealthQuery(
                parts.group(1).equals("1"),
                split(parts.group(2)).map(Integer::valueOf).toList(),
                split(parts.group(3)).toList()))
        : Optional.empty();
  }

  private static Stream<String> split(String items) {
    return Stream.of(items.split(",")).filter(item -> !item.isEmpty());
  }
}
