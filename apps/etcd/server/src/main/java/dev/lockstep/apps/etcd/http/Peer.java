package dev.lockstep.apps.etcd.http;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.netty.util.AttributeKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.jspecify.annotations.NullMarked;

/**
 * What a connection proves about its client.
 *
 * @param unixUser known only without TLS
 * @param certifiedName the common name in its certificate; "" unless that has exactly one
 */
@NullMarked
public record Peer(OptionalInt unixUser, Optional<String> certifiedName) {
  static final Peer UNKNOWN = new Peer(OptionalInt.empty(), Optional.empty());
  private static final Attributes.Key<Peer> KEY = Attributes.Key.create("peer");
  static final AttributeKey<Peer> OF_CHANNEL = AttributeKey.valueOf("peer");

  /** The one who makes a call through a {@link SharedPort}. */
  public static Peer of(ServerCall<?, ?> call) {
    return Objects.requireNonNull(call.getAttributes().get(KEY));
  }

  static Peer of(SSLSession session) {
    X509Certificate certificate;
    try {
      certificate = (X509Certificate) session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      return UNKNOWN;
    }
    X500Name subject = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    List<String> names =
        Arrays.stream(subject.getRDNs())
            .flatMap(part -> Arrays.stream(part.getTypesAndValues()))
            .filter(each -> each.getType().equals(BCStyle.CN))
            .map(each -> each.getValue() instanceof ASN1String text ? text.getString() : "")
            .toList();
    return new Peer(OptionalInt.empty(), Optional.of(names.size() == 1 ? names.get(0) : ""));
  }

  Attributes addTo(Attributes others) {
    return others.toBuilder().set(KEY, this).build();
  }
}
