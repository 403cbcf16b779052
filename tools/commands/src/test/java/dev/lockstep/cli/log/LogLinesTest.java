package dev.lockstep.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Clients choose some of what is logged; they must not be able to write lines of their own. */
class LogLinesTest {
  private static String line(String message, Throwable thrown) throws Exception {
    LoggerContext context = new LoggerContext();
    new LogSetup().configure(context);
    ConsoleAppender<ILoggingEvent> appender =
        (ConsoleAppender<ILoggingEvent>) context.getLogger("ROOT").getAppender("stderr");
    LoggingEvent event =
        new LoggingEvent("x", context.getLogger("a.Test"), Level.WARN, message, thrown, null);
    return new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
  }

  @Test
  void logbackFindsTheSetup() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    assertThat(context.getLogger("ROOT").getAppender("stderr")).isNotNull();
  }

  @Test
  void whatIsLoggedIsOneLineAndItsStack() throws Exception {
    assertThat(line("hello\n2026 ERROR Log: forged\u001b[2J", null))
        .hasLineCount(1)
        .endsWith("WARN  Test: hello 2026 ERROR Log: forged [2J\n");
    Exception inner = new IllegalStateException("bad\n2026 ERROR Log: forged");
    String[] lines = line("it threw", new RuntimeException(inner)).split("\n");
    assertThat(lines[0]).endsWith("Test: it threw");
    assertThat(lines[1]).startsWith("java.lang.RuntimeException");
    for (int i = 2; i < lines.length; i++) {
      assertThat(lines[i]).matches("(\tat |\t\\.\\.\\. |Caused by: ).*");
    }
  }
}
