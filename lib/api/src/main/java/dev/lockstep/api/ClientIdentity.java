package dev.lockstep.api;

import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** A client's identity, written as {@code lockstep client-cert} prints it. */
@NullMarked
public record ClientIdentity(UUID uuid) {
  private static final Pattern NAME = Pattern.compile("c(\\p{XDigit}{1,16})-(\\p{XDigit}{1,16})");
  private static final Pattern STANDARD =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /**
   * Reads a form like {@code c12ab-34cd}, or the UUID of {@link MessageContext#client}.
   *
   * @throws IllegalArgumentException for any other text
   */
  public static ClientIdentity parse(String text) {
    Matcher name = NAME.matcher(text);
    if (name.matches()) {
      return new ClientIdentity(
          new UUID(
              Long.parseUnsignedLong(name.group(1), 16),
              Long.parseUnsignedLong(name.group(2), 16)));
    } else if (STANDARD.matcher(text).matches()) {
      return new ClientIdentity(UUID.fromString(text));
    }
    throw new IllegalArgumentException("an identity looks like c12ab-34cd, or is a UUID");
  }

  @Override
  public String toString() {
    return "c"
        + Long.toHexString(uuid.getMostSignificantBits())
        + "-"
        + Long.toHexString(uuid.getLeastSignificantBits());
  }
}
