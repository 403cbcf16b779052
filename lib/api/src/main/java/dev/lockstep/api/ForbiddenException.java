package dev.lockstep.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The group's access policy has refused a call. The service did not see it, and the outcome is
 * {@code REFUSED}.
 */
@NullMarked
public final class ForbiddenException extends InvocationException {
  private static final long serialVersionUID = 1L;

  /** Replies are replicated state, so this and the reasons behind it must never change. */
  private static final byte[] MARK = ServiceWrapper.refusal("by the access policy: this client ");

  public ForbiddenException(String message) {
    super(Outcome.REFUSED, message);
  }

  /** The reply of a replica. The reason continues "this client". */
  public static byte[] reply(String reason) {
    return (new String(MARK, ISO_8859_1) + reason).getBytes(ISO_8859_1);
  }

  /** The reason in such a reply; null for any other bytes. */
  public static @Nullable String reasonIn(byte @Nullable [] reply) {
    return reply != null
            && reply.length >= MARK.length
            && reply[0] == MARK[0]
            && Arrays.equals(reply, 0, MARK.length, MARK, 0, MARK.length)
        ? new String(reply, MARK.length, reply.length - MARK.length, ISO_8859_1)
        : null;
  }
}
