package dev.lockstep.sql.reader;

import dev.lockstep.sql.reader.release6.server.FinishedDatabase;
import dev.lockstep.sql.reader.release6.server.engine.H2Engine;
import dev.lockstep.sql.server.EarlierDatabase;
import dev.lockstep.sql.server.EarlierDatabase.Contents;
import dev.lockstep.sql.server.EarlierDatabase.Position;
import dev.lockstep.sql.server.EarlierDatabase.Translation;
import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.SequenceState;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintActionType;
import org.h2.constraint.ConstraintReferential;
import org.h2.constraint.ConstraintUnique;
import org.h2.engine.Database;
import org.h2.engine.NullsDistinct;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcResultSet;
import org.h2.mvstore.db.MVTable;
import org.h2.result.SortOrder;
import org.h2.schema.Domain;
import org.h2.schema.Schema;
import org.h2.schema.SchemaObject;
import org.h2.schema.Sequence;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.table.TableView;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Translates the schema of a database on H2, in an order that is the same on all replicas. */
@NullMarked
final class H2Schema {
  /** Names that H2 has chosen. They may differ between replicas. */
  private static final Pattern GENERATED =
      Pattern.compile("(CONSTRAINT|INDEX|PRIMARY_KEY)_(INDEX_)?[0-9A-F_]+");

  private final List<Schema> schemas;
  private final List<Table> relations;
  private final H2Words words = new H2Words();
  private final List<Translation> translations = new ArrayList<>();

  private H2Schema(Database database) {
    schemas =
        database.getAllSchemasNoMeta().stream()
            .filter(each -> !each.getName().matches("INFORMATION_SCHEMA|PG_CATALOG"))
            .sorted(Comparator.comparing(Schema::getName))
            .toList();
    relations = objects(schema -> schema.getAllTablesAndViews(null));
    words.keepApart(schemas.stream().map(Schema::getName).toList());
    schemas.forEach(schema ->
        words.keepApart(schema.getAllTablesAndViews(null).stream().map(Table::getName).toList()));
    relations.forEach(
        table -> words.keepApart(Stream.of(table.getColumns()).map(Column::getName).toList()));
  }

  static Contents contents(H2Engine engine, FinishedDatabase finished) throws SQLException {
    try (Connection connection = engine.connect()) {
      H2Schema schema =
          new H2Schema(((SessionLocal) ((JdbcConnection) connection).getSession()).getDatabase());
      schema.translate();
      return new Contents(
          finished.commands(),
          true,
          List.of(),
          schema.translations,
          schema.positions(finished.sequences()),
          schema.tables().stream().map(table -> schema.rowsOf(table, engine)).toList());
    }
  }

  private <T extends SchemaObject> List<T> objects(Function<Schema, Collection<T>> ofSchema) {
    return schemas.stream()
        .flatMap(schema ->
            ofSchema.apply(schema).stream().sorted(Comparator.comparing(SchemaObject::getName)))
        .toList();
  }

  private List<Table> tables() {
    return relations.stream().filter(MVTable.class::isInstance).toList();
  }

  private List<Sequence> sequences() {
    return objects(Schema::getAllSequences).stream()
        .filter(each -> !each.getBelongsToTable())
        .toList();
  }

  private String name(SchemaObject object) {
    return words.quoted(object.getSchema().getName(), object.getName());
  }

  private String title(String kind, SchemaObject object) {
    return kind
        + " "
        + words.stored(object.getSchema().getName())
        + "."
        + words.stored(object.getName());
  }

  private void add(String title, List<String> statements) {
    translations.add(new Translation(title, List.copyOf(statements), words.takeDoubt()));
  }

  private void add(String kind, SchemaObject object, List<String> statements) {
    comment(kind.toUpperCase(Locale.ROOT) + " " + name(object), object.getComment(), statements);
    add(title(kind, object), statements);
  }

  private static void comment(String on, @Nullable String text, List<String> statements) {
    if (text != null) {
      statements.add("COMMENT ON " + on + " IS " + H2Words.literal(text));
    }
  }

