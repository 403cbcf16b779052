package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service that adds something around another one. The replica reports the class
 * and the {@link StateSize} of the inner service. The wrapper forwards everything else itself.
 */
@NullMarked
public interface ServiceWrapper {
  /** The wrapped service. */
  Executable inner();
}
