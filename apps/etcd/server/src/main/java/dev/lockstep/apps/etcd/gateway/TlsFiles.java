package dev.lockstep.apps.etcd.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.apps.etcd.http.SharedPort;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of one side of a TLS connection. Keys may be RSA or EC, in the forms that openssl,
 * cfssl and kubeadm write. A server needs a certificate and its key; a client needs nothing.
 *
 * @param authorities the CAs that certify the other side
 */
@NullMarked
public record TlsFiles(@Nullable Path certificate, @Nullable Path key, @Nullable Path authorities) {
  private static final int MAX_FILE_BYTES = 1 << 20;

  private record Credentials(PrivateKey key, List<X509Certificate> chain) {}

  SslContext forServer() throws IOException {
    if (certificate == null || key == null) {
      throw new IOException("a gateway with TLS needs a certificate and its key");
    }
    Credentials own = credentials(certificate, key);
    SslContextBuilder builder =
        GrpcSslContexts.configure(SslContextBuilder.forServer(own.key(), own.chain()))
            .applicationProtocolConfig(SharedPort.PROTOCOLS);
    if (authorities != null) {
      builder.trustManager(certificates(authorities)).clientAuth(ClientAuth.REQUIRE);
    }
    return builder.build();
  }

  /** Without authorities, the server's certificate is checked against the JVM's. */
  public SslContext forClient() throws IOException {
    SslContextBuilder builder = GrpcSslContexts.forClient();
    if (certificate != null && key != null) {
      Credentials own = credentials(certificate, key);
      builder.keyManager(own.key(), own.chain());
    } else if (certificate != null || key != null) {
      throw new IOException("a client certificate and its key must be given together");
    }
    if (authorities != null) {
      builder.trustManager(certificates(authorities));
    }
    return builder.build();
  }

  private static Credentials credentials(Path certificate, Path key) throws IOException {
    List<X509Certificate> chain = certificates(certificate);
    PrivateKey secret = privateKey(key);
    boolean matches;
    try {
      Signature proof =
          Signature.getInstance(
              secret.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
      proof.initSign(secret);
      byte[] signature = proof.sign();
      proof.initVerify(chain.get(0).getPublicKey());
      matches = proof.verify(signature);
    } catch (GeneralSecurityException e) {
      matches = false;
    }
    if (!matches) {
      throw new IOException(key + " is not the key of the first certificate in " + certificate);
    }
    return new Credentials(secret, chain);
  }

  private static List<X509Certificate> certificates(Path file) throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    for (Object object : objects(file)) {
      if (object instanceof X509CertificateHolder holder) {
        try {
          found.add(new JcaX509CertificateConverter().getCertificate(holder));
        } catch (GeneralSecurityException e) {
          throw new IOException(file + " holds a damaged certificate", e);
        }
      }
    }
    if (found.isEmpty()) {
      throw new IOException(file + " holds no PEM certificate");
    }
    return found;
  }

  private static PrivateKey privateKey(Path file) throws IOException {
    for (Object object : objects(file)) {
      Object found = object instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : object;
      if (found instanceof PrivateKeyInfo info) {
        boolean isEc =
            X9ObjectIdentifiers.id_ecPublicKey.equals(info.getPrivateKeyAlgorithm().getAlgorithm());
        try {
          return KeyFactory.getInstance(isEc ? "EC" : "RSA")
              .generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
        } catch (GeneralSecurityException e) {
          throw new IOException(file + " holds neither an RSA nor an EC key", e);
        }
      }
    }
    throw new IOException(file + " holds no PEM private key without a passphrase");
  }

  private static List<Object> objects(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder, not a PEM file");
    }
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    }
    if (bytes.length > MAX_FILE_BYTES) {
      throw new IOException(file + " is too long for a PEM file");
    }
    // PEM is ASCII, so this drops byte order marks and the zero bytes of UTF-16.
    String text =
        new String(bytes, ISO_8859_1)
            .replaceAll("[^\\x01-\\x7f]", "")
            .lines()
            .map(String::strip)
            .collect(Collectors.joining("\n"));
    List<Object> objects = new ArrayList<>();
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
        objects.add(next);
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw new IOException(file + " holds damaged PEM text", e);
    }
    return objects;
  }
}
