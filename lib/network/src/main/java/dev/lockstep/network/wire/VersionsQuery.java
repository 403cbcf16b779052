package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's answer to the direct query for its versions. Releases before 0.6 refuse that query,
 * or pass it to their service.
 *
 * @param newestRules the newest version of the group's rules that the replica knows
 * @param ofView the service's version in the view of the last instance that it executed
 * @param inForce the version under which it executed that instance
 */
@NullMarked
public record VersionsQuery(int newestRules, int ofView, int inForce) {
  public static final Bytes QUESTION = new Bytes("\0LOCKSTEP-VERSIONS?".getBytes(US_ASCII));

  private static final String LABEL = "\0LOCKSTEP-VERSIONS=";
  private static final Pattern ANSWER = Pattern.compile(LABEL + "([0-7]\\p{XDigit}{7})".repeat(3));

  /** Whether a migration has failed, so that an earlier version is still in force. */
  public boolean isHeld() {
    return inForce < ofView;
  }

  /** What that means. */
  public String describeHold() {
    return "the switch to version "
        + ofView
        + " has failed in a migration, and the service goes on under version "
        + inForce;
  }

  public byte[] encode() {
    return (LABEL + "%08x%08x%08x".formatted(newestRules, ofView, inForce)).getBytes(US_ASCII);
  }

  /** Empty for any other bytes. */
  public static Optional<VersionsQuery> decode(byte[] answer) {
    Matcher found = ANSWER.matcher(new String(answer, US_ASCII));
    return found.matches()
        ? Optional.of(
            new VersionsQuery(
                Integer.parseInt(found.group(1), 16),
                Integer.parseInt(found.group(2), 16),
                Integer.parseInt(found.group(3), 16)))
        : Optional.empty();
  }
}
