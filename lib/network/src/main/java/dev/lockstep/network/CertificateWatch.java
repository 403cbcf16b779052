package dev.lockstep.network;

import dev.lockstep.protocol.message.ClientId;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Announces and enforces the end of the certificates of connected clients. Safe for any thread. */
@NullMarked
public final class CertificateWatch {
  /** How long before its end a certificate is warned of. */
  public static final Duration NOTICE = Duration.ofDays(14);

  private static final int PERIOD_SECONDS = 5;

  private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
  private static final int MAX_NAMED = 3;

  /**
   * A connection with the certificate that it showed.
   *
   * @param end see {@link Trust#endOf}
   */
  record Shown(ClientId client, X509Certificate certificate, Instant end, Runnable close) {}

  /** What to do about a certificate with this {@linkplain Trust#endOf end}. */
  public static String remedy(X509Certificate certificate, Instant end) {
    return (end.isBefore(certificate.getNotAfter().toInstant())
            ? "its authority ends then, so add another with 'lockstep client-authority'; "
            : "")
        + "'lockstep client-cert DIR NAME --renew' renews it";
  }

  private final String owner;
  private final ScheduledExecutorService timer;
  private final Trust trust;
  private final Supplier<Stream<Shown>> connections;

  /** When a warning was last logged. Belongs to the thread that calls {@link #look}. */
  private Instant warnedAt = Instant.EPOCH;

  private volatile @Nullable ScheduledFuture<?> looking;

  CertificateWatch(
      String owner,
      ScheduledExecutorService timer,
      Trust trust,
      Supplier<Stream<Shown>> connections) {
    this.owner = owner;
    this.timer = timer;
    this.trust = trust;
    this.connections = connections;
  }

  void start() {
    looking =
        timer.scheduleWithFixedDelay(this::look, PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
  }

  void stop() {
    ScheduledFuture<?> started = looking;
    if (started != null) {
      started.cancel(false);
    }
  }

  /** Closes the connections whose certificates have expired, and warns once an hour of the next. */
  private void look() {
    Instant now = Instant.now();
    // A cluster that is open to everybody does not look at the dates.
    connections
        .get()
        .filter(each ->
            each.end().isBefore(now) && !trust.isClient(new X509Certificate[] {each.certificate}))
        .forEach(each -> {
          LOG.warn(
              "{}: client {} is disconnected, because its certificate expired at {}",
              owner,
              each.client,
              each.end());
          each.close.run();
        });
    if (now.isAfter(warnedAt.plus(Duration.ofHours(1)))) {
      for (String warning : warnings()) {
        warnedAt = now;
        LOG.warn("{}: {}", owner, warning);
      }
    }
  }

  /** A sentence for each of the first certificates that end within {@link #NOTICE}. */
  public List<String> warnings() {
    Instant soon = Instant.now().plus(NOTICE);
    return connections
        .get()
        .filter(each -> each.end().isBefore(soon))
        .sorted(Comparator.comparing(Shown::end))
        .map(each ->
            "the certificate of client %s (%s) expires at %s; %s"
                .formatted(
                    each.client,
                    each.certificate.getSubjectX500Principal().getName().replaceAll("\\p{Cc}", "?"),
                    each.end(),
                    remedy(each.certificate, each.end)))
        .distinct()
        .limit(MAX_NAMED)
        .toList();
  }

  /** The time until the first certificate ends; infinite without clients. */
  public double secondsLeft() {
    Instant now = Instant.now();
    return connections
        .get()
        .mapToDouble(each -> (double) Duration.between(now, each.end()).toSeconds())
        .min()
        .orElse(Double.POSITIVE_INFINITY);
  }
}
