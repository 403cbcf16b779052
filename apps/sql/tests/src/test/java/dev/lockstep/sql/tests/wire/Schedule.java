package dev.lockstep.sql.tests.wire;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Statements of several sessions, in the order in which they are sent.
 *
 * @param level of all transactions
 */
record Schedule(long seed, String level, int sessions, List<Step> steps) {
  static final String SERIALIZABLE = "SERIALIZABLE";
  static final String READ_COMMITTED = "READ COMMITTED";
  static final int SESSIONS_MAX = 4;

  static final String SCHEMA =
      """
      CREATE TABLE item (id int PRIMARY KEY, n int NOT NULL CHECK (n >= 0), tag int UNIQUE);
      CREATE TABLE part (id int PRIMARY KEY, item int REFERENCES item ON DELETE CASCADE);
      CREATE TABLE total (id int PRIMARY KEY, parts int);
      CREATE TABLE copy (n int);
      CREATE TABLE ticket (id serial PRIMARY KEY, n int);
      CREATE TABLE bulk (n int, padding text);
      CREATE VIEW items AS SELECT * FROM item;
      CREATE TABLE gate (n int PRIMARY KEY);
      INSERT INTO gate VALUES (1);
      CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
      CREATE TRIGGER skip BEFORE UPDATE ON gate FOR EACH ROW EXECUTE FUNCTION skip();
      CREATE FUNCTION count_parts() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        UPDATE total SET parts = parts + CASE TG_OP WHEN 'INSERT' THEN 1 ELSE -1 END;
        RETURN NULL;
      END $$;
      CREATE TRIGGER counted AFTER INSERT OR DELETE ON part FOR EACH ROW EXECUTE FUNCTION count_parts();
      CREATE FUNCTION add_item(k int) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO copy VALUES (k);
        INSERT INTO item VALUES (k, 0, NULL);
        RETURN true;
      EXCEPTION WHEN unique_violation THEN RETURN false;
      END $$;
      CREATE FUNCTION reset() RETURNS int LANGUAGE sql AS $$
        DELETE FROM item; DELETE FROM copy; DELETE FROM total; DELETE FROM ticket;
        INSERT INTO item VALUES (1, 10, 1), (2, 20, 2);
        INSERT INTO total VALUES (1, 0);
        INSERT INTO part VALUES (1, 1) RETURNING id $$\
      """;

  static final String ROWS =
      """
      SELECT r FROM (SELECT 'item' || t::text FROM item t UNION ALL SELECT 'part' || t::text FROM part t
        UNION ALL SELECT 'total' || t::text FROM total t UNION ALL SELECT 'copy' || t::text FROM copy t
        UNION ALL SELECT 'ticket' || n FROM ticket UNION ALL SELECT 'bulk' || n FROM bulk) s (r) ORDER BY r\
      """;

  /** K is a key that exists at first, N one that does not, A either, and V a value. */
  private static final List<String> STATEMENTS =
      List.of(
          "SELECT * FROM item ORDER BY id",
          "SELECT n FROM item WHERE id = A",
          "SELECT (SELECT count(*) FROM part), parts, (SELECT sum(n) FROM copy) FROM total",
          "UPDATE item SET n = n + V WHERE id = K RETURNING n",
          "UPDATE item SET n = n - 8 WHERE id = K",
          "UPDATE item SET n = n - 6 WHERE id = A AND n >= 6",
          "UPDATE item SET tag = 7 WHERE id = K",
          "UPDATE total SET parts = parts",
          "DELETE FROM item WHERE id = A",
          "DELETE FROM copy",
          "INSERT INTO item VALUES (N, V, NULL)",
          "INSERT INTO item VALUES (N, V, 7) ON CONFLICT DO NOTHING",
          "INSERT INTO item VALUES (A, V, NULL) ON CONFLICT (id) DO UPDATE SET n = item.n + V RETURNING n",
          "INSERT INTO copy SELECT n FROM item WHERE id = K",
          "INSERT INTO part VALUES (N, K)",
          "DELETE FROM part WHERE item = K",
          "SELECT add_item(A)",
          "SELECT n FROM item WHERE id = K FOR UPDATE",
          "SELECT n FROM item WHERE id = K FOR SHARE",
          "SELECT n FROM item WHERE id IN (SELECT id FROM item WHERE id = K FOR NO KEY UPDATE)",
          "SELECT pg_advisory_xact_lock(K)");

