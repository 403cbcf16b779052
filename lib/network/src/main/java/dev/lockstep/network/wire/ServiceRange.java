package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The versions that a replica's service can execute. The replica itself answers the direct query
 * for them, which also shows that it knows rules version 3.
 */
@NullMarked
public record ServiceRange(int oldest, int newest) {
  public static final Bytes QUESTION = new Bytes("\0LOCKSTEP-SERVICE?".getBytes(US_ASCII));

  private static final String LABEL = "\0LOCKSTEP-SERVICE=";
  private static final Pattern ANSWER =
      Pattern.compile(LABEL + "([0-7]\\p{XDigit}{7})([0-7]\\p{XDigit}{7})");

  public boolean contains(int version) {
    return version >= oldest && version <= newest;
  }

  public byte[] encode() {
    return (LABEL + "%08x%08x".formatted(oldest, newest)).getBytes(US_ASCII);
  }

  /** Empty for any other bytes, as from the service of an earlier release. */
  public static Optional<ServiceRange> decode(byte[] answer) {
    Matcher found = ANSWER.matcher(new String(answer, US_ASCII));
    return found.matches()
        ? Optional.of(
            new ServiceRange(
                Integer.parseInt(found.group(1), 16), Integer.parseInt(found.group(2), 16)))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return oldest == newest ? "version " + newest : "versions " + oldest + " to " + newest;
  }
}
