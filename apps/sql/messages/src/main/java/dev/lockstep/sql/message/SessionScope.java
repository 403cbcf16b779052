package dev.lockstep.sql.message;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The search path and the settings of a PostgreSQL session. Its {@link #text} may stand wherever a
 * command names a schema, so it is ordered, signed and replayed with the statements.
 *
 * @param settings by their names in lower case
 * @param asText whether results have PostgreSQL's own text for all but integers, truth values and
 *     bytes
 */
@NullMarked
public record SessionScope(List<String> path, Map<String, String> settings, boolean asText) {
  /** The settings that a session may change, with the values under which rows are stored. */
  public static final Map<String, String> FIXED =
      Map.of("timezone", "UTC", "intervalstyle", "postgres", "datestyle", "ISO, MDY");

  /** No name of a schema has this character. */
  private static final String SEPARATOR = "\0";

  private static final String AS_TEXT = SEPARATOR + "text";
  private static final int BYTES_MAX = 4000;
  private static final Pattern APPLICATION = Pattern.compile("[a-z_][a-z0-9_]*\\.[a-z0-9_.]+");
  private static final Pattern RESERVED =
      Pattern.compile("(?s)|pg_.*|information_schema|lockstep_owns_this_database");
  private static final Pattern UTC = Pattern.compile("(Etc/)?(UTC|GMT)|<\\+00>-00");
  private static final Map<String, Pattern> VALUES =
      Map.of(
          "timezone", Pattern.compile("(?i)(?!.*(localtime|posixrules))[-+\\w/:<>,.' ]{1,100}"),
          "intervalstyle", Pattern.compile("postgres|postgres_verbose|sql_standard|iso_8601"),
          "datestyle", Pattern.compile("ISO, (MDY|DMY|YMD)"));

  /** Each statement needs its scope several times, and most sessions have the same. */
  private static volatile Map.@Nullable Entry<String, SessionScope> lastParsed;

  /** Throws {@link IllegalArgumentException} with a sentence for what replicas do not accept. */
  public SessionScope {
    path = List.copyOf(path);
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    for (String schema : path) {
      if (RESERVED.matcher(schema).matches() || schema.contains(SEPARATOR)) {
        throw new IllegalArgumentException(
            "search_path cannot have the schema \"" + schema + "\"; qualify its names");
      }
    }
    settings.forEach(SessionScope::check);
    if (text(path, settings).getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "the settings of a session may have at most " + BYTES_MAX + " bytes together");
    }
  }

  private static void check(String name, String value) {
    Pattern accepted = VALUES.get(name);
    if (accepted == null
        ? !isApplications(name) || value.contains(SEPARATOR)
        : !accepted.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "\"" + name + "\" cannot be set to \"" + value + "\" in a replicated database");
    }
  }

  /**
   * Whether a name in lower case is that of an application's own setting, like {@code app.user}.
   */
  public static boolean isApplications(String name) {
    return APPLICATION.matcher(name).matches() && !name.startsWith("plpgsql.");
  }

  /** Whether a command has the text of a scope in place of a schema. */
  public static boolean isOne(String schema) {
    return schema.startsWith(SEPARATOR);
  }

  /** Reads a {@link #text}; throws like the constructor. */
  public static SessionScope parse(String text) {
    Map.Entry<String, SessionScope> last = lastParsed;
    if (last != null && last.getKey().equals(text)) {
      return last.getValue();
    }
    String[] parts = text.split(SEPARATOR, -1);
    List<String> path = new ArrayList<>();
    Map<String, String> settings = new TreeMap<>();
    for (int i = 1; i + 1 < parts.length; i += 2) {
      if (parts[i].isEmpty()) {
        path.add(parts[i + 1]);
      } else {
        settings.put(parts[i], parts[i + 1]);
      }
    }
    SessionScope scope = new SessionScope(path, settings, wantsText(text));
    lastParsed = Map.entry(text, scope);
    return scope;
  }

  /** The settings of a scope's text; none for the name of a schema. */
  public static Map<String, String> settingsOf(String schema) {
    return isOne(schema) ? parse(schema).settings : Map.of();
  }

  /** The part of a scope's text that decides what names mean; a schema's name stays as it is. */
  public static String namesOf(String schema) {
    if (!isOne(schema)) {
      return schema;
    }
    List<String> path = parse(schema).path;
    return path.size() == 1 ? path.get(0) : text(path, Map.of());
  }

  /**
   * A comment that differs wherever these settings give a literal another meaning; empty for the
   * fixed ones. The engine reads literals once, when a text is prepared.
   */
  public static String comment(Map<String, String> settings) {
    Map<String, String> changed = new TreeMap<>(settings);
    changed.keySet().retainAll(FIXED.keySet());
    return changed.isEmpty() ? "" : " /* " + changed + " */";
  }

  /** Whether times have another offset than in UTC. */
  public static boolean hasZone(Map<String, String> settings) {
    return !UTC.matcher(settings.getOrDefault("timezone", "UTC")).matches();
  }

  /** What stands in place of a schema. */
  public String text() {
    return text(path, settings) + (asText ? AS_TEXT.substring(1) : "");
  }

  /** Whether it is the text of a scope with {@link #asText}. */
  public static boolean wantsText(String schema) {
    return schema.endsWith(AS_TEXT);
  }

  private static String text(List<String> path, Map<String, String> settings) {
    StringBuilder text = new StringBuilder(SEPARATOR);
    path.forEach(schema -> text.append(SEPARATOR).append(schema).append(SEPARATOR));
    settings.forEach(
        (name, value) -> text.append(name).append(SEPARATOR).append(value).append(SEPARATOR));
    return text.toString();
  }
}
