package dev.lockstep.sql.server.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.postgresql.PGConnection;

@Timeout(60)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class CopiedRowsTest {
  private final List<List<Object>> rows = new ArrayList<>();
  private PostgresServer server;
  private Connection connection;

  @BeforeEach
  void connect() throws Exception {
    server = PostgresServer.scratch();
    connection = DriverManager.getConnection(server.address());
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
    server.close();
  }

  private void read(String query) throws SQLException {
    CopiedRows.forEach(
        connection.unwrap(PGConnection.class), query, row -> rows.add(Arrays.asList(row)));
  }

  @Test
  void textsArriveAsTheyAre() throws SQLException {
    StringBuilder all = new StringBuilder();
    for (char each = 1; each < 300; each++) {
      all.append(each);
    }

    read(
        "SELECT '', NULL, '\\N', '\\.', string_agg(chr(n), '' ORDER BY n), NULL FROM generate_series(1, 299) n");
    read("SELECT ''");
    read("SELECT");

    assertThat(rows)
        .containsExactly(
            Arrays.asList("", null, "\\N", "\\.", all.toString(), null), List.of(""), List.of());
  }

  /** A batch of rows that may be long would fill the heap. */
  @Test
  void eachRowIsHandedOverBeforeTheNextIsRead() {
    assertThatThrownBy(() -> read("SELECT 1 / (500 - n) FROM generate_series(1, 900) n"))
        .hasMessageContaining("division by zero");

    assertThat(rows).hasSize(499);
  }

  @Test
  void aConsumerThatFailsEndsTheQueryAndLeavesTheConnectionUsable() throws SQLException {
    assertThatThrownBy(() ->
            CopiedRows.forEach(
                connection.unwrap(PGConnection.class),
                "SELECT generate_series(1, 9000000000)",
                _ -> {
                  throw new IllegalStateException("enough");
                }))
        .hasMessage("enough");

    read("SELECT 1");
    assertThat(rows).containsExactly(List.of("1"));
  }
}
