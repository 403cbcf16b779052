package com.example.web;

import dev.lockstep.api.InvocationException;
import dev.lockstep.typed.RefusedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Turns the two ways in which a call fails into HTTP responses. */
@RestControllerAdvice
class Problems {
  private static final Logger LOG = LoggerFactory.getLogger(Problems.class);

  /** The service has answered, and changed nothing. */
  @ExceptionHandler
  ProblemDetail refused(RefusedException refusal) {
    HttpStatus status =
        switch (refusal.code()) {
          case RefusedException.INVALID_ARGUMENT -> HttpStatus.BAD_REQUEST;
          case "forbidden" -> HttpStatus.FORBIDDEN;
          case "not-found" -> HttpStatus.NOT_FOUND;
          case "conflict" -> HttpStatus.CONFLICT;
          case "state-quota-exceeded" -> HttpStatus.INSUFFICIENT_STORAGE;
          case RefusedException.SERVICE_THREW, RefusedException.UNKNOWN_METHOD ->
              HttpStatus.INTERNAL_SERVER_ERROR;
          default -> HttpStatus.UNPROCESSABLE_CONTENT;
        };
    return problem(status, refusal.code(), refusal.getMessage());
  }

  /** There is no answer. All writes have keys, so 503 may invite a repetition. */
  @ExceptionHandler
  ProblemDetail failed(InvocationException failure) {
    // The message may name replicas and files, so it is not for the caller.
    LOG.warn("A call of the bank failed: {}", failure.getMessage());
    return switch (failure.outcome()) {
      case REFUSED ->
          problem(
              HttpStatus.UNPROCESSABLE_CONTENT,
              "not-accepted",
              "the group does not take this request; its key may belong to another one");
      case EXECUTED ->
          problem(
              HttpStatus.INTERNAL_SERVER_ERROR, "result-lost", "executed, but without a result");
      case NOT_EXECUTED, BUSY, MAY_EXECUTE, MAY_HAVE_EXECUTED ->
          problem(HttpStatus.SERVICE_UNAVAILABLE, "no-answer", "repeat it with the same key");
    };
  }

  private static ProblemDetail problem(HttpStatus status, String code, @Nullable String detail) {
    ProblemDetail problem = ProblemDetail.forStatusAndDetail(status, detail);
    problem.setProperty("code", code);
    return problem;
  }
}
