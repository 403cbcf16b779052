package dev.lockstep.sql.reader;

import dev.lockstep.sql.server.engine.DatabaseSchema;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.h2.util.HasSQL;
import org.jspecify.annotations.NullMarked;

/** Translates the names and expressions that H2 prints. */
@NullMarked
final class H2Words {
  private static final int NAME_BYTES_MAX = 63;

  /** A quoted name, with the prefix that H2 gives to escapes. */
  private static final String NAME = "(?:U&)?(?:\"[^\"]*+\")++";

  private static final Pattern PIECE =
      Pattern.compile(
          "NEXT VALUE FOR (?<sequence>"
              + NAME
              + "\\."
              + NAME
              + ")|\"PUBLIC\"\\.\"LOCKSTEP_(?<own>[A-Z_]+)\"(?=\\()|(?<name>"
              + NAME
              + ")|(?<text>(?:U&|X)?(?:'[^']*+')++)"
              + "|(?<type>(?:CHARACTER LARGE OBJECT|BINARY LARGE OBJECT|BINARY VARYING|BINARY|DECFLOAT|TINYINT)\\b(?:\\(\\d+\\))?)|(?<word>[A-Z][A-Z_0-9]*+)(?<call>\\()?");

  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(?:\\\\|(\\p{XDigit}{4})|\\+(\\p{XDigit}{6}))");

  /** What may stand before a parenthesis, because it means the same in both engines. */
  private static final Set<String> SAME =
      Set.of(
          """
          IN AND OR NOT CAST EXISTS ANY ALL ROW OVER VARYING CHARACTER NUMERIC DECIMAL TIME TIMESTAMP ABS MOD FLOOR
          CEIL CEILING SIGN ROUND SQRT POWER UPPER LOWER CHAR_LENGTH OCTET_LENGTH TRIM LTRIM RTRIM SUBSTRING REPLACE
          REPEAT LPAD RPAD LEFT RIGHT CONCAT CONCAT_WS COALESCE NULLIF COUNT SUM MIN MAX AVG CARDINALITY ROW_NUMBER RANK
          DENSE_RANK CURRENT_TIMESTAMP CURRENT_TIME LOCALTIMESTAMP LOCALTIME RANDOM GEN_RANDOM_UUID\
          """
              .split("\\s+"));

  private static final Map<String, String> RENAMED =
      Map.of("RAND", "RANDOM", "RANDOM_UUID", "GEN_RANDOM_UUID");

  /** Those that would meet another name if they were folded. */
  private final Set<String> unfolded = new HashSet<>();

  private final Set<String> doubts = new TreeSet<>();

  /** Notes names that must stay apart, before any is translated. */
  void keepApart(Collection<String> names) {
    names.stream().filter(name -> names.contains(lower(name))).forEach(unfolded::add);
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /**
   * The name that PostgreSQL stores for what a program has written. Without quotes, that was upper
   * case in H2.
   */
  String stored(String name) {
    boolean folds =
        name.matches("[\\p{L}_][\\p{L}\\p{N}_$]*")
            && name.equals(name.toUpperCase(Locale.ROOT))
            && !unfolded.contains(name);
    String stored = folds ? lower(name) : name;
    while (stored.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
      stored = stored.substring(0, stored.offsetByCodePoints(stored.length(), -1));
    }
    return stored;
  }

  /** A name for a statement, quoted and qualified. */
  String quoted(String... parts) {
    return DatabaseSchema.name(Stream.of(parts).map(this::stored).toArray(String[]::new));
  }

  static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  String expression(HasSQL expression) {
    return sql(expression.getSQL(HasSQL.DEFAULT_SQL_FLAGS));
  }

  String sql(String text) {
    Matcher pieces = PIECE.matcher(text);
    return pieces.replaceAll(found -> Matcher.quoteReplacement(piece(pieces)));
  }

  /**
   * Why the expressions since the last call may mean something else in PostgreSQL; empty if they do
   * not.
   */
  String takeDoubt() {
    String doubt =
        doubts.isEmpty()
            ? ""
            : "PostgreSQL has no function that is known to equal " + String.join(", ", doubts);
    doubts.clear();
    return doubt;
  }

  private String piece(Matcher piece) {
    if (piece.group("sequence") != null) {
      return "nextval(" + literal(sql(piece.group("sequence"))) + ")";
    } else if (piece.group("own") != null) {
      return function(piece.group("own"));
    } else if (piece.group("name") != null) {
      return quoted(unquoted(piece.group("name"), "\""));
    } else if (piece.group("type") != null) {
      return H2Types.plain(piece.group("type").replaceFirst("\\(.*", ""));
    } else if (piece.group("text") != null) {
      String text = unquoted(piece.group("text"), "'");
      return piece.group("text").startsWith("X") ? "'\\x" + text + "'::bytea" : literal(text);
    }
    return piece.group("call") == null ? piece.group() : function(piece.group("word")) + "(";
  }

  private String function(String name) {
    String renamed = RENAMED.getOrDefault(name, name);
    if (!SAME.contains(renamed)) {
      doubts.add(name);
    }
    return renamed;
  }

  private static String unquoted(String text, String quote) {
    String inner =
        text.substring(text.indexOf(quote) + 1, text.length() - 1).replace(quote + quote, quote);
    return !text.startsWith("U&")
        ? inner
        : ESCAPE
            .matcher(inner)
            .replaceAll(escape -> {
              String digits = escape.group(1) != null ? escape.group(1) : escape.group(2);
              return Matcher.quoteReplacement(
                  digits == null ? "\\" : Character.toString(Integer.parseInt(digits, 16)));
            });
  }
}
