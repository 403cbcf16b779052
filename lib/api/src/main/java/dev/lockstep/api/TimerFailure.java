package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * A timer whose action did not take effect. See {@link MessageContext#report}.
 *
 * @param summary names the timer and what became of it. It appears in the replica's status, so it
 *     must not hold users' data
 * @param key the timer's key as one short line. It appears only in the log
 * @param cause appears only in the log
 * @param isRefusal whether the service chose this outcome, so that a stack trace tells nothing
 */
@NullMarked
public record TimerFailure(String summary, String key, Throwable cause, boolean isRefusal) {
  /** The summary with the key, for the log. */
  public String detail() {
    return summary + " (key " + key + ")";
  }
}
