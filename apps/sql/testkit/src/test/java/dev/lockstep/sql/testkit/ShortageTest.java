package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionTest.run;
import static dev.lockstep.sql.testkit.SessionTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.StepResult;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.slf4j.LoggerFactory;

/**
 * Correct replicas reach their limits at different times, and a client must not call that a lie.
 */
@Timeout(90)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class ShortageTest {
  private final Logger log =
      (Logger) LoggerFactory.getLogger("dev.lockstep.sql.client.ReplicatedSqlClient");
  private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          warnings.add(event.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    log.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    log.detachAppender(appender);
  }

  @Test
  void theFirstWarningIsAboutTheLiarAndNotTheReplicaWithoutRoom() throws Exception {
    try (LocalSqlCluster cluster = LocalSqlCluster.start();
        SqlSession session = cluster.client().openSession()) {
      run(session, "CREATE TABLE t (id INT PRIMARY KEY)");
      session.setAutoCommit(false);

      cluster.lie(0, ShortageTest::withoutRoom);
      assertThat(value(session, "SELECT COUNT(*) FROM t")).isEqualTo(0L);
      session.commit();
      cluster.lie(0, answer -> answer);
      cluster.lie(1, Lies.wrongCounts());
      run(session, "INSERT INTO t VALUES (1), (2)");

      assertThat(warnings.take()).contains("another result at replica 1", "a replica lies");
    }
  }

  private static Answer withoutRoom(Answer answer) {
    return new Answer(
        answer.transaction(),
        answer.attempt(),
        answer.index(),
        answer.version(),
        new StepResult.Failed("53300", "too many exports are open"));
  }
}
