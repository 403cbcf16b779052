package dev.lockstep.sql.tests.differential;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Runs the statements of one seed, mixed with checkpoints, verifications and restarts. */
final class Workload {
  private static final int TABLES_MAX = 5;

  /** Of 1,000 choices for a step, those below this one change the schema. */
  private static final int SCHEMA_CHOICES = 145;

  /**
   * Only the first steps of each period change the schema. A change drops the replicas' connections
   * and plans, so without a pause nothing would run on a connection that has cached anything.
   */
  private static final int PERIOD_STEPS = 320;

  private static final int SCHEMA_STEPS = 80;

  /** Starts an empty database to test. */
  interface Subjects {
    Subject start(Engines engines) throws SQLException;
  }

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;
  private final Tables tables;
  private final Alterations alterations;
  private final OtherObjects otherObjects;
  private final Sequences sequences;
  private final Changes changes;
  private final Queries queries;
  private final PhysicalOrder physicalOrder;
  private final HostileData hostileData;
  private final Partitions partitions;
  private final Races races;
  private int steps;

  private Workload(Dice dice, Comparison both) {
    this.dice = dice;
    this.both = both;
    schema = new Schema(dice);
    tables = new Tables(dice, schema, both);
    alterations = new Alterations(dice, schema, both, tables);
    otherObjects = new OtherObjects(dice, schema, both);
    sequences = new Sequences(dice, schema, both);
    changes = new Changes(dice, schema, both);
    queries = new Queries(dice, schema, both);
    physicalOrder = new PhysicalOrder(dice, schema, both);
    hostileData = new HostileData(dice, schema, both);
    partitions = new Partitions(dice, schema, both);
    races = new Races(dice, schema, both);
  }

  /** Runs one seed after another until the settings' number of statements is reached. */
  static Report run(Engines engines, Subjects subjects, Settings settings) throws SQLException {
    Report report = new Report(settings);
    for (long seed = settings.seed(); report.statements() < settings.statements(); seed++) {
      report.beginSeed(seed);
      int end = Math.min(settings.statements(), report.statements() + settings.statementsPerSeed());
      try (Connection plain = engines.plain("plain");
          Subject subject = subjects.start(engines)) {
        Comparison both = new Comparison(plain, subject, report);
        Workload workload = new Workload(new Dice(seed), both);
        both.reportingFailures(() -> workload.runUntil(end, report, settings.restartEvery()));
      }
    }
    return report;
  }

  private void runUntil(int end, Report report, int restartEvery) throws SQLException {
    int restartAt = report.statements() + dice.between(restartEvery / 2, restartEvery * 3 / 2);
    while (report.statements() < end) {
      step();
      if (report.statements() >= restartAt) {
        restart();
        restartAt = report.statements() + dice.between(restartEvery / 2, restartEvery * 3 / 2);
      }
    }
    schema.allTables().forEach(both::compare);
    both.checkpoint();
    both.restart(Subject.Restart.ALL, 0, tableNames());
  }

  private List<String> tableNames() {
    return schema.allTables().stream().map(Table::toString).toList();
  }

  private void step() throws SQLException {
    boolean changesSchema = steps++ % PERIOD_STEPS < SCHEMA_STEPS;
    int choice = dice.between(changesSchema ? 0 : SCHEMA_CHOICES, 999);
    if (schema.tables.size() < 2 || choice < 20) {
      replaceTable();
    } else if (choice < 80) {
      alterations.next();
    } else if (choice < 115) {
      otherObjects.next();
    } else if (choice < 120) {
      tables.truncate(dice.pick(schema.tables));
    } else if (choice < SCHEMA_CHOICES && dice.has(Dice.Feature.SEQUENCES)) {
      sequences.define();
    } else if (choice >= SCHEMA_CHOICES && choice < 175) {
      transaction();
    } else if (choice >= 175 && choice < 181) {
      schema.allTables().forEach(both::compare);
      both.verify();
    } else if (choice >= 181 && choice < 261 && dice.has(Dice.Feature.HOSTILE_DATA)) {
      hostileData.next();
    } else if (choice >= 261 && choice < 311 && dice.has(Dice.Feature.PARTITIONS)) {
      partitions.next();
    } else if (choice >= 311 && choice < 341 && dice.has(Dice.Feature.RACES)) {
      races.next();
    } else {
      statement();
    }
  }

  private void replaceTable() {
    if (schema.tables.size() >= TABLES_MAX) {
      tables.drop(dice.pick(schema.tables));
      return;
    }
    Table table = tables.create();
    if (table != null) {
      changes.insert(table);
    }
  }

  /** A statement that may be part of a transaction. */
  private void statement() {
    int choice = dice.below(100);
    if (choice < 36) {
      changes.next();
    } else if (choice < 40 && !schema.sequences.isEmpty()) {
      sequences.draw();
    } else if (choice >= 40 && choice < 42 && !schema.orderTables.isEmpty()) {
      physicalOrder.next();
    } else {
      queries.next();
    }
  }

  /** No DDL: the driver documents that it commits. After an error it allows only a rollback. */
  private void transaction() throws SQLException {
    both.begin();
    for (int left = dice.between(1, 8); left > 0 && !both.isAborted(); left--) {
      if (dice.percent(25)) {
        both.savepoint();
      }
      if (dice.percent(40)) {
        changes.next();
      } else {
        statement();
      }
      if (both.hasSavepoint() && (both.isAborted() || dice.percent(25))) {
        both.rollbackToSavepoint();
        both.compareChanged();
      } else if (both.hasSavepoint() && dice.percent(15)) {
        both.releaseSavepoint();
      }
    }
    if (both.isAborted() || dice.percent(20)) {
      both.rollback();
    } else {
      both.commit();
    }
    both.compareChanged();
  }

  /** Puts some changes behind a checkpoint, so that the replicas replay them on the loaded rows. */
  private void restart() throws SQLException {
    boolean orderMatters = dice.has(Dice.Feature.PHYSICAL_ORDER);
    if (orderMatters) {
      physicalOrder.prepare();
    }
    if (dice.percent(70)) {
      both.checkpoint();
    }
    for (int left = dice.between(1, 5); left > 0; left--) {
      if (orderMatters && dice.percent(70)) {
        physicalOrder.next();
      } else if (!schema.tables.isEmpty()) {
        changes.next();
      }
    }
    Subject.Restart kind =
        dice.pick(
            List.of(
                Subject.Restart.ALL,
                Subject.Restart.ALL,
                Subject.Restart.ONE,
                Subject.Restart.WIPE));
    both.restart(kind, dice.below(Group.REPLICAS), tableNames());
  }
}
