package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Build;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The direct query for the {@link Build} of a replica's service. Releases before 0.7 refuse it, or
 * pass it to their service.
 */
@NullMarked
public final class BuildQuery {
  public static final Bytes QUESTION = new Bytes("\0LOCKSTEP-BUILD?".getBytes(US_ASCII));

  private static final String LABEL = "\0LOCKSTEP-BUILD=";
  private static final Pattern ANSWER = Pattern.compile(LABEL + "(\\p{XDigit}{64})");

  private BuildQuery() {}

  /** A bundled service has no build. */
  public static byte[] encode(Optional<Build> build) {
    return (LABEL + build.map(Build::toString).orElse("")).getBytes(US_ASCII);
  }

  /** Returns the build that the answer names, if any. */
  public static Optional<Build> decode(byte[] answer) {
    Matcher found = ANSWER.matcher(new String(answer, US_ASCII));
    return found.matches() ? Optional.of(Build.parse(found.group(1))) : Optional.empty();
  }
}
