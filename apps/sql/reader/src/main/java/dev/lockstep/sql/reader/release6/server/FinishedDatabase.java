package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import dev.lockstep.sql.reader.release6.server.engine.SequenceState;
import dev.lockstep.sql.server.EarlierDatabase;
import dev.lockstep.sql.server.state.Definition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a database of release 0.6 or earlier holds after its last command. */
public final class FinishedDatabase {
  private final Database database;
  private final ReplicatedState state;

  FinishedDatabase(Database database) {
    this.database = database;
    state = database.state();
  }

  /** How many commands it has executed. */
  public long commands() {
    return state.commands;
  }

  /** Whether PostgreSQL's clients began at READ COMMITTED. */
  public boolean hasPostgresDefaults() {
    return state.version4OrNull != null && state.version4OrNull.wasNew;
  }

  /** By their qualified names. */
  public Map<String, dev.lockstep.sql.server.engine.SequenceState> sequences() {
    return converted(database.sequences().states());
  }

  private static Map<String, dev.lockstep.sql.server.engine.SequenceState> converted(
      Map<String, SequenceState> states) {
    Map<String, dev.lockstep.sql.server.engine.SequenceState> converted = new TreeMap<>();
    states.forEach((name, each) ->
        converted.put(
            name,
            new dev.lockstep.sql.server.engine.SequenceState(
                each.value(),
                each.called(),
                each.increment(),
                each.min(),
                each.max(),
                each.cycle())));
    return converted;
  }

  /** What {@link SchemaChanges#makeAgain} would execute on PostgreSQL. */
  public List<Definition> definitions() {
    List<ReplicatedState.Definition> all = state.definitions();
    Version2State version2 = state.version2OrNull;
    int older = all.size() - version2.definitions.size();
    int untimed = all.size() - state.version3OrNull.definitions.size();
    // Version 2 did not keep the time of a definition. That of the last change has always done.
    Plan.Circumstances late = new Plan.Circumstances(version2.changedMicros, 0);
    List<Definition> definitions = new ArrayList<>();
    all.subList(0, older)
        .forEach(
            each -> definitions.add(definition(each.schema(), each.sql(), "", Map.of(), late)));
    version2.upgradedDefaults.forEach(
        sql -> definitions.add(definition("", sql, "", Map.of(), late)));
    for (int i = older; i < all.size(); i++) {
      Version2State.EngineDefinition each = version2.definitions.get(i - older);
      definitions.add(
          definition(
              all.get(i).schema(),
              all.get(i).sql(),
              each.sql(),
              each.positions(),
              i < untimed ? late : state.version3OrNull.definitions.get(i - untimed)));
    }
    return definitions;
  }

  private static Definition definition(
      String schema,
      String sql,
      String engineSql,
      Map<String, SequenceState> positions,
      Plan.Circumstances at) {
    return new Definition(
        schema,
        sql,
        engineSql,
        converted(positions),
        new dev.lockstep.sql.server.determinism.Plan.Circumstances(
            at.timestampMicros(), at.seed()));
  }

  /** The tables with the texts that a checkpoint of PostgreSQL holds. */
  public List<EarlierDatabase.Table> tables() {
    return database.tables().stream()
        .map(table ->
            new EarlierDatabase.Table(
                table.schema(),
                table.name(),
                table.stored().stream()
                    .map(column ->
                        new EarlierDatabase.Column(
                            column.name(), column.typeName().equals("bytea")))
                    .toList(),
                consumer -> {
                  EngineTransaction reader = database.begin("", Engine.Patience.LONG);
                  try {
                    reader.forEachRow(table, consumer::accept);
                  } finally {
                    reader.rollback();
                  }
                }))
        .toList();
  }
}
