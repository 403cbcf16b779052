package dev.lockstep.sql.server.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Enrolment;
import dev.lockstep.config.AccessPolicy;
import dev.lockstep.config.Grants;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lock;
import dev.lockstep.sql.message.SqlCommand.MoveSequences;
import dev.lockstep.sql.message.SqlCommand.Part;
import dev.lockstep.sql.message.SqlCommand.Pin;
import dev.lockstep.sql.message.SqlCommand.Publish;
import dev.lockstep.sql.message.SqlCommand.Repair;
import dev.lockstep.sql.message.SqlCommand.Replace;
import dev.lockstep.sql.message.SqlCommand.Reserve;
import dev.lockstep.sql.message.SqlCommand.SharedLock;
import dev.lockstep.sql.message.SqlCommand.Verify;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommandNeedsTest {
  private static final Map<Integer, byte[]> SIGNED = Map.of(0, new byte[1]);
  private static final byte[] HASH = new byte[ResultHash.BYTES];
  private static final Lock LOCK = new Lock(Lock.Action.TAKE, 1, 1);

  /** By the first of the roles monitor, reader, writer and admin that may send them. */
  private static final List<List<SqlCommand>> TABLE =
      List.of(
          List.of(new SqlCommand.Properties()),
          List.of(new Pin(1, 0), new Verify(), new SqlCommand.ListSequences(0)),
          List.of(
              new SqlCommand.ListSequences(1),
              new Reserve("s", 1, 1),
              new Repair(1, "", SIGNED),
              LOCK,
              new SharedLock(LOCK),
              new Publish(new Certificate(1, List.of(), Map.of()), List.of(), false),
              new Part(1, 0, 1, new byte[1], false),
              new Replace(0),
              new MoveSequences(List.of())),
          List.of(
              new SqlCommand.RecordLocale(HASH, SIGNED),
              new SqlCommand.Migrate(
                  new SqlCommand.RecordLocale(HASH, SIGNED),
                  Map.of("view v", List.of("CREATE VIEW v AS SELECT 1"))),
              new Publish(new Certificate(1, List.of(), Map.of()), List.of(), true),
              new Part(1, 0, 1, new byte[1], true)));

  @Test
  void eachRoleMaySendOnlyItsOwn() {
    List<String> roles = List.of(Access.MONITOR, Access.READER, Access.WRITER, Access.ADMIN);
    AccessPolicy policy = new AccessPolicy(new Access(List.of(), Access.BUILT_IN), List.of());
    for (int role = 0; role < roles.size(); role++) {
      Grants grants = policy.grants(new ClientId(0, 1), Enrolment.of("acme", "a", roles.get(role)));
      for (int least = 0; least < TABLE.size(); least++) {
        for (SqlCommand command : TABLE.get(least)) {
          assertThat(grants.refusalOf(CommandNeeds.of(command.encode())) == null)
              .as("%s as %s", command, roles.get(role))
              .isEqualTo(role >= least);
        }
      }
    }
    assertThat(TABLE.stream().flatMap(List::stream).<Class<?>>map(Object::getClass))
        .contains(SqlCommand.class.getPermittedSubclasses());
  }
}
