package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * Something that is wrong with a service.
 *
 * @param message a short sentence without a full stop
 * @param remedy what an operator should do, in sentences with full stops
 * @see ServiceHealth
 */
@NullMarked
public record ServiceCondition(Severity severity, String message, String remedy) {
  /** What a condition costs. The replica stays ready with both, so that it can take the remedy. */
  public enum Severity {
    /** It deserves a look. */
    WARNING,
    /** The service refuses ordinary calls, or data is affected. {@code lockstep status} fails. */
    DEGRADED
  }

  public static ServiceCondition warning(String message, String remedy) {
    return new ServiceCondition(Severity.WARNING, message, remedy);
  }

  public static ServiceCondition degraded(String message, String remedy) {
    return new ServiceCondition(Severity.DEGRADED, message, remedy);
  }
}
