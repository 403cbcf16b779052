package dev.lockstep.sql.server.determinism;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.server.engine.Dialect;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.version1.Planner;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExtentTest {
  private static TableInfo table(String name, List<String> columns, String... key) {
    return new TableInfo(
        "PUBLIC",
        name,
        columns.stream()
            .map(each -> new TableInfo.Column(each, "INTEGER", null, false, false, false, true))
            .toList(),
        List.of(key));
  }

  private static final List<TableInfo> TABLES =
      List.of(
          table("WAREHOUSE", List.of("W_ID", "W_TAX"), "W_ID"),
          table("CUSTOMER", List.of("C_W_ID", "C_ID", "C_NAME"), "C_W_ID", "C_ID"),
          table("NOTE", List.of("TEXT")));

  private final Planner planner =
      new Planner(
          Dialect.H2,
          new KnownTables() {
            @Override
            public TableInfo findOrNull(String schema, String name) {
              return TABLES.stream()
                  .filter(table -> table.name().equals(name))
                  .findFirst()
                  .orElse(null);
            }

            @Override
            public int resultColumns(String schema, String sql) {
              return 1;
            }
          });

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 1",
        "SELECT * FROM customer WHERE c_name = ? ORDER BY c_id",
        "SELECT COUNT(*), MAX(c_id) FROM customer",
        "SELECT EXTRACT(YEAR FROM c_name) FROM customer FOR UPDATE",
        "SELECT w_tax FROM customer JOIN warehouse ON w_id = c_w_id WHERE c_id = ?",
        "SELECT w_tax FROM customer c, warehouse w WHERE w.w_id = c.c_w_id AND c.c_id > 3",
        "SELECT a.w_tax FROM warehouse a, warehouse b WHERE a.w_id = 1 AND b.w_id = 'x'",
        "INSERT INTO note VALUES (?), (?)",
        "INSERT INTO note SELECT c_name FROM customer",
        "UPDATE customer SET c_name = c_name || ? WHERE c_name IS DISTINCT FROM ?",
        "DELETE FROM customer WHERE c_id = TRIM(BOTH FROM ?)",
        "MERGE INTO warehouse KEY (w_id) VALUES (1, 2)",
        "CREATE VIEW v AS SELECT 1 AS one FROM customer, customer AS other",
      })
  void whatGoesThroughOneTableIsLimited(String sql) throws RefusedSql {
    assertThat(planner.plan("", sql).limited()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM SYSTEM_RANGE(1, 1000000000000)",
        "SELECT * FROM some_view",
        "SELECT c_name, COUNT(*) FROM customer GROUP BY c_name",
        "SELECT COUNT(DISTINCT c_name) FROM customer",
        "SELECT LISTAGG(c_name) WITHIN GROUP (ORDER BY c_id) FROM customer",
        "SELECT SUM(c_id) OVER (ORDER BY c_id) FROM customer",
        "SELECT * FROM customer, warehouse",
        "SELECT * FROM customer JOIN note ON text = c_name",
        "SELECT * FROM customer JOIN warehouse ON w_id > c_w_id",
        "SELECT * FROM customer JOIN warehouse ON w_id = c_w_id OR w_id = 1",
        "SELECT * FROM warehouse JOIN customer ON w_id = c_w_id JOIN customer d ON d.c_id = 1",
        "SELECT * FROM customer a JOIN customer b ON a.c_id = b.c_id",
        "SELECT (SELECT MAX(c_id) FROM customer) FROM customer",
        "SELECT 1 UNION SELECT 2",
        "WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r) SELECT n FROM r",
        "INSERT INTO note SELECT a.c_name FROM customer a, customer b",
        "UPDATE customer SET c_name = (SELECT COUNT(*) FROM customer)",
        "DELETE FROM customer WHERE c_id IN (SELECT c_id FROM customer)",
        "DELETE FROM customer WHERE c_name LIKE ?",
        "DELETE FROM customer WHERE REGEXP_LIKE(c_name, ?)",
        "DELETE FROM customer WHERE HASH('SHA256', c_name, 2000000000) IS NULL",
        "MERGE INTO warehouse USING customer ON w_id = c_w_id WHEN MATCHED THEN DELETE",
      })
  void whatMayTakeLongIsNot(String sql) throws RefusedSql {
    assertThat(planner.plan("", sql).limited()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"c_name || ", "CONCAT(c_name), "})
  void longTextsAreNotPutTogetherWithoutEnd(String part) throws RefusedSql {
    assertThat(planner.plan("", "SELECT " + part.repeat(9) + "1 FROM customer").limited()).isTrue();
    assertThat(planner.plan("", "SELECT " + part.repeat(99) + "1 FROM customer").limited())
        .isFalse();
  }

  @Test
  void aTableIsNotFilledForLongWhileItIsMade() throws RefusedSql {
    String made = "CREATE TABLE n AS SELECT * FROM customer, note";
    planner.plan("", made + " WITH NO DATA");
    assertThatThrownBy(() -> planner.plan("", made))
        .isInstanceOf(RefusedSql.class)
        .hasMessageContaining("INSERT ... SELECT");
  }
}
