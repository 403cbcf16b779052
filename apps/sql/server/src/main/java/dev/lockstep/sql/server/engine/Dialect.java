package dev.lockstep.sql.server.engine;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** How PostgreSQL writes names. */
@NullMarked
public final class Dialect {
  /** Where names are sought that have no schema. */
  public static final String DEFAULT_SCHEMA = "public";

  private Dialect() {}

  /** How a name is stored that is written without quotes. */
  public static String folded(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** A name as it is stored, to be put into a statement. */
  public static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Quoted names between commas. */
  public static String list(List<String> names) {
    return names.stream().map(Dialect::quoted).collect(Collectors.joining(", "));
  }
}
