package dev.lockstep.fabric.sample;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.hyperledger.fabric.protos.msp.FabricMSPConfig;
import org.hyperledger.fabric.protos.msp.FabricNodeOUs;
import org.hyperledger.fabric.protos.msp.FabricOUIdentifier;

/** An organisation with an authority of its own, and its members as folders. */
final class SampleOrganization {
  private static final Duration LIFE = Duration.ofDays(3650);

  /** Clocks of other machines may be behind. */
  private static final Duration BEFORE = Duration.ofDays(1);

  private static final int SERIAL_BITS = 127;

  private final String mspId;
  private final X500Name name;
  private final KeyPair keys = keys();
  private final X509Certificate certificate;

  SampleOrganization(String mspId) {
    this.mspId = mspId;
    name = new X500Name("CN=ca." + mspId);
    certificate = certificate(name, keys, true);
  }

  /** Its members, as a channel's configuration says it: each has the unit of its role. */
  FabricMSPConfig config() {
    return FabricMSPConfig.newBuilder()
        .setName(mspId)
        .addRootCerts(pem("CERTIFICATE", encoded(certificate)))
        .setFabricNodeOus(
            FabricNodeOUs.newBuilder()
                .setEnable(true)
                .setClientOuIdentifier(unit("client"))
                .setPeerOuIdentifier(unit("peer"))
                .setAdminOuIdentifier(unit("admin"))
                .setOrdererOuIdentifier(unit("orderer")))
        .build();
  }

  private static FabricOUIdentifier unit(String name) {
    return FabricOUIdentifier.newBuilder().setOrganizationalUnitIdentifier(name).build();
  }

  /**
   * Makes a member: {@code msp/signcerts}, {@code msp/keystore}, and {@code tls} with which it can
   * be a server on this machine.
   *
   * @param unit "orderer" or "client"
   */
  void writeMember(Path folder, String member, String unit) throws IOException {
    KeyPair own = keys();
    X500Name subject = new X500Name("OU=" + unit + ",CN=" + member);
    ByteString signed = pem("CERTIFICATE", encoded(certificate(subject, own, false)));
    ByteString key = pem("PRIVATE KEY", own.getPrivate().getEncoded());
    write(folder.resolve("msp/signcerts/" + member + "-cert.pem"), signed);
    write(folder.resolve("msp/keystore/priv_sk"), key);
    write(folder.resolve("tls/server.crt"), signed);
    write(folder.resolve("tls/server.key"), key);
    write(folder.resolve("tls/ca.crt"), pem("CERTIFICATE", encoded(certificate)));
  }

  private static void write(Path file, ByteString content) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, content.toByteArray());
  }

  private static KeyPair keys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has the curve P-256", e);
    }
  }

  private X509Certificate certificate(X500Name subject, KeyPair of, boolean authority) {
    Instant now = Instant.now();
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            name,
            new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE),
            Date.from(now.minus(BEFORE)),
            Date.from(now.plus(LIFE)),
            subject,
            of.getPublic());
    try {
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(authority));
      builder.addExtension(
          Extension.keyUsage,
          true,
          new KeyUsage(authority ? KeyUsage.keyCertSign : KeyUsage.digitalSignature));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createSubjectKeyIdentifier(of.getPublic()));
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(
              new GeneralName[] {
                new GeneralName(GeneralName.dNSName, "localhost"),
                new GeneralName(GeneralName.iPAddress, "127.0.0.1")
              }));
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(
                  new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    } catch (CertIOException | OperatorCreationException | GeneralSecurityException e) {
      throw new IllegalStateException("a certificate for a P-256 key cannot be made", e);
    }
  }

  private static byte[] encoded(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a certificate that was made can be written", e);
    }
  }

  private static ByteString pem(String kind, byte[] der) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return ByteString.copyFromUtf8(
        "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n");
  }
}
