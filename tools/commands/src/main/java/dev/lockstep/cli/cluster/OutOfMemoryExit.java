package dev.lockstep.cli.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Ends a replica's process at an {@link OutOfMemoryError}, unless a read has failed with it. The
 * JVM's own option makes no such exception. It watches the log too, because libraries such as Netty
 * catch every error, log it and go on.
 */
@NullMarked
public final class OutOfMemoryExit extends TurboFilter {
  /** That of {@code -XX:+ExitOnOutOfMemoryError}. */
  static final int CODE = 3;

  /** The marker with which a replica logs what has failed only one command. */
  private static final String CONTAINED = "CONTAINED";

  private static final int MOST_CAUSES = 8;
  private static final byte[] LAST_WORDS =
      "lockstep: the replica ends with an OutOfMemoryError; give it a larger heap, or fix its service.\n"
          .getBytes(StandardCharsets.US_ASCII);

  private OutOfMemoryExit() {}

  /** Only for a JVM that runs nothing but one replica. */
  public static void install() {
    ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new OutOfMemoryExit());
    Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
      check(thrown);
      System.err.print("Exception in thread \"" + thread.getName() + "\" ");
      thrown.printStackTrace();
    });
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable thrown) {
    if (marker == null || !marker.getName().equals(CONTAINED)) {
      check(thrown);
      check(arguments == null || arguments.length == 0 ? null : arguments[arguments.length - 1]);
    }
    return FilterReply.NEUTRAL;
  }

  private static void check(@Nullable Object logged) {
    Object cause = logged;
    for (int i = 0; i < MOST_CAUSES && cause instanceof Throwable thrown; i++) {
      if (thrown instanceof OutOfMemoryError) {
        exit(thrown);
      }
      cause = thrown.getCause();
    }
  }

  private static void exit(Throwable error) {
    try {
      try {
        error.printStackTrace();
      } finally {
        System.err.write(LAST_WORDS, 0, LAST_WORDS.length);
      }
    } finally {
      Runtime.getRuntime().halt(CODE);
    }
  }
}
