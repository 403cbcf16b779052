package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Reads PostgreSQL's parse trees, in the text form that its catalogue stores and that {@code
 * debug_print_rewritten} sends. Only what is listed here counts as deterministic, so a construct of
 * a later version is not overlooked. Made for one state of the schema.
 */
@NullMarked
final class PostgresTrees {
  private static final long FIRST_USER_OID = 16_384;

  /** Nodes whose value follows from their parts and from the functions that they name. */
  private static final Set<String> NODES =
      Set.of(
          """
          QUERY RTE RANGETBLENTRY RTEPERMISSIONINFO RANGETBLREF RANGETBLFUNCTION ALIAS FROMEXPR
          JOINEXPR TARGETENTRY SORTGROUPCLAUSE ROWMARKCLAUSE WINDOWCLAUSE GROUPINGSET GROUPINGFUNC
          COMMONTABLEEXPR SETOPERATIONSTMT ONCONFLICTEXPR INFERENCEELEM WITHCHECKOPTION MERGEACTION
          VAR CONST PARAM AGGREF WINDOWFUNC SUBSCRIPTINGREF FUNCEXPR NAMEDARGEXPR OPEXPR
          DISTINCTEXPR NULLIFEXPR SCALARARRAYOPEXPR BOOLEXPR SUBLINK FIELDSELECT FIELDSTORE
          RELABELTYPE COERCEVIAIO ARRAYCOERCEEXPR CONVERTROWTYPEEXPR COLLATE COLLATEEXPR CASE
          CASEEXPR WHEN CASEWHEN CASETESTEXPR ARRAY ARRAYEXPR ROW ROWEXPR ROWCOMPARE ROWCOMPAREEXPR
          COALESCE COALESCEEXPR MINMAX MINMAXEXPR XMLEXPR NULLTEST BOOLEANTEST COERCETODOMAIN
          COERCETODOMAINVALUE SETTODEFAULT NEXTVALUEEXPR JSONISPREDICATE JSONFORMAT JSONVALUEEXPR
          JSONRETURNING JSONCONSTRUCTOREXPR JSONEXPR JSONBEHAVIOR\
          """
              .split("\\s+"));

  /**
   * Each function that is deterministic (true) or that may hash the OID of an enum's label (false).
   * The stable ones here follow only settings that Lockstep fixes. The group controls sequences and
   * its own functions.
   */
  private static final String FUNCTIONS =
      """
      SELECT oid, proname !~ '^(hashenum|hash_(array|record|range|multirange|aclitem)|satisfies_hash)'
      FROM pg_proc WHERE pronamespace = '@'::regnamespace
        OR pronamespace = 'pg_catalog'::regnamespace AND (
          provolatile = 'i' OR provolatile = 's' AND prosrc <> 'timetz_zone' AND (
            proname = ANY ('{%s}')
            OR proname ~ '^(date|timestamp|timestamptz|interval)_(eq|ne|lt|le|gt|ge|cmp|pl|mi)_'
            OR proname ~ '^(anytextcat|textanycat|ts_match_t[tq]|generate_series|xml|jsonb?_(object_)?agg)$')
          OR proname IN ('nextval', 'setval'))\
      """
          .replace("@", EngineControl.OWN_SCHEMA)
          .formatted(String.join(",", PostgresControl.FIXED_BY_SETTINGS));

  /**
   * Each type with each type of which it directly consists, and the relation whose rows it holds.
   */
  private static final String PARTS =
      """
      SELECT t.oid, CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.typelem END, 0::oid AS relation
        FROM pg_type t LEFT JOIN pg_type e ON e.oid = t.typelem
        WHERE (t.typtype = 'd' OR t.typelem <> 0) AND coalesce(e.typrelid, 0) = 0
      UNION ALL SELECT typarray, t.oid, c.oid FROM pg_class c JOIN pg_type t ON t.oid = reltype
      UNION ALL SELECT rngtypid, rngsubtype, 0::oid FROM pg_range
      UNION ALL SELECT (to_jsonb(r) ->> 'rngmultitypid')::oid, rngsubtype, 0::oid FROM pg_range r
      UNION ALL SELECT c.reltype, a.atttypid, c.oid FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
        WHERE a.attnum > 0 AND c.reltype <> 0\
      """;

  /** Each type that is a time, an enum, the number of an object, or a text. */
  private static final String TYPES =
      """
      SELECT oid, CASE WHEN typtype = 'e' THEN 'enum' WHEN typcategory = 'D' THEN 'time'
          WHEN typcategory = 'S' THEN 'text' ELSE 'oid' END, 0::oid AS relation
      FROM pg_type WHERE typtype = 'e' OR typcategory IN ('D', 'S') OR oid < 16384
          AND typname ~ '^(reg(?!config|dictionary)|aclitem)'\
      """;

  private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\.");
  private static final Pattern NODE = Pattern.compile("\\{(\\w+)");
  private static final Pattern FUNCTION =
      Pattern.compile(":(?:funcid|opfuncid|aggfnoid|winfnoid) (\\d+)");
  private static final Pattern TYPE =
      Pattern.compile(":(?:(?:const|var|param|result|funcresult|opresult)type|typid) (\\d+)");

  /** The result type of an SQL/JSON function, which may read it from a text. */
  private static final Pattern JSON_RESULT = Pattern.compile(":typid (\\d+)");

  private static final Pattern RELATION = Pattern.compile(":relid (\\d+)");
  private static final Pattern CONSTANT =
      Pattern.compile(":consttype (\\d+)[^{}]*:constisnull false");
  private static final Pattern CALL_RESULT = Pattern.compile(":(?:func|op)resulttype (\\d+)");
  private static final Pattern PARAMETER =
      Pattern.compile("\\{PARAM :paramkind 0 :paramid (\\d+) :paramtype (\\d+)");

