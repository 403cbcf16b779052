package dev.lockstep.cli.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Hides the warnings that a replica cannot be reached while the group is being changed. A new
 * replica is announced before it starts, and a command that misses a replica says so itself.
 * Warnings about keys, versions and configurations stay, and {@code LOCKSTEP_LOG} shows all.
 */
@NullMarked
public final class DialWarnings extends TurboFilter {
  private final LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();

  public void hide() {
    if (System.getenv("LOCKSTEP_LOG") == null) {
      logs.addTurboFilter(this);
    }
  }

  public void show() {
    logs.getTurboFilterList().remove(this);
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      @Nullable Object @Nullable [] values,
      @Nullable Throwable cause) {
    boolean dialFailed =
        level == Level.WARN && values != null && Arrays.asList(values).contains("dial failed");
    return dialFailed ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
