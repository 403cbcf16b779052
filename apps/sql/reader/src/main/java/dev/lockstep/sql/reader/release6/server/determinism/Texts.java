package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.message.SqlParameter;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import java.sql.Types;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Texts that PostgreSQL takes for times: {@code 'now'}, {@code 'today'} and the like. */
public final class Texts {
  private static final Pattern TIME =
      Pattern.compile("\\s*(now|today|tomorrow|yesterday)\\b.*", Pattern.DOTALL);

  private static final Pattern TYPE =
      Pattern.compile("\\b(timestamp|timestamptz|date|time|timetz)\\b", Pattern.CASE_INSENSITIVE);

  private Texts() {}

  private static boolean isTime(String text) {
    return text.strip().length() < 40 && TIME.matcher(text.toLowerCase(Locale.ROOT)).matches();
  }

  public static void check(Token token, Dialect dialect) throws RefusedSql {
    if (dialect == Dialect.POSTGRESQL
        && token.kind() == Token.Kind.STRING
        && isTime(token.text().replaceAll("^[A-Za-z]?'|^\\$[^$]*\\$", ""))) {
      throw new RefusedSql(
          "0A000",
          "PostgreSQL may take "
              + token.text()
              + " for a time that is another one on each replica; write CURRENT_TIMESTAMP for a"
              + " time, and pass a text as a parameter");
    }
  }

  /** Whether texts may become times within a statement. */
  private static boolean mayBecomeTimes(String sql) {
    return TYPE.matcher(sql).find();
  }

  public static void check(List<SqlParameter> parameters, String sql) throws RefusedSql {
    // Sought only where it matters, and once: statements and their values may be many thousand.
    boolean mayBecomeTimes =
        parameters.stream()
                .anyMatch(each -> each.valueOrNull() instanceof String text && isTime(text))
            && mayBecomeTimes(sql);
    for (SqlParameter parameter : parameters) {
      boolean untyped = parameter.jdbcType() == Types.OTHER;
      if ((untyped || mayBecomeTimes)
          && parameter.valueOrNull() instanceof String text
          && isTime(text)) {
        throw new RefusedSql(
            "0A000",
            "PostgreSQL may take '"
                + text
                + "' for a time that is another one on each replica; pass a time, or a text with"
                + " its type");
      }
    }
  }
}