  /** The constant that names the sequence of nextval or setval, whose OID goes nowhere else. */
  private static final Pattern SEQUENCE =
      Pattern.compile("(:funcid (?:1574|1576|1765) [^{}]*\\{CONST) :consttype 2205");

  /** A conversion through text: the parameter that it converts, if any, and its result type. */
  private static final Pattern CONVERSION =
      Pattern.compile(
          "(?:\\{COERCEVIAIO :arg \\{PARAM :paramkind 0 :paramid (\\d+)[^{}]*\\})? :resulttype (\\d+) :resultcollid ");

  private final Map<Long, Boolean> functions;
  private final Set<Long> times = new HashSet<>();
  private final Set<Long> enums = new HashSet<>();
  private final Set<Long> oids = new HashSet<>();
  private final Set<Long> texts = new HashSet<>();

  /**
   * Reads the types that the database has now.
   *
   * @param functions from {@link #functions}
   */
  PostgresTrees(Connection connection, CatalogRows rows, Map<Long, Boolean> functions)
      throws SQLException {
    this.functions = functions;
    Map<String, Set<Long>> kinds = Map.of("time", times, "enum", enums, "oid", oids, "text", texts);
    Map<Long, List<Long>> wholes = new HashMap<>();
    rows.all(connection, PARTS, row -> Map.entry(row.getLong(2), row.getLong(1)))
        .forEach(each ->
            wholes.computeIfAbsent(each.getKey(), part -> new ArrayList<>()).add(each.getValue()));
    // A type counts as what it contains.
    for (Map.Entry<String, Long> each :
        rows.all(connection, TYPES, row -> Map.entry(row.getString(2), row.getLong(1)))) {
      Set<Long> found = Objects.requireNonNull(kinds.get(each.getKey()));
      for (Deque<Long> open = new ArrayDeque<>(List.of(each.getValue())); !open.isEmpty(); ) {
        Long type = open.pop();
        if (type != 0 && found.add(type)) {
          open.addAll(wholes.getOrDefault(type, List.of()));
        }
      }
    }
  }

  /** What no schema change alters. */
  static Map<Long, Boolean> functions(Connection connection) throws SQLException {
    Map<Long, Boolean> functions = new HashMap<>();
    PostgresCatalog.each(
        connection, FUNCTIONS, row -> functions.put(row.getLong(1), row.getBoolean(2)));
    return functions;
  }

  boolean containsEnum(long type) {
    return enums.contains(type);
  }

  boolean containsOid(long type) {
    return oids.contains(type);
  }

  /** Whether any value in a tree is or contains an enum. */
  boolean mentionsEnum(String tree) {
    return numbers(TYPE, tree).anyMatch(enums::contains);
  }

  /**
   * Reads a tree.
   *
   * @param doubtful tables that make any statement on them {@link Resolution.Hazard#UNKNOWN}
   */
  Resolution read(String text, Set<Long> doubtful) {
    // Names have their special characters escaped, and lines are broken at spaces.
    String plain = ESCAPE.matcher(text).replaceAll("_").replace('\n', ' ');
    String tree = SEQUENCE.matcher(plain).replaceAll("$1");
    Set<Resolution.Hazard> hazards = EnumSet.noneOf(Resolution.Hazard.class);
    Set<Integer> parameters = new HashSet<>();
    boolean computesText =
        numbers(CALL_RESULT, tree.replaceAll("\\{NULLIFEXPR[^{]*", "")).anyMatch(texts::contains)
            || JSON_RESULT.matcher(tree).find();
    if (numbers(JSON_RESULT, tree).anyMatch(times::contains)) {
      hazards.add(Resolution.Hazard.TEXT_TO_TIME);
    }
    List<MatchResult> conversions = CONVERSION.matcher(tree).results().toList();
    for (MatchResult conversion : conversions) {
      if (!times.contains(Long.parseLong(conversion.group(2)))) {
        computesText = true;
      } else if (conversion.group(1) == null) {
        hazards.add(Resolution.Hazard.TEXT_TO_TIME);
      } else {
        parameters.add(Integer.parseInt(conversion.group(1)) - 1);
      }
    }
    PARAMETER
        .matcher(tree)
        .results()
        .filter(each -> times.contains(Long.parseLong(each.group(2))))
        .forEach(each -> parameters.add(Integer.parseInt(each.group(1)) - 1));
    if (numbers(TYPE, tree).anyMatch(oids::contains)
        || numbers(FUNCTION, tree).anyMatch(each -> !functions.getOrDefault(each, true))) {
      hazards.add(Resolution.Hazard.OID);
    }
    List<String> nodes = NODE.matcher(tree).results().map(each -> each.group(1)).toList();
    if (!NODES.containsAll(nodes)
        || Collections.frequency(nodes, "COERCEVIAIO") != conversions.size()
        || !numbers(FUNCTION, tree).allMatch(functions::containsKey)
        || numbers(RELATION, tree)
            .anyMatch(each -> (each > 0 && each < FIRST_USER_OID) || doubtful.contains(each))
        || tree.contains(":varattno -")) {
      hazards.add(Resolution.Hazard.UNKNOWN);
    }
    return new Resolution(
        hazards, numbers(CONSTANT, tree).anyMatch(times::contains), parameters, computesText);
  }

  private static Stream<Long> numbers(Pattern field, String tree) {
    return field.matcher(tree).results().map(each -> Long.valueOf(each.group(1)));
  }
}
