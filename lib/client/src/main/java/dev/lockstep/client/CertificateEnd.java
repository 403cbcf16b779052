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
  private static final String REMEDY =
      "'lockstep client-cert DIR NAME --renew' renews it, and the client must then be restarted";

  private final Instant end;

  CertificateEnd(ClusterConfig cluster, ClientCredentials credentials) {
    end =
        cluster.tls() && !cluster.isOpen()
            ? credentials.certificate().getNotAfter().toInstant()
            : Instant.MAX;
  }

  /** Logs a warning if the end is near or past. */
  void warn() {
    if (Instant.now().plus(CertificateWatch.NOTICE).isAfter(end)) {
      LOG.warn("{}", explain("this client's certificate expires at " + end + "; " + REMEDY));
    }
  }

  /** The reason for a failure: the expiry if the end is past, and otherwise the given one. */
  String explain(String otherwise) {
    return Instant.now().isAfter(end)
        ? "this client's certificate expired at " + end + "; " + REMEDY
        : otherwise;
  }
}