  private void translate() {
    schemas.stream()
        .filter(each -> !each.getName().equals("PUBLIC"))
        .forEach(each ->
            add(
                "schema " + words.stored(each.getName()),
                List.of("CREATE SCHEMA " + words.quoted(each.getName()))));
    sequences()
        .forEach(each ->
            add(
                "sequence",
                each,
                new ArrayList<>(List.of("CREATE SEQUENCE " + name(each) + " " + options(each)))));
    objects(Schema::getAllDomains).stream()
        .sorted(Comparator.comparingInt(H2Schema::depth))
        .forEach(this::domain);
    tables().forEach(this::table);
    for (Constraint.Type type :
        List.of(
            Constraint.Type.PRIMARY_KEY,
            Constraint.Type.UNIQUE,
            Constraint.Type.CHECK,
            Constraint.Type.REFERENTIAL)) {
      tables().forEach(table -> constraints(table, type));
    }
    tables().forEach(this::indexes);
    views().sorted(Comparator.comparingInt(this::depth)).forEach(this::view);
  }

  private static String options(Sequence sequence) {
    return "INCREMENT BY "
        + sequence.getIncrement()
        + " MINVALUE "
        + sequence.getMinValue()
        + " MAXVALUE "
        + sequence.getMaxValue()
        + " START WITH "
        + Math.max(
            sequence.getMinValue(), Math.min(sequence.getMaxValue(), sequence.getStartValue()))
        + (sequence.getCycle() == Sequence.Cycle.CYCLE ? " CYCLE" : "");
  }

  private static int depth(Domain domain) {
    return domain.getDomain() == null ? 0 : 1 + depth(domain.getDomain());
  }

  private void domain(Domain domain) {
    List<String> statements = new ArrayList<>();
    String type =
        domain.getDomain() != null
            ? name(domain.getDomain())
            : H2Types.of(
                domain.getDataType(),
                domain.getSchema().getName(),
                domain.getName() + "_TYPE",
                words,
                statements);
    String checks =
        Stream.ofNullable(domain.getConstraints())
            .flatMap(List::stream)
            .map(each -> " CHECK (" + words.expression(each.getExpression()) + ")")
            .sorted()
            .collect(Collectors.joining());
    statements.add(
        "CREATE DOMAIN "
            + name(domain)
            + " AS "
            + type
            + (domain.getDefaultExpression() == null
                ? ""
                : " DEFAULT " + words.expression(domain.getDefaultExpression()))
            + checks);
    add("domain", domain, statements);
  }

  private void table(Table table) {
    List<String> statements = new ArrayList<>();
    List<String> columns =
        Stream.of(table.getColumns()).map(column -> column(column, statements)).toList();
    statements.add("CREATE TABLE " + name(table) + " (" + String.join(", ", columns) + ")");
    for (Column column : table.getColumns()) {
      comment(
          "COLUMN " + name(table) + "." + words.quoted(column.getName()),
          column.getComment(),
          statements);
    }
    onUpdate(table, statements);
    add("table", table, statements);
  }

  private String column(Column column, List<String> statements) {
    Table table = column.getTable();
    String text =
        words.quoted(column.getName())
            + " "
            + (column.getDomain() != null
                ? name(column.getDomain())
                : H2Types.of(
                    column.getType(),
                    table.getSchema().getName(),
                    table.getName() + "_" + column.getName(),
                    words,
                    statements));
    if (column.getSequence() != null) {
      text +=
          " GENERATED "
              + (column.isGeneratedAlways() ? "ALWAYS" : "BY DEFAULT")
              + " AS IDENTITY ("
              + options(column.getSequence())
              + ")";
    } else if (column.isGenerated()) {
      text +=
          " GENERATED ALWAYS AS (" + words.expression(column.getDefaultExpression()) + ") STORED";
    } else if (column.getDefaultExpression() != null) {
      text += " DEFAULT " + words.expression(column.getDefaultExpression());
    }
    return text + (column.isNullable() ? "" : " NOT NULL");
  }

