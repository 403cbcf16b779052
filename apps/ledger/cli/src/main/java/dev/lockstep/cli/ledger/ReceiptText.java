package dev.lockstep.cli.ledger;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Undoes what editors and mail programs do to the lines of a receipt. */
@NullMarked
final class ReceiptText {
  private static final String HASH = "[A-Za-z0-9+/]{43}=";
  private static final String NAME = "lockstep/\\p{XDigit}{64}/";

  /**
   * Matches a receipt without any white space. Its fields have fixed lengths, or follow such ones.
   */
  private static final Pattern RECEIPT =
      Pattern.compile(
          "(c2sp\\.org/tlog-proof@v1)extra(.{200}|.{328})index(\\d{1,17}?)((?:%s){0,63})(%sledger)(\\d{1,17}?)(%s)(\\u2014.*)"
              .formatted(HASH, NAME, HASH));

  private static final Pattern SIGNATURE =
      Pattern.compile("\\u2014(" + NAME + "replica-\\d{1,10}?)([A-Za-z0-9+/]{91}=)");

  private ReceiptText() {}

  /** The receipt with the line breaks of the format, if it has the form that a group writes. */
  static String normalized(String text) {
    String plain = text.replace("\uFEFF", "");
    Matcher parts = RECEIPT.matcher(plain.replaceAll("\\s", ""));
    if (!parts.matches() || !SIGNATURE.matcher(parts.group(8)).replaceAll("").isEmpty()) {
      return plain.strip().lines().map(String::strip).collect(Collectors.joining("\n", "", "\n"));
    }
    return String.join(
        "\n",
        parts.group(1),
        "extra " + parts.group(2),
        "index " + parts.group(3),
        parts.group(4).replace("=", "=\n"),
        parts.group(5),
        parts.group(6),
        parts.group(7),
        "",
        SIGNATURE.matcher(parts.group(8)).replaceAll("\u2014 $1 $2\n"));
  }
}