  /** Each leaves a schema in which all others do what they did before. */
  private static final List<String> AROUND_DEFINITIONS =
      List.of(
          "ALTER TABLE item ALTER n SET DEFAULT V",
          "ALTER TABLE copy ALTER n TYPE int USING n + V",
          "ALTER TABLE part ALTER item SET STATISTICS V",
          "COMMENT ON TABLE total IS 'V'",
          "CREATE OR REPLACE VIEW items AS SELECT * FROM item WHERE V > 0",
          "TRUNCATE copy",
          "UPDATE items SET n = n + V WHERE id = K RETURNING n",
          "UPDATE gate SET n = n",
          "LOCK TABLE item IN SHARE MODE",
          "LOCK TABLE copy IN EXCLUSIVE MODE");

  /**
   * The values differ from PostgreSQL's by their gaps. One that is given twice fails its statement.
   */
  private static final List<String> DRAWING =
      List.of(
          "INSERT INTO ticket (n) VALUES (V)",
          "INSERT INTO ticket (n) VALUES (V) RETURNING id = currval('ticket_id_seq')",
          "INSERT INTO ticket (n) SELECT n FROM item WHERE id = K FOR SHARE",
          "SELECT setval('ticket_id_seq', nextval('ticket_id_seq') + V) > 0",
          "ALTER TABLE ticket ALTER n SET DEFAULT V");

  /** One long row makes a statement large. */
  private static final List<String> LARGE =
      List.of(
          "INSERT INTO bulk VALUES (V, repeat('0123456789', 2600000))",
          "INSERT INTO bulk SELECT n, repeat('0123456789', 2600000) FROM item WHERE id = K");

  /** Their results tell of other sessions' locks, which no serial order has. */
  private static final List<String> PEEKING =
      List.of(
          "SELECT n FROM item WHERE id = K FOR UPDATE NOWAIT",
          "SELECT id FROM item ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED",
          "UPDATE item SET n = 0 WHERE id = (SELECT id FROM item WHERE n > 0 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id",
          "SELECT pg_try_advisory_xact_lock(K)");

  /**
   * @param index in the schedule
   */
  record Step(int index, int session, String sql) {}

  /** The step before which a fault happens, if one does. */
  int faultStep() {
    return steps.size() / 2;
  }

  /**
   * A negative seed also draws definitions, locks on tables, sequences and large statements. It
   * runs at READ COMMITTED, where they cause no 40001, and in transactions, because a query with
   * auto-commit does not wait for them.
   */
  static Schedule draw(long seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    String level =
        seed < 0
            ? READ_COMMITTED
            : List.of(READ_COMMITTED, READ_COMMITTED, "REPEATABLE READ", SERIALIZABLE)
                .get(random.nextInt(4));
    int sessions = List.of(2, 2, 3, 3, SESSIONS_MAX).get(random.nextInt(5));
    List<Deque<String>> scripts =
        Stream.generate(() -> script(random, level, seed < 0)).limit(sessions).toList();
    List<Step> steps = new ArrayList<>();
    while (scripts.stream().anyMatch(each -> !each.isEmpty())) {
      int session = random.nextInt(sessions);
      if (!scripts.get(session).isEmpty()) {
        steps.add(new Step(steps.size(), session, scripts.get(session).poll()));
      }
    }
    return new Schedule(seed, level, sessions, steps);
  }

  private static Deque<String> script(Random random, String level, boolean defines) {
    Deque<String> script = new ArrayDeque<>();
    if (!defines && random.nextInt(5) == 0) {
      script.add(statement(random, level, defines));
      return script;
    }
    script.add("BEGIN");
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      boolean saves = random.nextInt(5) == 0;
      if (saves) {
        script.add("SAVEPOINT s");
      }
      script.add(statement(random, level, defines));
      if (saves) {
        script.add(random.nextInt(4) == 0 ? "RELEASE s" : "ROLLBACK TO s");
      }
    }
    script.add(random.nextInt(8) == 0 ? "ROLLBACK" : "COMMIT");
    return script;
  }

  private static String statement(Random random, String level, boolean defines) {
    List<String> from =
        defines && random.nextInt(5) < 2
            ? aroundDefinitions(random)
            : !level.equals(SERIALIZABLE) && random.nextInt(7) == 0 ? PEEKING : STATEMENTS;
    return from.get(random.nextInt(from.size()))
        .replaceAll("\\bK\\b", "" + (random.nextInt(3) == 0 ? 2 : 1))
        .replaceAll("\\bN\\b", "" + (random.nextInt(3) == 0 ? 4 : 3))
        .replaceAll("\\bA\\b", "" + (1 + random.nextInt(3)))
        .replaceAll("\\bV\\b", "" + (1 + random.nextInt(9)));
  }

  private static List<String> aroundDefinitions(Random random) {
    int kind = random.nextInt(12);
    return kind == 0 ? LARGE : kind < 4 ? DRAWING : AROUND_DEFINITIONS;
  }
}
