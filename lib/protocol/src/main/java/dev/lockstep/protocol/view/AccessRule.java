package dev.lockstep.protocol.view;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives rights on the keys under a prefix (RULES 63).
 *
 * @param subject {@link #EVERYBODY}, or what {@link #role} or {@link #client} returns
 * @param prefix may contain {@link #ORGANISATION}
 */
@NullMarked
public record AccessRule(String subject, List<String> rights, Bytes prefix) {
  /** Every client that can connect. */
  public static final String EVERYBODY = "everybody";

  /** In a prefix, it stands for the name of the caller's organisation. */
  public static final String ORGANISATION = "{organisation}";

  private static final String ROLE = "role ";
  private static final int PREFIX_BYTES = 256;
  private static final Pattern ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");
  private static final Pattern CLIENT =
      Pattern.compile("client c(0|[1-9a-f][0-9a-f]{0,15})-(0|[1-9a-f][0-9a-f]{0,15})");

  /** Such a prefix would give "acme" the keys of "acme2". */
  private static final Pattern OPEN_ENDED =
      Pattern.compile(
          Pattern.quote(ORGANISATION) + "(" + Names.CHARACTER + "|\\{organisation}|\\z)");

  /** Refuses what is out of bounds, with a sentence that says why. */
  public AccessRule {
    if (subject.startsWith(ROLE)) {
      Names.checked(subject.substring(ROLE.length()), "a role");
    } else if (!subject.equals(EVERYBODY) && !CLIENT.matcher(subject).matches()) {
      throw new IllegalArgumentException(
          "a rule is for 'everybody', for 'role NAME', or for 'client c12ab-34cd'");
    }
    rights = Names.checkedOrAll(rights, "a right");
    if (rights.isEmpty()) {
      throw new IllegalArgumentException("a rule gives at least one right");
    } else if (prefix.length() > PREFIX_BYTES) {
      throw new IllegalArgumentException("a prefix has at most " + PREFIX_BYTES + " bytes");
    } else if (OPEN_ENDED.matcher(new String(prefix.array(), ISO_8859_1)).find()) {
      throw new IllegalArgumentException(
          "in a prefix, " + ORGANISATION + " must be followed by a separator such as '/'");
    }
  }

  /** A rule for all keys. */
  public static AccessRule of(String subject, String... rights) {
    return new AccessRule(subject, List.of(rights), Bytes.EMPTY);
  }

  /** The subject for all clients with this role. */
  public static String role(String name) {
    return ROLE + name;
  }

  /** The subject for the client whose identity has these halves. */
  public static String client(long high, long low) {
    return "client c" + Long.toHexString(high) + "-" + Long.toHexString(low);
  }

  /** Whether it gives this right. */
  public boolean gives(String right) {
    return rights.contains(right) || rights.contains(Names.ALL);
  }

  /** The prefix for a client of this organisation; null if it needs one and the name is empty. */
  public byte @Nullable [] prefixFor(String organisation) {
    String text = new String(prefix.array(), ISO_8859_1);
    return organisation.isEmpty() && text.contains(ORGANISATION)
        ? null
        : text.replace(ORGANISATION, organisation).getBytes(ISO_8859_1);
  }

  /** One line that shows each byte of the rule. */
  @Override
  public String toString() {
    return subject
        + ": "
        + (rights.contains(Names.ALL) ? "all rights" : String.join(", ", rights))
        + (prefix.length() == 0 ? "" : " under '" + escaped(prefix.array()) + "'");
  }

  /** Printable ASCII stays, and any other byte becomes {@code \xNN}, as do quote and backslash. */
  public static String escaped(byte[] key) {
    StringBuilder text = new StringBuilder();
    for (byte each : key) {
      if (each >= ' ' && each <= '~' && each != '\\' && each != '\'') {
        text.append((char) each);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(each));
      }
    }
    return text.toString();
  }

  /** The bytes of a text in UTF-8, in which {@code \xNN} stands for one byte. */
  public static Bytes unescaped(String text) {
    return new Bytes(
        ESCAPE
            .matcher(new String(text.getBytes(UTF_8), ISO_8859_1))
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        String.valueOf((char) HexFormat.fromHexDigits(found.group(1)))))
            .getBytes(ISO_8859_1));
  }

  void encodeTo(Encoder out) {
    out.text(subject).texts(rights).bytes(prefix);
  }

  static AccessRule decode(Decoder in) throws DecodeException {
    return new AccessRule(
        in.text(2 * Names.BYTES, "a subject"),
        in.texts(Names.MOST, Names.BYTES, "rights"),
        in.bytes(PREFIX_BYTES, "a prefix"));
  }
}
