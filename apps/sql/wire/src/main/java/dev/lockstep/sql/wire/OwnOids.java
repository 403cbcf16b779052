package dev.lockstep.sql.wire;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The OIDs that clients see for what users have defined. The real ones differ between replicas.
 * These follow from the qualified name, so they survive a restart. Thread-safe.
 */
@NullMarked
final class OwnOids {
  private static final int FIRST = 1_000_000_000;
  private static final String TYPE = "regtype ";

  /**
   * Turns the OID in {@code %1$s} into itself if it is built in, and else into a kind and a name.
   */
  static final String NAMING =
      """
      CASE WHEN %1$s < 16384 THEN %1$s::text WHEN %1$s IS NOT NULL THEN coalesce(
        (SELECT CASE WHEN relnamespace = 99 THEN 'toast -'
           ELSE 'regclass ' || relnamespace::regnamespace::text || '.' || quote_ident(relname) END
         FROM pg_catalog.pg_class WHERE oid = %1$s),
        (SELECT 'regtype ' || typnamespace::regnamespace::text || '.' || quote_ident(typname)
         FROM pg_catalog.pg_type WHERE oid = %1$s),
        (SELECT 'regnamespace ' || quote_ident(nspname) FROM pg_catalog.pg_namespace WHERE oid = %1$s),
        (SELECT 'regprocedure ' || oid::regprocedure::text FROM pg_catalog.pg_proc WHERE oid = %1$s),
        (SELECT 'regrole ' || quote_ident(rolname) FROM pg_catalog.pg_roles WHERE oid = %1$s),
        (SELECT 'constraint ' || conrelid::regclass::text || '.' || conname
         FROM pg_catalog.pg_constraint WHERE oid = %1$s),
        'other -') END\
      """;

  private final Map<Integer, String> names = new HashMap<>();

  /** The OID for a result of {@link #NAMING}. */
  synchronized int of(String named) {
    if (named.matches("[0-9]{1,5}")) {
      return Integer.parseInt(named);
    }
    int oid = FIRST + Math.floorMod(named.hashCode(), FIRST);
    while (!names.computeIfAbsent(oid, free -> named).equals(named)) {
      oid++;
    }
    return oid;
  }

  /** An expression for each replica's own OID, if the text is an OID of this front that has one. */
  synchronized Optional<String> expression(String digits) {
    if (digits.matches("\\{[0-9,]+\\}")) {
      List<String> all = List.of(digits.substring(1, digits.length() - 1).split(",", -1));
      return all.stream().noneMatch(each -> expression(each).isPresent())
          ? Optional.empty()
          : Optional.of(
              all.stream()
                  .map(each -> expression(each).orElse(each))
                  .collect(Collectors.joining(", ", "(ARRAY[", "]::oid[])")));
    }
    String named = digits.matches("1[0-9]{9}") ? names.get(Integer.parseInt(digits)) : null;
    if (named == null || !named.startsWith("reg")) {
      return Optional.empty();
    }
    String[] parts = named.split(" ", 2);
    return Optional.of("(pg_catalog.to_" + parts[0] + "(" + Sql.literal(parts[1]) + ")::oid)");
  }

  synchronized Optional<PgType> type(int oid) {
    return Optional.ofNullable(names.get(oid))
        .filter(named -> named.startsWith(TYPE))
        .map(named -> new PgType(oid, named.substring(TYPE.length()), -1, null));
  }
}
