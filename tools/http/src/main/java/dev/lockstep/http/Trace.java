package dev.lockstep.http;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Follows one call from its handler to its response. */
@NullMarked
public interface Trace {
  Trace NONE = new Trace() {};

  /** Runs the handler, so that what it calls belongs to this trace. Any thread. */
  default <T> T within(Supplier<T> handler) {
    return handler.get();
  }

  default void end(String route, int status) {}
}
