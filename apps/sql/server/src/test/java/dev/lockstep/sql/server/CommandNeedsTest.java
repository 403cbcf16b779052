package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Enrolment;
import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Grants;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.AskDrawn;
import dev.lockstep.sql.message.SqlCommand.Begin;
import dev.lockstep.sql.message.SqlCommand.BeginRead;
import dev.lockstep.sql.message.SqlCommand.CheckLock;
import dev.lockstep.sql.message.SqlCommand.ExecuteNow;
import dev.lockstep.sql.message.SqlCommand.Lease;
import dev.lockstep.sql.message.SqlCommand.Lock;
import dev.lockstep.sql.message.SqlCommand.MoveSequences;
import dev.lockstep.sql.message.SqlCommand.Part;
import dev.lockstep.sql.message.SqlCommand.Pin;
import dev.lockstep.sql.message.SqlCommand.Publish;
import dev.lockstep.sql.message.SqlCommand.Repair;
import dev.lockstep.sql.message.SqlCommand.Replace;
import dev.lockstep.sql.message.SqlCommand.Reserve;
import dev.lockstep.sql.message.SqlCommand.Rollback;
import dev.lockstep.sql.message.SqlCommand.SharedLock;
import dev.lockstep.sql.message.SqlCommand.Suspect;
import dev.lockstep.sql.message.SqlCommand.Verify;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommandNeedsTest {
  private static final Map<Integer, byte[]> SIGNED = Map.of(0, new byte[1]);
  private static final byte[] HASH = new byte[ResultHash.BYTES];
  private static final Lock LOCK = new Lock(Lock.Action.TAKE, 1, 1);

  private static ExecuteNow now(String sql) {
    return new ExecuteNow(
        "",
        new SqlStep.Checked(new SqlStep.Execute(SqlStatement.of(sql), List.of()), 0, 0, List.of()));
  }

  /** By the first of the roles monitor, reader, writer and admin that may send them. */
  private static final List<List<SqlCommand>> TABLE =
      List.of(
          List.of(new SqlCommand.Properties()),
          List.of(
              new BeginRead(1, ""),
              new Pin(1, 0),
              new CheckLock(1, 1, 1),
              new Rollback(1),
              new Verify(),
              now(ExportRequest.SEQUENCES)),
          List.of(
              new Begin(1, ""),
              new SqlCommand.Commit(1, List.of(), Map.of()),
              now("DELETE FROM t"),
              now(ExportRequest.raise(1)),
              new Reserve("s", 1),
              new Suspect(1),
              new Repair(1, "", SIGNED),
              LOCK,
              new SharedLock(LOCK),
              new Lease(Lease.Action.TAKE, 1, 0),
              new Publish(new Certificate(1, HASH, List.of(), Map.of()), List.of()),
              new Part(1, 0, 1, new byte[1]),
              new Replace(0),
              new MoveSequences(List.of()),
              new AskDrawn()),
          List.of(
              new SqlCommand.RecordLocale(HASH, SIGNED),
              new SqlCommand.Migrate(
                  new SqlCommand.RecordLocale(HASH, SIGNED),
                  Map.of("view v", List.of("CREATE VIEW v AS SELECT 1"))),
              now("/* a /* b */ */ -- c\ndrop table t"),
              now("TRUNCATE t"),
              now("CREATE FUNCTION f(int) RETURNS int RETURN $1")));

  @Test
  void eachRoleMaySendOnlyItsOwn() {
    List<String> roles = List.of(Access.MONITOR, Access.READER, Access.WRITER, Access.ADMIN);
    AccessPolicy policy = new AccessPolicy(new Access(List.of(), Access.BUILT_IN), List.of());
    for (int role = 0; role < roles.size(); role++) {
      Grants grants = policy.grants(new ClientId(0, 1), Enrolment.of("acme", "a", roles.get(role)));
      for (int least = 0; least < TABLE.size(); least++) {
        for (SqlCommand command : TABLE.get(least)) {
          assertThat(grants.refusalOf(CommandNeeds.of(command.encode(), null)) == null)
              .as("%s as %s", command, roles.get(role))
              .isEqualTo(role >= least);
        }
      }
    }
    assertThat(TABLE.stream().flatMap(List::stream).<Class<?>>map(Object::getClass))
        .contains(SqlCommand.class.getPermittedSubclasses());
  }
}
