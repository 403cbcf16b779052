package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.engine.KnownCatalog;
import dev.lockstep.sql.server.state.Database;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A replica that has followed definitions knows the same of the catalogue as one that has read all
 * of it.
 */
@Tag("integration")
@Timeout(120)
@NullMarked
class CatalogRowsTest {
  /** After one with a star, it reads all. */
  private static final String DEFINITIONS =
      """
      * CREATE TYPE mood AS ENUM ('up')
      CREATE TABLE a (id serial PRIMARY KEY, at timestamptz DEFAULT now(), span interval, m mood)
      CREATE TABLE b (id int GENERATED ALWAYS AS IDENTITY, a int REFERENCES a ON DELETE CASCADE, x xml)
      * CREATE VIEW v AS SELECT at, x FROM a JOIN b USING (id)
      ALTER TABLE a ADD x int CHECK (x > 0)
      ALTER TABLE a DROP span, ALTER m SET DEFAULT 'up'
      ALTER TABLE b ALTER id RESTART WITH 7, ALTER a TYPE bigint
      * ALTER TABLE b ADD n int DEFAULT nextval('a_id_seq')
      CREATE UNIQUE INDEX one ON b (n)
      CREATE INDEX two ON b (n)
      COMMENT ON INDEX two IS 'second'
      ALTER TABLE b CLUSTER ON one
      ALTER TABLE b CLUSTER ON two
      DROP INDEX one, two
      * CREATE TABLE _b (n int)
      * ALTER TABLE a RENAME id TO key
      CREATE TABLE p (k int, UNIQUE (k) DEFERRABLE) PARTITION BY LIST (k)
      CREATE TABLE p1 (k int UNIQUE DEFERRABLE)
      ALTER TABLE p ATTACH PARTITION p1 DEFAULT
      ALTER TABLE p ADD day date DEFAULT '2020-01-01'
      ALTER TABLE p DETACH PARTITION p1
      ALTER TABLE b DISABLE TRIGGER USER
      CREATE TABLE whole (inside p1)
      * ALTER TABLE p1 DROP day
      TRUNCATE a, b RESTART IDENTITY
      DROP TABLE p, whole
      * DROP TABLE a CASCADE
      """;

  @Test
  void afterEachDefinition() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      Database database = replica.service.workspaces().database();
      for (String line : DEFINITIONS.lines().toList()) {
        boolean readsAll = line.startsWith("*");
        assertThat(replica.define(line.replace("* ", "")))
            .as(line)
            .isInstanceOf(SqlReply.Committed.class);
        assertThat(KnownCatalog.isPartial(replica.engine)).as(line).isEqualTo(!readsAll);
        List<String> followed = KnownCatalog.of(replica.engine);

        database.refresh();
        assertThat(replica.engine.control().sequences(Map.of()))
            .as(line)
            .isEqualTo(database.sequences().states());
        replica.engine.control().objects();
        replica.engine.control().shapes();
        assertThat(followed)
            .as(line)
            .containsExactlyInAnyOrderElementsOf(KnownCatalog.of(replica.engine));
      }
    }
  }
}
