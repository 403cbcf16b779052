package dev.lockstep.http;

import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.typed.EventReader;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.TypedService;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A failed call, sent as {@code application/problem+json} (RFC 9457) with what became of it. */
@NullMarked
public final class Problem extends RuntimeException {
  static final String MEDIA_TYPE = "application/problem+json";
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(Problem.class);
  private static final int DETAIL_MAX = 1000;

  record Body(
      @Field("The reason phrase of the status.") String title,
      @Field("The HTTP status.") int status,
      @Field("Names the problem, for programs.") String code,
      @Field("Explains the problem, for people.") String detail,
      @Field("not_executed, executed, may_execute or may_have_executed.") String outcome,
      @Field("Whether sending the request again cannot make it take effect twice.")
          boolean retrySafe,
      @Field(value = "Further facts, which depend on the code.", optional = true)
          @Nullable Object data) {}

  private final int status;
  private final String code;
  private final InvocationException.Outcome outcome;
  private final boolean retrySafe;
  private final transient @Nullable Object data;

  private Problem(
      int status,
      String code,
      String detail,
      InvocationException.Outcome outcome,
      boolean retrySafe,
      @Nullable Object data) {
    super(detail, null, false, false);
    this.status = status;
    this.code = code;
    this.outcome = outcome;
    this.retrySafe = retrySafe;
    this.data = data;
  }

  /** The call has changed nothing, and never will. */
  public static Problem notExecuted(int status, String code, String detail) {
    return new Problem(status, code, detail, InvocationException.Outcome.NOT_EXECUTED, true, null);
  }

  public static Problem badRequest(String detail) {
    return notExecuted(400, "bad-request", detail);
  }

  static Problem busy(String detail) {
    return notExecuted(429, "busy", detail);
  }

  static Problem full(String what) {
    return busy("This caller's share of the server's " + what + " is in use.");
  }

  /** Adds a record or a map for programs. */
  public Problem with(Object facts) {
    return new Problem(status, code, detail(), outcome, retrySafe, facts);
  }

  /** For a call that has no further effect when it is repeated. */
  public Problem safeToRetry() {
    return new Problem(status, code, detail(), outcome, true, data);
  }

  /**
   * This attempt did not reach its key, so it cannot tell what an earlier one did. A repetition
   * can. An exception of the service is a result, which each repetition gets too.
   */
  Problem ofKeyedRequest() {
    if (code.equals(RefusedException.SERVICE_THREW)) {
      return this;
    }
    return new Problem(
        status,
        code,
        detail(),
        status == 429 || status == 503 ? InvocationException.Outcome.MAY_EXECUTE : outcome,
        true,
        data);
  }

  /** The problem for the failure of a call that may change something. */
  public static Problem of(Throwable failure) {
    return of(failure, false);
  }

  /**
   * Proxies and libraries repeat requests after 429 and 502 to 504, so a call that may have an
   * effect gets 500.
   */
  static Problem of(Throwable failure, boolean isReadOnly) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof Problem problem) {
      return problem;
    }
    String detail = String.valueOf(cause.getMessage());
    if (cause instanceof CommandThrewException) {
      return failed("service-threw", detail, InvocationException.Outcome.EXECUTED, isReadOnly);
    } else if (cause instanceof RefusedException refused) {
      return notExecuted(status(refused), refused.code(), detail);
    } else if (cause instanceof ForbiddenException) {
      return notExecuted(403, "forbidden", detail);
    } else if (cause instanceof InvocationException call) {
      return switch (call.outcome()) {
        case BUSY -> busy(detail);
        case REFUSED -> notExecuted(422, "refused", detail);
        case NOT_EXECUTED -> notExecuted(503, "unavailable", detail);
        case EXECUTED, MAY_EXECUTE, MAY_HAVE_EXECUTED ->
            isReadOnly
                ? notExecuted(503, "unavailable", "Too few replicas gave the same answer in time.")
                : failed("no-result", detail, call.outcome(), false);
      };
    }
    LOG.warn("a request failed: {}", cause.toString());
    LOG.debug("its stack trace", cause);
    return failed(
        "internal-error",
        "The request failed unexpectedly; the server's log has the reason.",
        InvocationException.Outcome.MAY_EXECUTE,
        isReadOnly);
  }

  private static int status(RefusedException refused) {
    return switch (refused.code()) {
      case RefusedException.INVALID_ARGUMENT -> 400;
      case "forbidden" -> 403;
      case RefusedException.UNKNOWN_METHOD, "not-found" -> 404;
      case "conflict" -> 409;
      case EventReader.TRIMMED, EventReader.DISCARDED -> 410;
      case RefusedException.SERVICE_THREW -> 500;
      case TypedService.QUOTA_EXCEEDED -> 507;
      default -> 422;
    };
  }

  private static Problem failed(
      String code, String detail, InvocationException.Outcome outcome, boolean isReadOnly) {
    return isReadOnly
        ? notExecuted(500, code, detail)
        : new Problem(500, code, detail, outcome, false, null);
  }

  boolean isUnavailable() {
    return status == 503;
  }

  private String detail() {
    String text = String.valueOf(getMessage());
    return text.length() > DETAIL_MAX ? text.substring(0, DETAIL_MAX) + "..." : text;
  }

  Response response() {
    Body body =
        new Body(
            HttpResponseStatus.valueOf(status).reasonPhrase(),
            status,
            code,
            detail(),
            outcome.name().toLowerCase(Locale.ROOT),
            retrySafe,
            data);
    Response response =
        Response.json(body).withStatus(status).withHeader("Content-Type", MEDIA_TYPE);
    return switch (status) {
      case 401 -> response.withHeader("WWW-Authenticate", "Bearer");
      case 429, 503 -> response.withHeader("Retry-After", "1");
      default -> response;
    };
  }
}
