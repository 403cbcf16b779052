package dev.lockstep.fabric.admin;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * When a certificate that a node or frontend needs expires.
 *
 * @param role like {@code enrollment} or {@code server TLS}
 */
@NullMarked
public record CertificateExpiry(String role, Instant at) {
  private static final Duration NOTICE = Duration.ofDays(30);

  public static CertificateExpiry of(String role, X509Certificate certificate) {
    return new CertificateExpiry(role, certificate.getNotAfter().toInstant());
  }

  /** A sentence, if it has expired or expires within 30 days. */
  public Optional<String> warning(Instant now) {
    Duration left = Duration.between(now, at);
    if (left.isNegative()) {
      return Optional.of("the " + role + " certificate has expired, at " + at);
    }
    return left.compareTo(NOTICE) >= 0
        ? Optional.empty()
        : Optional.of(
            "the %s certificate expires within %d days and %d hours, at %s"
                .formatted(role, left.toDays(), left.toHoursPart(), at));
  }
}
