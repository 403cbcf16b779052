package dev.lockstep.cli.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DumpRulesTest {
  @Test
  void changesOfOwnerAreSkipped() {
    assertThat(
            List.of(
                "ALTER TABLE public.\"it's, odd\" OWNER TO \"Some body\"",
                "alter table if exists only t owner to current_user",
                "ALTER MATERIALIZED VIEW v OWNER TO a",
                "ALTER FUNCTION public.f(a integer, b numeric(4, 2)) OWNER TO a",
                "ALTER TEXT SEARCH CONFIGURATION public.c OWNER TO a",
                "ALTER OPERATOR public.=== (integer, integer) OWNER TO a",
                "ALTER OPERATOR CLASS public.c USING btree OWNER TO a"))
        .allMatch(sql -> DumpRules.reasonToSkip(sql) != null);
  }

  @Test
  void somethingCalledOwnerCanBeRenamed() {
    assertThat(
            List.of(
                "ALTER TABLE t RENAME owner TO keeper",
                "ALTER TABLE t RENAME COLUMN owner TO keeper",
                "ALTER TABLE t RENAME CONSTRAINT owner TO keeper",
                "ALTER TYPE t RENAME ATTRIBUTE owner TO keeper"))
        .allMatch(sql -> DumpRules.reasonToSkip(sql) == null);
  }
}
