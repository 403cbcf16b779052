package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * The service threw while it executed the command. The outcome is {@link Outcome#EXECUTED}: what
 * the command changed before it threw stays changed, unless the service undoes it.
 */
@NullMarked
public class CommandThrewException extends InvocationException {
  private static final long serialVersionUID = 1L;

  private final String thrownClass;

  public CommandThrewException(String thrownClass) {
    super(
        Outcome.EXECUTED,
        "the service threw " + thrownClass + "; the replicas' logs have the stack trace");
    this.thrownClass = thrownClass;
  }

  /**
   * The class name of what was thrown. Its message stays with the replicas: it may hold secrets.
   */
  public String thrownClass() {
    return thrownClass;
  }
}
