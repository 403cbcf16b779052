package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlReply;
import org.junit.jupiter.api.Test;

/** H2 completes a time of day with today's date, which differs when a checkpoint is loaded. */
class H2ImpliedDatesTest {
  @Test
  void storedExpressionsMayNotTakeTheCurrentDate() throws Exception {
    try (LoneReplica replica = LoneReplica.onH2(null).upgraded()) {
      for (String definition :
          new String[] {
            "create table t (a time, b timestamp generated always as (cast(a as timestamp)))",
            "create table t (a time, b timestamp generated always as (a))",
            "create table t (a time, b int generated always as (year(cast(a as timestamp))))",
            "create table t (a time, b timestamp, check (a < b))",
            "create table t (a time with time zone, b timestamp, check (coalesce(b, a) = b))",
            "create domain d as time check (value > timestamp '2020-01-01 00:00:00')"
          }) {
        assertThat(replica.run(definition))
            .as(definition)
            .isInstanceOfSatisfying(
                SqlReply.Failed.class,
                failed -> assertThat(failed.failure().message()).contains("current date"));
      }
      assertThat(
              replica.run(
                  "create table t (d date, a time check (a > time '08:00:00'),"
                      + " b timestamp generated always as (d + a),"
                      + " s timestamp, c time generated always as (cast(s as time)))"))
          .isNotInstanceOf(SqlReply.Failed.class);
    }
  }
}
