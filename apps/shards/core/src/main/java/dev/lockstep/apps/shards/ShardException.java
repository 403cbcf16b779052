package dev.lockstep.apps.shards;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationException.Outcome;
import org.jspecify.annotations.NullMarked;

/** A group or the tool refused a step, which was not executed. The message says what to do. */
@NullMarked
public final class ShardException extends InvocationException {
  private static final long serialVersionUID = 1L;

  ShardException(String message) {
    super(Outcome.REFUSED, message);
  }
}
