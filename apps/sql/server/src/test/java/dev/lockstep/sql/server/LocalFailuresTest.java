package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.Engine.FailureKind;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A failure that other replicas need not have never becomes the result of an ordered command. */
@Tag("integration")
class LocalFailuresTest {
  private static final String FAILING_DEFINITION = "create index on t (missing)";
  private static final String UNDESCRIBABLE = "select * from t order by missing limit 1";

  private final Engine postgres = Scratch.engine();
  private LoneReplica replica;

  /** What the engine says of every failure. */
  private FailureKind kind = FailureKind.STATEMENT;

  /** What happens when the catalogue is read next. */
  private final AtomicReference<Runnable> once = new AtomicReference<>();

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
                      case "isVerdict" -> kind == FailureKind.STATEMENT;
                      case "schemas" -> {
                        Optional.ofNullable(once.getAndSet(null)).ifPresent(Runnable::run);
                        yield postgres.schemas();
                      }

                      default -> method.invoke(postgres, arguments);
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

  private void assertBrokenOnlyIfLocal(SqlReply reply) {
    assertThat(reply)
        .isInstanceOf(
            kind == FailureKind.STATEMENT ? SqlReply.Failed.class : SqlReply.Broken.class);
  }

  @Test
  void anUnexpectedErrorOnTheThreadOfAStepStopsTheReplica() throws Exception {
    replica.committee.send(
        LoneCommittee.query("SELECT 1"),
        1,
        _ -> {
          throw new IllegalStateException("a bug");
        });
    for (int i = 0; i < 500 && replica.stops.isEmpty(); i++) {
      Thread.sleep(10);
    }
    assertThat(replica.stops).singleElement().asString().contains("internal error", "a bug");
    assertThat(replica.run("SELECT 1")).isInstanceOf(SqlReply.Broken.class);
  }

  @Test
  void anErrorOfTheReplicaInADefinitionGivesNoVerdict() throws Exception {
    once.set(() -> {
      throw new StackOverflowError();
    });
    assertThat(replica.define("create index on t (id)")).isInstanceOf(SqlReply.Broken.class);
  }

  @ParameterizedTest
  @EnumSource
  void aDefinitionFailsOnlyWhereAllFail(FailureKind failure) throws Exception {

    kind = failure;
    assertBrokenOnlyIfLocal(replica.define(FAILING_DEFINITION));
  }

  @ParameterizedTest
  @EnumSource(names = {"EXHAUSTED", "CONFLICT", "LOCKED", "CANCELLED", "FATAL"})
  void aDisturbedDescriptionGivesNoAnalysis(FailureKind failure) throws Exception {

    kind = failure;
    assertThatThrownBy(() -> database().analyzer().analyze("", UNDESCRIBABLE))
        .isInstanceOf(
            failure == FailureKind.FATAL ? DatabaseBroken.class : Database.Disturbed.class);
  }

  private Database database() {
    return replica.service.workspaces().database();
  }
}
