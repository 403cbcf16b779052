package dev.lockstep.apps.ledger;

import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the identities of clients in a group's parameters. */
@NullMarked
public final class ClientIds {
  private static final Pattern ID =
      Pattern.compile(
          "c(\\p{XDigit}{1,16})-(\\p{XDigit}{1,16})|(\\p{XDigit}{16})(\\p{XDigit}{16})");

  private ClientIds() {}

  /**
   * Reads an identity as logs show it, or as the first 32 hex digits of the SHA-256 of its key.
   *
   * @throws IllegalArgumentException with one sentence that names the parameter
   */
  public static UUID parse(String parameter, String text) {
    Matcher id = ID.matcher(text.strip());
    if (!id.matches()) {
      throw new IllegalArgumentException(
          "%s names '%s', but a client identity is 32 hex digits, or like c12ab-34cd"
              .formatted(parameter, text));
    }
    int first = id.group(1) == null ? 3 : 1;
    return new UUID(
        Long.parseUnsignedLong(id.group(first), 16),
        Long.parseUnsignedLong(id.group(first + 1), 16));
  }
}
