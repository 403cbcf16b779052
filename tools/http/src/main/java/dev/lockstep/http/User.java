package dev.lockstep.http;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Somebody for whom an issuer of tokens vouches.
 *
 * @param subject the issuer's name for the user: 1 to 255 characters, none of them a control
 * @param expiry when the token ends, and with it the user's streams
 */
@NullMarked
public record User(String issuer, String subject, Instant expiry) {
  /** Checks the bearer tokens that are not a server's own. */
  @FunctionalInterface
  public interface Tokens {
    /** Does not block. Fails with a {@link Problem} for a token that names no user. */
    CompletableFuture<User> check(String token);
  }

  /** The refusal of a token whose time is over. */
  public static Problem expired() {
    return Problem.notExecuted(401, "expired-token", "The bearer token has expired.");
  }

  /** The same for all tokens of one user. No idempotency key begins like it. */
  String scope() {
    return "\n" + issuer + "\n" + subject + "\n";
  }
}
