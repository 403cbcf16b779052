package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a large auto-commit change on H2 means for the transactions that began before it. */
@Tag("integration")
class LockEscalationTest {
  private static final SqlReply CONFLICT = new SqlReply.Failed(SqlFailure.conflict());

  @Test
  void pastTheLimitItLocksTheTableAndKeepsEveryConflict() throws Exception {
    assertConflicts(4, 100_001, true);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"4, 100000", "3, 100001"})
  void atTheLimitAndUnderEarlierRulesItLocksRows(int rules, int rows) throws Exception {
    assertConflicts(rules, rows, false);
  }

  private static void assertConflicts(int rules, int rows, boolean locksTable) throws Exception {
    try (LoneReplica replica = LoneReplica.onH2(null).upgraded()) {
      if (rules == 4) {
        replica.upgradeTo4(4);
      }
      replica.run(
          "create table parent (id int primary key)",
          "create table t (id int primary key, parent int)",
          "create table child (t int references t)",
          "create table other (id int)",
          "insert into parent values (1)");
      replica.alter("insert into t select x, null from system_range(0, " + rows + ")");
      replica.run(
          "update t set parent = 99 where id = 2",
          "alter table t add foreign key (parent) references parent nocheck");
      SqlCommand sameRow = replica.prepare(1, "select id from t where id = 3 for update");
      SqlCommand otherRow = replica.prepare(2, "select id from t where id = 0 for update");
      SqlCommand parentRemoval = replica.prepare(3, "delete from parent");
      SqlCommand otherTable = replica.prepare(4, "insert into other values (1)");

      replica.run("update t set parent = case id when 1 then 1 else parent end where id > 0");

      assertThat(replica.read("select parent from t where id = 1"))
          .as("a row that had no parent before does not fail the change")
          .isEqualTo("[[1]]");
      assertThat(replica.order(sameRow)).isEqualTo(CONFLICT);
      assertThat(replica.order(otherRow).equals(CONFLICT)).isEqualTo(locksTable);
      assertThat(replica.order(parentRemoval)).isEqualTo(CONFLICT);
      assertThat(replica.order(otherTable)).isInstanceOf(SqlReply.Committed.class);

      SqlCommand newChild = replica.prepare(5, "insert into child values (3)");
      replica.run("delete from t where id > 0");
      assertThat(replica.order(newChild)).isEqualTo(CONFLICT);
    }
  }
}
