package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.config.ChannelConfig;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.NullMarked;

/**
 * Trusts TLS clients as Fabric's orderer does: by the configured roots, and by the TLS authorities
 * of all organisations in the channels' current configurations. Thread-safe.
 */
@NullMarked
final class ClientTrust implements X509TrustManager {
  private final ByteString configured;
  private final Supplier<List<ChannelConfig>> channels;

  // Guarded by this.
  private List<ChannelConfig> trustedChannels;
  private X509TrustManager trust;

  /**
   * @param configured certificates in PEM
   * @throws CertificateException if there is none in them
   */
  ClientTrust(byte[] configured, Supplier<List<ChannelConfig>> channels)
      throws CertificateException {
    this.configured = ByteString.copyFrom(configured);
    this.channels = channels;
    trustedChannels = List.of();
    trust = trustOf(this.configured, trustedChannels);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    current().checkClientTrusted(chain, authType);
  }

  private synchronized X509TrustManager current() throws CertificateException {
    List<ChannelConfig> now = channels.get();
    if (!now.equals(trustedChannels)) {
      trust = trustOf(configured, now);
      trustedChannels = now;
    }
    return trust;
  }

  private static X509TrustManager trustOf(ByteString configured, List<ChannelConfig> channels)
      throws CertificateException {
    Set<Certificate> authorities =
        new HashSet<>(
            CertificateFactory.getInstance("X.509").generateCertificates(configured.newInput()));
    if (authorities.isEmpty()) {
      throw new CertificateException("the client roots hold no certificate");
    }
    channels.forEach(channel -> authorities.addAll(channel.msps().tlsAuthorities()));
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate authority : authorities) {
        store.setCertificateEntry(Integer.toString(store.size()), authority);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new CertificateException("the TLS authorities cannot be loaded", e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("only clients are trusted here");
  }

  /** None: the TLS context keeps this list, and a client omits a certificate that is not on it. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
