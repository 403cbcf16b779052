package dev.lockstep.sql.server.determinism;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExtentTest {
  private static TableInfo table(String name, List<String> columns, String... key) {
    return new TableInfo(
        "public",
        name,
        columns.stream()
            .map(each -> new TableInfo.Column(each, "INTEGER", null, false, false, false))
            .toList(),
        List.of(key));
  }

  private static final List<TableInfo> TABLES =
      List.of(
          table("warehouse", List.of("w_id", "w_tax"), "w_id"),
          table("customer", List.of("c_w_id", "c_id", "c_name"), "c_w_id", "c_id"),
          table("note", List.of("text")));

  private final KnownTables tables =
      new KnownTables() {
        @Override
        public TableInfo findOrNull(String schema, String name) {
          return TABLES.stream()
              .filter(table -> table.name().equals(name))
              .findFirst()
              .orElse(null);
        }

        @Override
        public List<SqlColumn> columnsOrNull(String schema, String sql) {
          return null;
        }
      };

  private boolean isLimited(String sql) throws RefusedSql {
    return Extent.isLimited(sql, Lexer.tokens(sql), "", tables);
  }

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
      })
  void whatGoesThroughOneTableIsLimited(String sql) throws RefusedSql {
    assertThat(isLimited(sql)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM generate_series(1, 1000000000000)",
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
    assertThat(isLimited(sql)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"c_name || ", "CONCAT(c_name), "})
  void longTextsAreNotPutTogetherWithoutEnd(String part) throws RefusedSql {
    assertThat(isLimited("SELECT " + part.repeat(9) + "1 FROM customer")).isTrue();
    assertThat(isLimited("SELECT " + part.repeat(99) + "1 FROM customer")).isFalse();
  }
}
