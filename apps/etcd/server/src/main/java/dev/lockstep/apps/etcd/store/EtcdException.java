package dev.lockstep.apps.etcd.store;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A request that failed in a way that etcd clients know. It has no stack trace. */
@NullMarked
public final class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final EtcdError error;

  /** The message is the error's text. */
  public EtcdException(EtcdError error) {
    this(error, null);
  }

  /** The same with a cause that says more than etcd's clients may be told. */
  public EtcdException(EtcdError error, @Nullable Throwable cause) {
    super(error.text(), cause, false, false);
    this.error = error;
  }

  public EtcdError error() {
    return error;
  }
}
