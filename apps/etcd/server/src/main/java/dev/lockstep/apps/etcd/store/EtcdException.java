package dev.lockstep.apps.etcd.store;

import org.jspecify.annotations.NullMarked;

/** A request that failed in a way that etcd clients know. It has no stack trace. */
@NullMarked
public final class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final EtcdError error;

  /** The message is the error's text. */
  public EtcdException(EtcdError error) {
    super(error.text(), null, false, false);
    this.error = error;
  }

  public EtcdError error() {
    return error;
  }
}
