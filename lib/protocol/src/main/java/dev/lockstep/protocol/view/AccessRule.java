package dev.lockstep.protocol.view;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Gives rights on the keys under a prefix (RULES 63).
 *
 * @param subject {@link #EVERYBODY}, or what {@link #role} or {@link #client} returns
 * @param prefix may contain {@link #ORGANISATION}
 * @param except prefixes under which this rule gives nothing, though another one may
 */
@NullMarked
public record AccessRule(String subject, List<String> rights, Bytes prefix, List<Bytes> except) {
  /** Every client that can connect. */
  public static final String EVERYBODY = "everybody";

  /** The placeholder in a prefix for the name of the caller's organisation. */
  public static final String ORGANISATION = "{organisation}";

  private static final String ROLE = "role ";
  private static final int PREFIX_BYTES = 256;
  private static final int EXCEPTIONS = 128;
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
    } else if (except.size() > EXCEPTIONS) {
      throw new IllegalArgumentException("a rule has at most " + EXCEPTIONS + " exceptions");
    }
    check(prefix);
    except = except.stream().distinct().sorted(Comparator.comparing(AccessRule::text)).toList();
    for (Bytes each : except) {
      check(each);
      if (each.equals(prefix) || !text(each).startsWith(text(prefix))) {
        throw new IllegalArgumentException(
            "an exception begins with the rule's prefix, and is longer");
      }
    }
  }

  /** A rule without exceptions. */
  public AccessRule(String subject, List<String> rights, Bytes prefix) {
    this(subject, rights, prefix, List.of());
  }

  private static void check(Bytes prefix) {
    if (prefix.length() > PREFIX_BYTES) {
      throw new IllegalArgumentException("a prefix has at most " + PREFIX_BYTES + " bytes");
    } else if (OPEN_ENDED.matcher(text(prefix)).find()) {
      throw new IllegalArgumentException(
          "in a prefix, " + ORGANISATION + " must be followed by a separator such as '/'");
    }
  }

  private static String text(Bytes prefix) {
    return new String(prefix.array(), ISO_8859_1);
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

  /** Whether it gives its rights on all keys that begin with these bytes. */
  public boolean covers(Bytes start) {
    String keys = text(start);
    return keys.startsWith(text(prefix))
        && except.stream()
            .map(AccessRule::text)
            .noneMatch(each -> keys.startsWith(each) || each.startsWith(keys));
  }

  /** Whether it can apply to a client that has no organisation. */
  public boolean needsNoOrganisation() {
    return Stream.concat(Stream.of(prefix), except.stream())
        .noneMatch(each -> text(each).contains(ORGANISATION));
  }

  /** Expands a prefix for a client of this organisation. */
  public static byte[] expand(Bytes prefix, String organisation) {
    return text(prefix).replace(ORGANISATION, organisation).getBytes(ISO_8859_1);
  }

  /** One line that shows each byte of the rule. */
  @Override
  public String toString() {
    return subject
        + ": "
        + (rights.contains(Names.ALL) ? "all rights" : String.join(", ", rights))
        + (prefix.length() == 0 ? "" : " under '" + escaped(prefix.array()) + "'")
        + exceptions();
  }

  /** The end of that line; empty if it has none. */
  public String exceptions() {
    return except.isEmpty()
        ? ""
        : except.stream()
            .map(each -> escaped(each.array()))
            .collect(Collectors.joining("', '", " except '", "'"));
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
            .replaceAll(found ->
                Matcher.quoteReplacement(
                    String.valueOf((char) HexFormat.fromHexDigits(found.group(1)))))
            .getBytes(ISO_8859_1));
  }

  void encodeTo(Encoder out) {
    out.text(subject).texts(rights).bytes(prefix).i32(except.size());
    except.forEach(out::bytes);
  }

  static AccessRule decode(Decoder in) throws DecodeException {
    return new AccessRule(
        in.text(2 * Names.BYTES, "a subject"),
        in.texts(Names.MOST, Names.BYTES, "rights"),
        in.bytes(PREFIX_BYTES, "a prefix"),
        in.list(
            EXCEPTIONS, Integer.BYTES, "exceptions", each -> each.bytes(PREFIX_BYTES, "a prefix")));
  }
}
