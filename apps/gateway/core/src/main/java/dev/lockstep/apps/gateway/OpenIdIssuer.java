package dev.lockstep.apps.gateway;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.jose.util.health.HealthStatus;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import dev.lockstep.http.Problem;
import dev.lockstep.http.User;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.UnknownHostException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the tokens of one OpenID Connect provider against the keys that it publishes. */
@NullMarked
public final class OpenIdIssuer implements User.Tokens, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OpenIdIssuer.class);
  private static final String DISCOVERY = "/.well-known/openid-configuration";
  private static final int THREADS = 8;
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int DOCUMENT_BYTES = 1 << 20;
  private static final Pattern SUBJECT = Pattern.compile("[ -~]{1,255}");

  /** No HMAC, whose key would be the public one. */
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512);

  /**
   * How the issuer's keys are cached.
   *
   * @param fresh after this they are fetched again, so that a withdrawn key ends
   * @param pause within this they are fetched at most twice, whatever keys tokens name
   * @param outage for so long they serve while the issuer does not answer
   */
  record Caching(Duration fresh, Duration pause, Duration outage) {}

  private final String issuer;
  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, new DefaultThreadFactory("lockstep-tokens", true));
  private volatile boolean hasKeys;

  /**
   * Finds the issuer's keys, and fetches them.
   *
   * @param audience what a token's {@code aud} must contain
   * @throws IOException with one sentence
   */
  public OpenIdIssuer(String issuer, String audience) throws IOException {
    this(
        issuer,
        audience,
        new Caching(Duration.ofMinutes(5), Duration.ofSeconds(10), Duration.ofHours(1)));
  }

  OpenIdIssuer(String issuer, String audience, Caching caching) throws IOException {
    this.issuer = issuer;
    ResourceRetriever web =
        new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, DOCUMENT_BYTES);
    URL location = discover(issuer, web);
    JWKSource<SecurityContext> keys =
        JWKSourceBuilder.create(location, web)
            .cache(caching.fresh.toMillis(), 2 * TIMEOUT_MILLIS)
            .refreshAheadCache(false)
            .rateLimited(caching.pause.toMillis())
            .outageTolerant(
                caching.outage.toMillis(),
                outage -> LOG.warn("{} does not answer; its earlier keys still serve", location))
            .healthReporting(report -> hasKeys = report.getHealthStatus() == HealthStatus.HEALTHY)
            .build();
    requireKeys(keys, location);
    processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, keys));
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("at+jwt"),
            new JOSEObjectType("application/at+jwt"),
            null));
    // A token with "cnf" counts only with a proof of its holder's key, which is not checked here.
    processor.setJWTClaimsSetVerifier(
        new DefaultJWTClaimsVerifier<>(
            Collections.singleton(audience),
            new JWTClaimsSet.Builder().issuer(issuer).build(),
            Set.of(),
            Set.of("cnf")));
  }

  private static URL discover(String issuer, ResourceRetriever web) throws IOException {
    if (issuer.endsWith(DISCOVERY)) {
      throw new IOException("give the issuer's URL without " + DISCOVERY);
    }
    secure(issuer);
    URL url = secure(issuer.replaceFirst("/$", "") + DISCOVERY);
    Map<String, Object> document;
    try {
      document = JSONObjectUtils.parse(web.retrieveResource(url).getContent());
    } catch (IOException e) {
      throw new IOException(url + " cannot be read: " + reason(e), e);
    } catch (ParseException e) {
      document = Map.of();
    }
    if (document == null
        || !(document.get("issuer") instanceof String named)
        || !(document.get("jwks_uri") instanceof String keys)) {
      throw new IOException(url + " is not the configuration of an OpenID provider");
    } else if (!named.equals(issuer)) {
      throw new IOException(
          "the provider at " + issuer + " calls itself '" + named + "'; give exactly that URL");
    }
    return secure(keys);
  }

  /** An attacker who could change the keys in transit could forge tokens. */
  private static URL secure(String text) throws IOException {
    try {
      URI uri = new URI(text);
      String host = uri.getHost();
      if (host != null
          && uri.getPort() <= 0xffff
          && ("https".equals(uri.getScheme())
              || ("http".equals(uri.getScheme()) && isLoopback(host)))) {
        return uri.toURL();
      }
    } catch (URISyntaxException e) {
      throw new IOException("'" + text + "' is not a URL", e);
    }
    throw new IOException("'" + text + "' must be an https URL, or an http URL on loopback");
  }

  private static boolean isLoopback(String host) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return host.equals("localhost") || (literal != null && literal.isLoopbackAddress());
  }

  private static void requireKeys(JWKSource<SecurityContext> keys, URL location)
      throws IOException {
    JWKMatcher usable = new JWKMatcher.Builder().keyTypes(KeyType.RSA, KeyType.EC).build();
    try {
      if (keys.get(new JWKSelector(usable), null).isEmpty()) {
        throw new IOException(location + " has neither an RSA nor an EC key");
      }
    } catch (KeySourceException e) {
      throw new IOException(
          location + " cannot be read: " + reason(Objects.requireNonNullElse(e.getCause(), e)), e);
    }
  }

  private static String reason(Throwable failure) {
    if (failure instanceof FileNotFoundException) {
      return "there is no such page";
    }
    return failure instanceof UnknownHostException
        ? "the host is unknown"
        : String.valueOf(failure.getMessage());
  }

  @Override
  public CompletableFuture<User> check(String token) {
    return CompletableFuture.supplyAsync(() -> userOf(token), threads);
  }

  private User userOf(String token) {
    JWTClaimsSet claims = verified(token);
    String subject = claims.getSubject();
    if (subject == null || !SUBJECT.matcher(subject).matches()) {
      throw refusal("its 'sub' must have 1 to 255 printable ASCII characters");
    } else if (claims.getExpirationTime() == null) {
      throw refusal("it has no 'exp'");
    }
    // The library allows a minute for the clocks, which suits only a token's beginning.
    Instant expiry = claims.getExpirationTime().toInstant();
    if (!expiry.isAfter(Instant.now())) {
      throw User.expired();
    }
    return new User(issuer, subject, expiry);
  }

  private JWTClaimsSet verified(String token) {
    try {
      return processor.process(signed(token), null);
    } catch (ExpiredJWTException e) {
      throw User.expired();
    } catch (KeySourceException e) {
      throw hasKeys
          ? refusal("its key is not one of the issuer's")
          : Problem.notExecuted(
              503, "issuer-unavailable", "The keys of " + issuer + " cannot be fetched.");
    } catch (BadJOSEException | JOSEException e) {
      throw refusal(String.valueOf(e.getMessage()));
    }
  }

  /** For some malformed headers, the parser throws unchecked exceptions. */
  private static SignedJWT signed(String token) {
    try {
      return SignedJWT.parse(token);
    } catch (ParseException | RuntimeException e) {
      throw refusal("it is neither this gateway's nor a signed JWT");
    }
  }

  private static Problem refusal(String reason) {
    return Problem.notExecuted(401, "wrong-token", "The bearer token is refused: " + reason + ".");
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
