package dev.lockstep.typed;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A call was refused, and has changed nothing. A service throws it, and its caller gets an equal
 * one.
 */
@NullMarked
public class RefusedException extends RuntimeException {
  /** The code for an argument that is no JSON, or does not fit its type. */
  public static final String INVALID_ARGUMENT = "invalid-argument";

  /** The code for a method that the version in force lacks. */
  public static final String UNKNOWN_METHOD = "unknown-method";

  /**
   * The code for a method that threw any other exception. The replicas' logs have its stack trace.
   */
  public static final String SERVICE_THREW = "service-threw";

  private static final long serialVersionUID = 1L;
  private static final Pattern CODE = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private final String code;

  /**
   * Both texts become part of the reply, so they must be the same on all replicas.
   *
   * @param code for programs, like {@code too-low}: 1 to 64 letters, digits, dots, dashes and
   *     underscores
   */
  public RefusedException(String code, String message) {
    super(message);
    if (!CODE.matcher(code).matches()) {
      throw new IllegalArgumentException(
          "a code has 1 to 64 letters, digits, dots, dashes and underscores: " + code);
    }
    this.code = code;
  }

  /** Names the reason, for programs. */
  public final String code() {
    return code;
  }
}
