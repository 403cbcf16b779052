package dev.lockstep.apps.etcd.store;

import io.grpc.Status;
import org.jspecify.annotations.NullMarked;

/**
 * Why a request fails. Clients recognise errors by their text, so codes and texts are etcd's.
 * Replies carry the number, which must never change.
 */
@NullMarked
public enum EtcdError {
  EMPTY_KEY(1, Status.INVALID_ARGUMENT, "key is not provided"),
  KEY_NOT_FOUND(2, Status.INVALID_ARGUMENT, "key not found"),
  VALUE_PROVIDED(3, Status.INVALID_ARGUMENT, "value is provided"),
  LEASE_PROVIDED(4, Status.INVALID_ARGUMENT, "lease is provided"),
  TOO_MANY_OPERATIONS(5, Status.INVALID_ARGUMENT, "too many operations in txn request"),
  DUPLICATE_KEY(6, Status.INVALID_ARGUMENT, "duplicate key given in txn request"),
  INVALID_SORT(7, Status.INVALID_ARGUMENT, "invalid sort option"),
  COMPACTED(8, Status.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
  FUTURE_REVISION(9, Status.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
  NO_SPACE(10, Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
  LEASE_NOT_FOUND(11, Status.NOT_FOUND, "requested lease not found"),
  LEASE_EXISTS(12, Status.FAILED_PRECONDITION, "lease already exists"),
  TTL_TOO_LARGE(13, Status.OUT_OF_RANGE, "too large lease TTL"),
  TOO_LARGE(14, Status.INVALID_ARGUMENT, "request is too large"),
  TOO_MANY_REQUESTS(15, Status.RESOURCE_EXHAUSTED, "too many requests"),
  PERMISSION_DENIED(16, Status.PERMISSION_DENIED, "permission denied"),
  NO_LEADER(17, Status.UNAVAILABLE, "no leader"),
  TIMED_OUT(18, Status.UNAVAILABLE, "request timed out"),
  AUTH_NOT_ENABLED(23, Status.FAILED_PRECONDITION, "authentication is not enabled"),
  // etcd has no errors like the following ones.
  MALFORMED(19, Status.INVALID_ARGUMENT, "malformed request"),
  IMPORTING(20, Status.UNAVAILABLE, "an import has not finished"),
  NOT_EMPTY(21, Status.FAILED_PRECONDITION, "the store has been written to"),
  SUPERSEDED(22, Status.ABORTED, "another change came first");

  private final int number;
  private final Status status;

  EtcdError(int number, Status code, String text) {
    this.number = number;
    status = code.withDescription("etcdserver: " + text);
  }

  /** The error with this number. */
  public static EtcdError of(int number) {
    for (EtcdError error : values()) {
      if (error.number == number) {
        return error;
      }
    }
    throw new IllegalArgumentException("the store answered with the unknown error " + number);
  }

  public int number() {
    return number;
  }

  public Status status() {
    return status;
  }

  public String text() {
    return String.valueOf(status.getDescription());
  }

  /** Throws this error unless the condition holds. */
  public void unless(boolean condition) {
    if (!condition) {
      throw new EtcdException(this);
    }
  }
}
