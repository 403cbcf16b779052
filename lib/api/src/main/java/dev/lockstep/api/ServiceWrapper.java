package dev.lockstep.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service that adds something around another one. The replica reports the class
 * and the {@link StateSize} of the inner service. The wrapper forwards everything else itself.
 */
@NullMarked
public interface ServiceWrapper {
  /** How a {@link #refusal} starts, in ISO 8859-1. */
  String REFUSED = "\u00ffREFUSED ";

  /** The wrapped service. */
  Executable inner();

  /** The reply to a command that the wrapper did not pass to its service. */
  static byte[] refusal(String reason) {
    return (REFUSED + reason).getBytes(ISO_8859_1);
  }

  /**
   * Lets a client of the inner service recognize a {@link #refusal}.
   *
   * @throws InvocationException with the outcome {@code REFUSED} and the reason, if it is one
   */
  static void throwIfRefusal(byte[] reply) {
    if (reply.length > 0 && reply[0] == (byte) REFUSED.charAt(0)) {
      String text = new String(reply, ISO_8859_1);
      if (text.startsWith(REFUSED)) {
        throw new InvocationException(
            InvocationException.Outcome.REFUSED, text.substring(REFUSED.length()));
      }
    }
  }
}
