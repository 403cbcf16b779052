package dev.lockstep.sql.reader.release6.server.version1;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.reader.release6.server.determinism.KnownTables;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.engine.TableInfo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Old logs need the plans that their releases made. In plans.txt each statement is followed by
 * those of release 0.5, indented.
 */
class GoldenPlansTest {
  @Test
  void versionOnePlansAsItAlwaysHas() throws IOException {
    List<String> golden;
    try (InputStream in = GoldenPlansTest.class.getResourceAsStream("plans.txt")) {
      golden = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
    assertThat(withPlans(golden)).hasSizeGreaterThan(200).isEqualTo(golden);
  }

  static List<String> withPlans(List<String> lines) {
    List<String> all = new ArrayList<>();
    for (String sql : lines.stream().filter(line -> !line.startsWith(" ")).toList()) {
      all.add(sql);
      for (Dialect dialect : Dialect.values()) {
        all.add("  " + dialect + " " + plan(dialect, sql));
      }
    }
    return all;
  }

  private static String plan(Dialect dialect, String sql) {
    try {
      Plan plan = new Planner(dialect, tables(dialect)).plan("", sql);
      return List.of(
              plan.kind(),
              plan.sql(),
              plan.sources(),
              plan.order(),
              plan.ids(),
              plan.limited(),
              plan.skips())
          .toString();
    } catch (RefusedSql e) {
      return e.failure().sqlState();
    }
  }

  /** Each table has a key. That of n is an identity, and w has defaults that change. */
  private static KnownTables tables(Dialect dialect) {
    Map<String, List<String>> columns =
        Map.of("t", List.of("id", "v"), "n", List.of("id", "a"), "w", List.of("id", "at", "s"));
    Map<String, String> defaults =
        Map.of(
            "at",
            "CURRENT_TIMESTAMP",
            "s",
            dialect == Dialect.H2 ? "NEXT VALUE FOR seq" : "nextval('seq')");
    return new KnownTables() {
      @Override
      public TableInfo findOrNull(String schema, String name) {
        List<String> own = columns.get(name.toLowerCase(Locale.ROOT));
        if (own == null) {
          return null;
        }
        List<TableInfo.Column> all = new ArrayList<>();
        for (String column : own) {
          boolean identity = name.equalsIgnoreCase("n") && column.equals("id");
          all.add(
              new TableInfo.Column(
                  dialect.folded(column),
                  "INTEGER",
                  defaults.get(column),
                  identity,
                  identity,
                  false,
                  true));
        }
        return new TableInfo(schema, name, all, List.of(dialect.folded("id")));
      }

      @Override
      public int resultColumns(String schema, String sql) {
        return 2;
      }
    };
  }
}
