package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.Engine.FailureKind;
import dev.lockstep.sql.server.engine.H2Engine;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A failure that other replicas need not have never becomes the result of an ordered command. */
class LocalFailuresTest {
  private static final String FAILING_DEFINITION = "create index on t (missing)";
  private static final String SOURCE = String.join("\0", "sequence", "PUBLIC", "S");
  private static final String UNDESCRIBABLE = "select * from t order by missing limit 1";

  private final Engine h2 = H2Engine.inMemory("local-" + UUID.randomUUID());
  private LoneReplica replica;

  /** What the engine says of every failure. */
  private FailureKind kind = FailureKind.STATEMENT;

  @BeforeEach
  void start() throws Exception {
    Engine engine =
        (Engine)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Engine.class},
                (proxy, method, arguments) -> {
                  try {
                    return switch (method.getName()) {
                      case "kindOf" -> kind;
                      case "sequenceOrNull" -> throw new SQLException("no answer");
                      default -> method.invoke(h2, arguments);
                    };
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                });
    replica = new LoneReplica(engine, null, Set.of());
    replica.run("create table t (id int primary key)");
  }

  @AfterEach
  void stop() {
    replica.close();
  }

  private void upgrade() throws Exception {
    assertThat(replica.upgraded().upgradeTo4(4)).isEqualTo(new SqlReply.Done());
  }

  private void assertBrokenOnlyIfLocal(SqlReply reply) {
    assertThat(reply)
        .isInstanceOf(
            kind == FailureKind.STATEMENT ? SqlReply.Failed.class : SqlReply.Broken.class);
  }

  @Test
  void anUnexpectedErrorOnTheThreadOfAStepStopsTheReplica() throws Exception {
    UUID client = new UUID(3, 4);
    replica.order(client, new SqlCommand.Begin(1, ""));
    replica
        .service
        .speculation()
        .operation(
            client,
            new SessionMessage.Operation(
                1, 0, 0, true, new SqlStep.Execute(SqlStatement.of("SELECT 1"), List.of())),
            1,
            answer -> {
              throw new IllegalStateException("a bug");
            });
    for (int i = 0; i < 500 && replica.stops.isEmpty(); i++) {
      Thread.sleep(10);
    }
    assertThat(replica.stops).singleElement().asString().contains("internal error", "a bug");
    assertThat(replica.run("SELECT 1")).isInstanceOf(SqlReply.Broken.class);
  }

  @ParameterizedTest
  @EnumSource
  void aDefinitionFailsOnlyWhereAllFail(FailureKind failure) throws Exception {
    upgrade();
    kind = failure;
    assertBrokenOnlyIfLocal(replica.run(FAILING_DEFINITION));
  }

  @Test
  void anOldLogMayHoldADefinitionForWhichNoReplicaHadMemory() throws Exception {
    replica.upgraded();
    kind = FailureKind.EXHAUSTED;
    assertThat(replica.run(FAILING_DEFINITION)).isInstanceOf(SqlReply.Failed.class);
  }

  @ParameterizedTest
  @EnumSource
  void aSequenceIsMissingOnlyWhereAllMissIt(FailureKind failure) throws Exception {
    kind = failure;
    assertBrokenOnlyIfLocal(replica.order(new SqlCommand.Reserve(SOURCE, 1)));
  }

  @ParameterizedTest
  @EnumSource(names = {"CONFLICT", "LOCKED", "CANCELLED", "FATAL"})
  void aDisturbedDescriptionGivesNoAnalysis(FailureKind failure) throws Exception {
    upgrade();
    kind = failure;
    assertThatThrownBy(() -> database().analyzer().analyze("", UNDESCRIBABLE))
        .isInstanceOf(DatabaseBroken.class);
  }

  /** H2 is refused memory only ahead of the order, where a client must not end the database. */
  @Test
  void aDescriptionWithoutMemoryGivesNoAnalysis() throws Exception {
    upgrade();
    kind = FailureKind.EXHAUSTED;
    assertThatThrownBy(() -> database().analyzer().analyze("", UNDESCRIBABLE))
        .isInstanceOf(RefusedSql.class);

    kind = FailureKind.STATEMENT;
    assertThat(database().analyzer().analyze("", UNDESCRIBABLE)).isNotNull();
  }

  @Test
  void anEndedDatabaseGivesNoAnalysisOfAFunction() throws Exception {
    upgrade();
    h2.close();
    assertThatThrownBy(() -> database().analyzer().analyze("", "select unheard_of(1)"))
        .isInstanceOf(DatabaseBroken.class);
  }

  private Database database() {
    return replica.service.speculation().database();
  }
}
