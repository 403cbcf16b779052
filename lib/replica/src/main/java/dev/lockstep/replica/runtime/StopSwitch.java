package dev.lockstep.replica.runtime;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Ends a replica that must not go on. Any thread. Not part of the API. */
@NullMarked
public interface StopSwitch {
  /** Only the first reason counts. */
  void stop(String why);

  /** Something was thrown that nobody answers for. */
  void failed(Throwable e);

  /** Why it stopped, or null. */
  @Nullable String reasonOrNull();

  default boolean hasStopped() {
    return reasonOrNull() != null;
  }
}
