package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.testsupport.Await;
import dev.lockstep.typed.Timers;
import dev.lockstep.typed.TypedService;
import java.io.InputStream;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** What a service has to say reaches its operator, with no setting changed. */
@Tag("integration")
class UnseenFailuresTest extends GroupTest {
  private static final String LOGGER = "org.example.Netting";

  /** Starts the timer. */
  public interface Netting {
    void start();
  }

  /** Its timer is always refused. */
  public static final class Service extends TypedService implements Netting {
    private final Timers<String> netting =
        timers("netting", String.class, key -> require(false, "uncovered", "a private detail"));

    public Service(ServiceHost host) {
      super(host, Netting.class);
    }

    @Override
    public void start() {
      LoggerFactory.getLogger(LOGGER).info("netting begins");
      netting.set("day", now());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--ledger"})
  void itsLogLinesAndItsRefusedTimersArrive(String options) throws Exception {
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    ((Logger) LoggerFactory.getLogger(LOGGER)).addAppender(lines);
    group.init("--replicas 1 " + options);
    group.ok("up @g --service " + Service.class.getName());

    group.ok("call @g start");

    Await.until("the warning", () -> group.ok("status @g").contains("'netting'"));
    assertThat(group.ok("status @g"))
        .contains("uncovered")
        .doesNotContain("a private detail", "\"day\"");
    assertThat(group.log()).content().contains("a private detail", "(key \"day\")");
    try (InputStream metrics =
        URI.create("http://127.0.0.1:" + (group.basePort() + 2) + "/metrics")
            .toURL()
            .openStream()) {
      assertThat(metrics)
          .asString(UTF_8)
          .containsPattern("lockstep_timer_failures_total\\S* 1\\.0");
    }
    assertThat(lines.list).extracting(ILoggingEvent::getMessage).containsExactly("netting begins");
  }
}
