package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds what in a PostgreSQL schema would be evaluated differently by another database: by another
 * replica, or by this one when it loads a checkpoint.
 */
@NullMarked
final class PostgresHazards {
  /**
   * The expressions that the catalogue stores: an identifier, its table, a description, the tree.
   */
  private static final String EXPRESSIONS =
      """
      SELECT 'check ' || oid, conrelid AS relation, 'constraint ' || conname, conbin::text
        FROM pg_constraint WHERE contype = 'c' AND oid >= 16384
      UNION ALL SELECT 'index ' || indexrelid, indrelid, 'index ' || indexrelid::regclass,
        concat(indexprs, indpred) FROM pg_index WHERE indexrelid >= 16384
      UNION ALL SELECT CASE attgenerated WHEN '' THEN 'default ' ELSE 'generated ' END || d.oid,
        adrelid, 'the value of column ' || attname, adbin::text
        FROM pg_attrdef d JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum
      UNION ALL SELECT 'domain ' || oid || typdefaultbin::text, 0::oid, 'the default of domain ' || typname,
        typdefaultbin::text FROM pg_type WHERE oid >= 16384 AND typdefaultbin IS NOT NULL
      UNION ALL SELECT 'key ' || partrelid, partrelid, 'the partition key of ' || partrelid::regclass,
        partexprs::text FROM pg_partitioned_table WHERE partexprs IS NOT NULL\
      """;

  private static final String COLUMNS =
      PostgresCatalog.RELATIONS
          + "SELECT r.oid AS relation, a.attnum, a.attname, a.atttypid FROM r JOIN pg_attribute a ON a.attrelid = r.oid WHERE r.relkind IN ('r', 'p') AND a.attnum > 0";

  /**
   * One row for each key column of a table with hash partitions. An expression has no type here.
   */
  private static final String HASH_KEYS =
      PostgresCatalog.RELATIONS
          + """
          SELECT r.oid AS relation, r.name, a.atttypid, coalesce(p.partexprs::text, '')
          FROM pg_partitioned_table p JOIN r ON r.oid = p.partrelid
          LEFT JOIN pg_attribute a ON a.attrelid = r.oid AND a.attnum = ANY (p.partattrs)
          WHERE p.partstrat = 'h'\
          """;

  private static final Pattern ADDS = Pattern.compile("(?is)\\bALTER\\b.*\\bADD\\b");

  /**
   * One entry of {@link #refusals}, and the table that it adds to each of the sets below, if any.
   */
  private record Hazard(
      String identifier, String reason, @Nullable Long doubtful, @Nullable String hashedByOid) {}

  private final PostgresTrees trees;

  /** By an identifier that survives renames: why the object is not accepted. */
  private final Map<String, String> refusals = new HashMap<>();

  /** The tables in which a row may be accepted or placed differently on each replica. */
  private final Set<Long> doubtful = new HashSet<>();

  private final Set<String> hashedByOid = new HashSet<>();

  PostgresHazards(Connection connection, CatalogRows rows, Map<Long, Boolean> functions)
      throws SQLException {
    trees = new PostgresTrees(connection, rows, functions);
    List<Optional<Hazard>> found =
        new ArrayList<>(rows.all(connection, EXPRESSIONS, this::ofExpression));
    found.addAll(rows.all(connection, COLUMNS, this::ofColumn));
    found.addAll(rows.all(connection, HASH_KEYS, this::ofHashKey));
    for (Hazard each : found.stream().flatMap(Optional::stream).toList()) {
      refusals.put(each.identifier, each.reason);
      Optional.ofNullable(each.doubtful).ifPresent(doubtful::add);
      Optional.ofNullable(each.hashedByOid).ifPresent(hashedByOid::add);
    }
    List<List<Long>> inheritance =
        rows.all(
            connection,
            "SELECT inhrelid AS relation, inhparent FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid WHERE relkind IN ('r', 'p')",
            row -> List.of(row.getLong(1), row.getLong(2)));
    // A statement on any table of a hierarchy may reach the doubtful one.
    for (int before = 0; before < doubtful.size(); ) {
      before = doubtful.size();
      inheritance.stream()
          .filter(pair -> !Collections.disjoint(pair, doubtful))
          .forEach(doubtful::addAll);
    }
  }

  private Optional<Hazard> ofExpression(ResultSet row) throws SQLException {
    Set<Resolution.Hazard> hazards = trees.read(row.getString(4), Set.of()).hazards();
    if (hazards.isEmpty()) {
      return Optional.empty();
    }
    String why =
        switch (Collections.min(hazards)) {
          case OID -> " depends on an OID, which each database chooses itself";
          case TEXT_TO_TIME ->
              " converts a text to a time, and each database would read 'now' from its own clock";
          case UNKNOWN -> " may give each database another value";
        };
    return Optional.of(
        new Hazard(
            row.getString(1),
            row.getString(3) + why + "; store the value in a plain column with INSERT or UPDATE",
            isDefault(row.getString(1)) ? null : row.getLong(2),
            null));
  }

  private Optional<Hazard> ofColumn(ResultSet row) throws SQLException {
    if (!trees.containsOid(row.getLong(4))) {
      return Optional.empty();
    }
    return Optional.of(
        new Hazard(
            "column " + row.getLong(1) + " " + row.getInt(2),
            "column "
                + row.getString(3)
                + " would hold an OID, which each database chooses itself; store the name as text",
            null,
            null));
  }

  private Optional<Hazard> ofHashKey(ResultSet row) throws SQLException {
    if (!trees.containsEnum(row.getLong(3)) && !trees.mentionsEnum(row.getString(4))) {
      return Optional.empty();
    }
    return Optional.of(
        new Hazard(
            "hash " + row.getLong(1),
            "the hash of an enum depends on an OID, which each database chooses itself; partition "
                + row.getString(2)
                + " by list, or by the hash of another column",
            row.getLong(1),
            row.getString(2)));
  }

  private static boolean isDefault(String identifier) {
    return identifier.startsWith("default ");
  }

  /** Reads the tree of a statement. */
  Resolution resolve(String tree) {
    return trees.read(tree, doubtful);
  }

  /**
   * Refuses the schema change that led here if it has added a hazard. The default of a column
   * counts only if existing rows get it; otherwise it is part of the statements that use it.
   */
  void refuseNewSince(PostgresHazards before, String change) throws SQLException {
    boolean fillsRows = ADDS.matcher(change).find();
    Optional<String> reason =
        refusals.entrySet().stream()
            .filter(each -> !before.refusals.containsKey(each.getKey()))
            .filter(each -> fillsRows || !isDefault(each.getKey()))
            .map(Map.Entry::getValue)
            .min(Comparator.naturalOrder());
    if (reason.isPresent()) {
      throw new SQLException(reason.get(), "0A000");
    }
  }

  /**
   * See {@link EngineControl#placedByOid}. Of several such tables above a partition, the highest.
   */
  Map<String, String> placedByOid(DatabaseSchema schema) {
    Map<String, String> tables = new HashMap<>();
    for (String part : schema.parents().keySet()) {
      for (String whole : hashedByOid) {
        if (!part.equals(whole) && schema.isPartOf(part, whole)) {
          tables.merge(part, whole, (one, other) -> schema.isPartOf(one, other) ? other : one);
        }
      }
    }
    return tables;
  }
}
