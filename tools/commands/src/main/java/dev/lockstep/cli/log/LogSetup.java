package dev.lockstep.cli.log;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the log to standard error, at the level of {@code LOCKSTEP_LOG}, unless Logback has a file
 * of settings. Reading these from XML would slow the start of each command.
 */
@NullMarked
public final class LogSetup extends ContextAwareBase implements Configurator {
  private static final String LEVEL = "LOCKSTEP_LOG";

  /** Others choose some of what is logged. So a message is one line, and only a stack follows. */
  private static final String PATTERN =
      "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0}: %replace(%msg){'[\\p{Cntrl}]+', ' '}%n"
          + "%replace(%ex){'\\n(?!\\tat |\\t\\.\\.\\. |\\tSuppressed|Caused by|$)', ' '}%nopex";

  @Override
  public ExecutionStatus configure(LoggerContext logs) {
    if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
        || LogSetup.class.getResource("/" + ClassicConstants.TEST_AUTOCONFIG_FILE) != null
        || LogSetup.class.getResource("/" + ClassicConstants.AUTOCONFIG_FILE) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(logs);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setPattern(PATTERN);
    encoder.start();
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(logs);
    appender.setName("stderr");
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.start();
    Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(
        Level.toLevel(System.getProperty(LEVEL, System.getenv().getOrDefault(LEVEL, "WARN"))));
    root.addAppender(appender);
    // It warns that a service's meters exist before they are published, which a replay requires.
    logs.getLogger("io.micrometer.core.instrument.composite").setLevel(Level.ERROR);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
