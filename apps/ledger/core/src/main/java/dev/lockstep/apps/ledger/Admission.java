package dev.lockstep.apps.ledger;

import dev.lockstep.api.MessageContext;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a {@link dev.lockstep.api.SingleExecutable} in a {@link Ledger} that turns
 * commands away by its replicated state. Such a command makes no entry, so it uses none of the
 * ledger's quota.
 */
@NullMarked
public interface Admission {
  /**
   * Why an ordered command or an {@linkplain Ledger#isAppend append} is refused, or null. Must be
   * deterministic, and must not change the state or throw.
   */
  @Nullable String refusal(byte[] command, MessageContext context);
}
