package dev.lockstep.sql.server.migration;

import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.server.EarlierDatabase;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.SequenceState;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.Footprint;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.SchemaChanges;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the schema of an {@link EarlierDatabase} in PostgreSQL, with its sequences and rows.
 * Service thread only.
 */
@NullMarked
public final class MigrationLoad {
  /** The states of a statement that only lacks an object which has failed before. */
  private static final Set<String> UNDEFINED = Set.of("42P01", "3F000");

  private final EarlierDatabase.Contents contents;
  private final MigratedRows rows;
  private final Map<String, List<String>> replacements;
  private final long nowMicros;
  private final List<String> reasons = new ArrayList<>();

  private MigrationLoad(
      EarlierDatabase.Contents contents,
      MigratedRows rows,
      Map<String, List<String>> replacements,
      long nowMicros) {
    this.contents = contents;
    this.rows = rows;
    this.replacements = replacements;
    this.nowMicros = nowMicros;
  }

  /** Copies the rows into a file, so that the earlier database can be closed. */
  public static MigrationLoad of(
      EarlierDatabase.Contents contents,
      Path file,
      Map<String, List<String>> replacements,
      long nowMicros)
      throws IOException, SQLException {
    return new MigrationLoad(
        contents, MigratedRows.copy(contents.tables(), file), replacements, nowMicros);
  }

  /** Empties the database, and fills it and a new state. */
  public void into(Database database, ReplicatedState state)
      throws IOException, SQLException, MigrationRefused {
    state.commands = contents.commands();
    // Its programs had one snapshot by default, and locks that showed their earlier holders'
    // commits.
    // No other level of PostgreSQL protects both kinds of program.
    state.sessionIsolation = Isolation.SERIALIZABLE;
    state.frontIsolation =
        contents.hasPostgresDefaults() ? Isolation.READ_COMMITTED : Isolation.SERIALIZABLE;
    contents.definitions().forEach(each -> state.define(each, Footprint.LASTING));
    replacements.keySet().stream()
        .filter(
            name -> contents.translations().stream().noneMatch(each -> each.name().equals(name)))
        .forEach(name ->
            reasons.add(name + ": it has a replacement, but the database has no such object"));
    try {
      SchemaChanges changes = new SchemaChanges(database, state);
      changes.makeAgain();
      for (EarlierDatabase.Translation each : contents.translations()) {
        define(database, changes, each);
      }
      position(database, state);
      if (reasons.isEmpty()) {
        rows.load(database).forEach(this::refuse);
      }
    } catch (RefusedSql e) {
      reasons.add(String.valueOf(e.getMessage()));
    } catch (SQLException e) {
      reasons.add(messageOf(database, e));
    }
    if (!reasons.isEmpty()) {
      throw new MigrationRefused(reasons);
    }
  }

  /** Throws a failure that other replicas may not have. */
  private static String messageOf(Database database, SQLException failure) throws SQLException {
    if (!database.engine().isVerdict(failure)) {
      throw failure;
    }
    return String.valueOf(failure.getMessage()).replaceAll("\\s*\\n\\s*", "; ");
  }

  private void define(Database database, SchemaChanges changes, EarlierDatabase.Translation object)
      throws SQLException {
    List<String> statements = replacements.getOrDefault(object.name(), object.statements());
    if (!object.doubt().isEmpty() && !replacements.containsKey(object.name())) {
      refuse(object.name(), object.doubt());
      return;
    }
    try {
      for (String sql : statements) {
        SchemaChanges.Prepared definition =
            changes.prepare("", sql, new Plan.Circumstances(nowMicros, 0));
        if (definition == null) {
          throw Refusals.of("0A000", "a replacement may only change the schema");
        }
        definition.make();
        database.onDefined();
      }
    } catch (RefusedSql e) {
      refuse(object.name(), String.valueOf(e.getMessage()));
    } catch (SQLException e) {
      String message = messageOf(database, e);
      if (reasons.isEmpty() || !UNDEFINED.contains(String.valueOf(e.getSQLState()))) {
        refuse(object.name(), message);
      }
    }
  }

  /** It shows the statements, from which the operator can make a replacement. */
  private void refuse(String name, String why) {
    reasons.add(name + ": " + why);
    contents.translations().stream()
        .filter(each -> each.name().equals(name))
        .flatMap(each -> replacements.getOrDefault(name, each.statements()).stream())
        .forEach(sql -> reasons.add("    " + sql));
  }

  /** Only a replacement can have left a sequence out. */
  private void position(Database database, ReplicatedState state) throws SQLException {
    Map<String, SequenceState> sequences =
        new TreeMap<>(database.engine().control().sequences(Map.of()));
    for (EarlierDatabase.Position each : contents.positions()) {
      String name =
          each.column().isEmpty()
              ? each.name()
              : database.analyzer().sequenceOf(each.name(), each.column().get());
      SequenceState made = name == null ? null : sequences.get(name);
      long value = each.state().value();
      if (made != null && value >= made.min() && value <= made.max()) {
        sequences.put(name, made.at(value, each.state().called()));
      } else if (made != null) {
        reasons.add("sequence " + name + " stands at " + value + ", which its replacement lacks");
      }
    }
    state.sequences.adopt(sequences, state.commands);
  }
}
