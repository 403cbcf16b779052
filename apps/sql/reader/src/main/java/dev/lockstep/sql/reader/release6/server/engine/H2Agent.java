package dev.lockstep.sql.reader.release6.server.engine;

import java.lang.instrument.Instrumentation;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The Java agent that connects H2 to the {@link AllocationMeter} and the {@link H2Buffers}. The
 * manifest of {@code lockstep.jar} names it. It does nothing in a process that opens no {@link
 * H2Engine}.
 */
@NullMarked
public final class H2Agent {
  private static volatile @Nullable Instrumentation instrumentation;

  private H2Agent() {}

  /** Called by {@code java -jar}. */
  public static void agentmain(@Nullable String options, Instrumentation given) {
    instrumentation = given;
  }

  /** Called by {@code java -javaagent}. */
  public static void premain(@Nullable String options, Instrumentation given) {
    instrumentation = given;
  }

  /** Meters the classes of H2 that are loaded from now on. False if the agent was not started. */
  static boolean install() {
    if (instrumentation == null) {
      return false;
    }
    H2Transformer.addTo(instrumentation);
    return true;
  }
}