  /** A trigger sets such a column whenever an update changes the row, but not that column. */
  private void onUpdate(Table table, List<String> statements) {
    List<Column> stored =
        Stream.of(table.getColumns()).filter(column -> !column.isGenerated()).toList();
    String body =
        stored.stream()
            .filter(column -> column.getEffectiveOnUpdateExpression() != null)
            .map(column ->
                "IF NEW.%1$s IS NOT DISTINCT FROM OLD.%1$s THEN NEW.%1$s := %2$s; END IF; "
                    .formatted(
                        words.quoted(column.getName()),
                        words.expression(column.getEffectiveOnUpdateExpression())))
            .collect(Collectors.joining());
    if (!body.isEmpty()) {
      String function = words.quoted(table.getSchema().getName(), table.getName() + "_ON_UPDATE");
      Function<String, String> row =
          prefix ->
              stored.stream()
                  .map(column -> prefix + words.quoted(column.getName()))
                  .collect(Collectors.joining(", ", "ROW(", ")::text"));
      statements.add(
          "CREATE FUNCTION "
              + function
              + "() RETURNS trigger LANGUAGE plpgsql AS "
              + H2Words.literal(
                  "BEGIN IF "
                      + row.apply("NEW.")
                      + " <> "
                      + row.apply("OLD.")
                      + " THEN "
                      + body
                      + "END IF; RETURN NEW; END"));
      statements.add(
          "CREATE TRIGGER on_update BEFORE UPDATE ON "
              + name(table)
              + " FOR EACH ROW EXECUTE FUNCTION "
              + function
              + "()");
    }
  }

  /** Those without a name of their own are numbered in the order of their texts. */
  private void constraints(Table table, Constraint.Type type) {
    List<Translation> made = new ArrayList<>();
    for (Constraint each : table.getConstraints()) {
      if (each.getTable() == table && each.getConstraintType() == type) {
        boolean isNamed = !GENERATED.matcher(each.getName()).matches();
        String sql =
            "ALTER TABLE "
                + name(table)
                + " ADD "
                + (isNamed ? "CONSTRAINT " + words.quoted(each.getName()) + " " : "")
                + constraint(each);
        made.add(
            new Translation(
                isNamed ? title("constraint", each) : "", List.of(sql), words.takeDoubt()));
      }
    }
    addSorted(made, title(type.getSqlName().toLowerCase(Locale.ROOT), table));
  }

  private void addSorted(List<Translation> made, String title) {
    made.sort(Comparator.comparing(each -> each.statements().get(0)));
    int number = 0;
    for (Translation each : made) {
      translations.add(
          each.name().isEmpty()
              ? new Translation(title + " " + ++number, each.statements(), each.doubt())
              : each);
    }
  }

  private String constraint(Constraint constraint) {
    if (constraint instanceof ConstraintReferential key) {
      return "FOREIGN KEY "
          + list(key.getColumns(), false)
          + " REFERENCES "
          + name(key.getRefTable())
          + " "
          + list(key.getRefColumns(), false)
          + action("DELETE", key.getDeleteAction())
          + action("UPDATE", key.getUpdateAction());
    } else if (constraint instanceof ConstraintUnique unique) {
      return (unique.getConstraintType() == Constraint.Type.PRIMARY_KEY
              ? "PRIMARY KEY "
              : "UNIQUE" + nulls(unique.getNullsDistinct()) + " ")
          + list(unique.getColumns(), false);
    }
    return "CHECK (" + words.expression(constraint.getExpression()) + ")";
  }

  private static String action(String event, ConstraintActionType action) {
    return " ON " + event + " " + action.getSqlName();
  }

  private static String nulls(@Nullable NullsDistinct distinct) {
    return distinct == null || distinct == NullsDistinct.DISTINCT
        ? ""
        : " NULLS " + distinct.name().replace('_', ' ');
  }

  private String list(IndexColumn[] columns, boolean isSorted) {
    return Stream.of(columns)
        .map(each ->
            words.quoted(each.column.getName())
                + (isSorted && (each.sortType & SortOrder.DESCENDING) != 0 ? " DESC" : ""))
        .collect(Collectors.joining(", ", "(", ")"));
  }

