package dev.lockstep.cli.web;

import dev.lockstep.api.InvocationException;
import dev.lockstep.http.Problem;
import dev.lockstep.services.ServiceException;
import org.jspecify.annotations.NullMarked;

/** Tells an HTTP caller why a service has refused its command. */
@NullMarked
public final class ServiceProblems {
  private ServiceProblems() {}

  /** For a route that has checked its arguments. Any other refusal comes from another service. */
  public static RuntimeException of(ServiceException refused) {
    String detail = String.valueOf(refused.getMessage());
    return switch (refused.status()) {
      case DISCARDED -> Problem.notExecuted(412, "version-discarded", detail);
      case QUOTA_EXCEEDED -> Problem.notExecuted(507, "quota-exceeded", detail);
      case TOO_LARGE -> Problem.notExecuted(413, "too-large", detail);
      default -> new InvocationException(InvocationException.Outcome.EXECUTED, detail);
    };
  }
}
