package dev.lockstep.client;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.network.CertificateWatch;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a client's user that its certificate is about to expire, or has. */
@NullMarked
final class CertificateEnd {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateEnd.class);

  private final Instant end;
  private final String remedy;

  CertificateEnd(ClusterConfig cluster, ClientCredentials credentials) {
    end =
        cluster.tls() && !cluster.isOpen()
            ? cluster.trust().endOf(credentials.certificate())
            : Instant.MAX;
    remedy =
        CertificateWatch.remedy(credentials.certificate(), end)
            + ", and the client must then be restarted";
  }

  /** Logs a warning if the end is near or past. */
  void warn() {
    if (Instant.now().plus(CertificateWatch.NOTICE).isAfter(end)) {
      LOG.warn("{}", explain("this client's certificate expires at " + end + "; " + remedy));
    }
  }

  /** The reason for a failure: the expiry if the end is past, and otherwise the given one. */
  String explain(String otherwise) {
    return Instant.now().isAfter(end)
        ? "this client's certificate expired at " + end + "; " + remedy
        : otherwise;
  }
}