  /** PostgreSQL makes those of unique constraints by itself, but not those of foreign keys. */
  private void indexes(Table table) {
    List<Translation> made = new ArrayList<>();
    for (Index index : table.getIndexes()) {
      IndexType type = index.getIndexType();
      if (!type.isScan()
          && !type.isPrimaryKey()
          && !(type.isUnique() && type.getBelongsToConstraint())) {
        boolean isNamed =
            !type.getBelongsToConstraint() && !GENERATED.matcher(index.getName()).matches();
        int keys = type.isUnique() ? index.getUniqueColumnCount() : index.getIndexColumns().length;
        String sql =
            "CREATE "
                + (type.isUnique() ? "UNIQUE " : "")
                + "INDEX "
                + (isNamed ? words.quoted(index.getName()) + " " : "")
                + "ON "
                + name(table)
                + (type.isSpatial() ? " USING gist " : " ")
                + list(Arrays.copyOf(index.getIndexColumns(), keys), true)
                + nulls(type.isUnique() ? type.getNullsDistinct() : null);
        made.add(new Translation(isNamed ? title("index", index) : "", List.of(sql), ""));
      }
    }
    addSorted(made, title("index", table));
  }

  private Stream<TableView> views() {
    return relations.stream().filter(TableView.class::isInstance).map(TableView.class::cast);
  }

  /** How many views lie below one. */
  private int depth(TableView view) {
    return views()
        .filter(other -> other.getDependentViews().contains(view))
        .mapToInt(other -> 1 + depth(other))
        .max()
        .orElse(0);
  }

  private void view(TableView view) {
    String columns =
        Stream.of(view.getColumns())
            .map(each -> words.quoted(each.getName()))
            .collect(Collectors.joining(", "));
    add(
        "view",
        view,
        new ArrayList<>(
            List.of(
                "CREATE VIEW "
                    + name(view)
                    + " ("
                    + columns
                    + ") AS "
                    + words.sql(view.getQuerySQL()))));
  }

  private List<Position> positions(Map<String, SequenceState> states) {
    Function<String[], SequenceState> state =
        parts -> Objects.requireNonNull(states.get(DatabaseSchema.name(parts)));
    List<Position> positions = new ArrayList<>();
    for (Sequence each : sequences()) {
      positions.add(
          new Position(
              name(each),
              Optional.empty(),
              state.apply(new String[] {each.getSchema().getName(), each.getName()})));
    }
    for (Table table : tables()) {
      Stream.of(table.getColumns())
          .filter(column -> column.getSequence() != null)
          .forEach(column ->
              positions.add(
                  new Position(
                      name(table),
                      Optional.of(words.stored(column.getName())),
                      state.apply(
                          new String[] {
                            table.getSchema().getName(), table.getName(), column.getName()
                          }))));
    }
    return positions;
  }

  private EarlierDatabase.Table rowsOf(Table table, H2Engine engine) {
    List<Column> columns = List.of(table.getColumns());
    String query =
        columns.stream()
            .map(each -> DatabaseSchema.name(each.getName()))
            .collect(
                Collectors.joining(
                    ", ",
                    "SELECT ",
                    " FROM " + DatabaseSchema.name(table.getSchema().getName(), table.getName())));
    return new EarlierDatabase.Table(
        words.stored(table.getSchema().getName()),
        words.stored(table.getName()),
        columns.stream()
            .map(each ->
                new EarlierDatabase.Column(
                    words.stored(each.getName()), H2Types.isBinary(each.getType())))
            .toList(),
        consumer -> {
          try (Connection connection = engine.connect();
              Statement statement = connection.createStatement()) {
            statement.execute("SET LAZY_QUERY_EXECUTION TRUE");
            JdbcResultSet rows = (JdbcResultSet) statement.executeQuery(query);
            while (rows.next()) {
              @Nullable Object[] row = new Object[columns.size()];
              for (int i = 0; i < row.length; i++) {
                row[i] = H2Types.text(rows.getInternal(i + 1), columns.get(i).getType());
              }
              consumer.accept(row);
            }
          }
        });
  }
}
