package dev.lockstep.api;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * A service's own metrics, which its replica publishes. They can only be written, and no method
 * throws, so they cannot make replicas differ. Safe for any thread.
 */
@NullMarked
public interface ServiceMeters {
  /** The meters of a host that publishes nothing. */
  ServiceMeters NONE = new ServiceMeters() {};

  /**
   * Declares {@code lockstep_app_NAME_total}. It sums what this process is given, also by a call
   * that is undone afterwards.
   */
  default LongConsumer counter(String name, String description) {
    return amount -> {};
  }

  /** Declares {@code lockstep_app_NAME}: the last value that this process was given, or NaN. */
  default LongConsumer gauge(String name, String description) {
    return value -> {};
  }

  /**
   * Begins to time a call, as a typed service does by itself. The replica logs a slow one.
   *
   * @param method one of a few names, and never a caller's text
   * @return takes the outcome, such as {@code ok}, when the call has ended
   */
  default Consumer<String> beginCall(String method, MessageContext context) {
    return outcome -> {};
  }
}
