package dev.lockstep.fabric.msp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Duration;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.hyperledger.fabric.protos.msp.FabricMSPConfig;
import org.hyperledger.fabric.protos.msp.FabricNodeOUs;
import org.hyperledger.fabric.protos.msp.FabricOUIdentifier;
import org.hyperledger.fabric.protos.msp.SigningIdentityInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Organisations and members that version 1 of the rules takes and peers do not. */
class MspRulesTest {
  private static final KeyPair ROOT_KEYS = TestAuthority.keys();
  private static final KeyPair MIDDLE_KEYS = TestAuthority.keys();
  private static final KeyPair ADMIN_KEYS = TestAuthority.keys();

  private static final KeyPair RSA_KEYS = rsaKeys();

  private static KeyPair rsaKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      return generator.generateKeyPair();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A certificate in the making. */
  static final class Draft {
    X500Name issuer = new X500Name("CN=root");
    KeyPair issuerKeys = ROOT_KEYS;
    X500Name subject;
    KeyPair keys;
    BigInteger serial = BigInteger.TEN;
    JcaContentSignerBuilder signer = new JcaContentSignerBuilder("SHA256withECDSA");
    final Map<ASN1ObjectIdentifier, Extension> extensions = new LinkedHashMap<>();

    Draft(String name, KeyPair keys, boolean isAuthority) {
      this.subject = new X500Name("CN=" + name);
      this.keys = keys;
      with(Extension.basicConstraints, true, new BasicConstraints(isAuthority));
      with(
          Extension.subjectKeyIdentifier,
          false,
          new SubjectKeyIdentifier(name.getBytes(StandardCharsets.UTF_8)));
    }

    Draft with(ASN1ObjectIdentifier id, boolean critical, ASN1Encodable value) {
      try {
        extensions.put(id, Extension.create(id, critical, value));
        return this;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    Draft with(Consumer<Draft> change) {
      change.accept(this);
      return this;
    }

    ByteString pem() throws Exception {
      JcaX509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              issuer,
              serial,
              Date.from(Samples.NOW),
              Date.from(Samples.NOW.plus(Duration.ofDays(999))),
              subject,
              keys.getPublic());
      for (Extension extension : extensions.values()) {
        builder.addExtension(extension);
      }
      return TestAuthority.pem(
          "CERTIFICATE", builder.build(signer.build(issuerKeys.getPrivate())).getEncoded());
    }
  }

  record Case(String reason, FabricMSPConfig.Builder config) {
    @Override
    public String toString() {
      return reason;
    }
  }

  static Draft root() {
    return new Draft("root", ROOT_KEYS, true);
  }

  static Draft admin() {
    return new Draft("admin", ADMIN_KEYS, false);
  }

  static FabricMSPConfig.Builder organization(ByteString root, ByteString admin) {
    return FabricMSPConfig.newBuilder().setName("Org").addRootCerts(root).addAdmins(admin);
  }

  private static Case ofAdmin(String reason, ByteString admin) throws Exception {
    return new Case(reason, organization(root().pem(), admin));
  }

  private static ByteString replace(ByteString pem, String old, String replacement) {
    return ByteString.copyFromUtf8(pem.toStringUtf8().replace(old, replacement));
  }

  private static FabricOUIdentifier unit(String name, ByteString certificate) {
    return FabricOUIdentifier.newBuilder()
        .setOrganizationalUnitIdentifier(name)
        .setCertificate(certificate)
        .build();
  }

  private static Case ofTlsRoot(String reason, ASN1ObjectIdentifier id, ASN1Encodable critical)
      throws Exception {
    return new Case(
        reason,
        organization(root().pem(), admin().pem())
            .addTlsRootCerts(root().with(id, true, critical).pem()));
  }

  private static NameConstraints constraint(GeneralName permitted) {
    return new NameConstraints(new GeneralSubtree[] {new GeneralSubtree(permitted)}, null);
  }

  /** Peers drop the number and honour the list, whose signature the JDK finds invalid. */
  private static ByteString withThirdNumber(ByteString list) throws Exception {
    ASN1Encodable[] parts = ASN1Sequence.getInstance(StrictPem.decodeOrNull(list)).toArray();
    ASN1Sequence numbers =
        ASN1Sequence.getInstance(ASN1BitString.getInstance(parts[2]).getOctets());
    parts[2] =
        new DERBitString(
            new DERSequence(
                new ASN1Encodable[] {
                  numbers.getObjectAt(0), numbers.getObjectAt(1), new ASN1Integer(1)
                }));
    return TestAuthority.pem("X509 CRL", new DERSequence(parts).getEncoded());
  }

  private static FabricMSPConfig.Builder signedWithPss(int saltBytes) throws Exception {
    Consumer<Draft> pss =
        draft -> {
          draft.issuerKeys = RSA_KEYS;
          draft.signer =
              new JcaContentSignerBuilder(
                      "RSASSA-PSS",
                      new PSSParameterSpec(
                          "SHA-256", "MGF1", MGF1ParameterSpec.SHA256, saltBytes, 1))
                  .setProvider(new BouncyCastleProvider());
        };
    return organization(new Draft("root", RSA_KEYS, true).with(pss).pem(), admin().with(pss).pem());
  }

  static Stream<Case> refusedMembers() throws Exception {
    ByteString good = admin().pem();
    X500Name printable =
        new X500NameBuilder().addRDN(BCStyle.CN, new DERPrintableString("root")).build();
    Draft below =
        admin()
            .with(draft -> draft.issuer = new X500Name("CN=middle"))
            .with(draft -> draft.issuerKeys = MIDDLE_KEYS);
    GeneralSubtree[] inside = {
      new GeneralSubtree(new GeneralName(GeneralName.dNSName, "example.com"))
    };
    ByteString constrained =
        root().with(Extension.nameConstraints, true, new NameConstraints(inside, null)).pem();
    GeneralNames outside = new GeneralNames(new GeneralName(GeneralName.dNSName, "example.org"));
    return Stream.of(
        ofAdmin("damaged PEM", replace(good, "-----\nMII", "-----\n*MII")),
        ofAdmin("damaged PEM", replace(good, "END CERTIFICATE", "END KEY")),
        ofAdmin("damaged PEM", replace(good, "-----BEGIN", "\uFEFF-----BEGIN")),
        ofAdmin(
            "negative serial", admin().with(draft -> draft.serial = BigInteger.valueOf(-5)).pem()),
        ofAdmin(
            "signed with SHA1",
            admin()
                .with(draft -> draft.signer = new JcaContentSignerBuilder("SHA1withECDSA"))
                .pem()),
        ofAdmin(
            "issuer is not encoded like", admin().with(draft -> draft.issuer = printable).pem()),
        ofAdmin(
            "malformed string",
            admin()
                .with(draft ->
                    draft.subject =
                        new X500NameBuilder()
                            .addRDN(BCStyle.CN, new DERPrintableString("a_b"))
                            .build())
                .pem()),
        ofAdmin(
            "cannot read a certificate",
            admin().with(Extension.subjectAlternativeName, false, new ASN1Integer(1)).pem()),
        ofAdmin(
            "neither serverAuth nor any",
            admin()
                .with(
                    Extension.extendedKeyUsage,
                    false,
                    new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth))
                .pem()),
        new Case(
            "unknown critical extension",
            organization(
                root().with(new ASN1ObjectIdentifier("1.2.3"), true, DERNull.INSTANCE).pem(),
                good)),
        new Case(
            "longer than one of its authorities allows",
            organization(
                    root().with(Extension.basicConstraints, true, new BasicConstraints(0)).pem(),
                    below.pem())
                .addIntermediateCerts(new Draft("middle", MIDDLE_KEYS, true).pem())),
        new Case("has no alternative names", organization(constrained, good)),
        new Case(
            "name constraints",
            organization(
                constrained,
                admin().with(Extension.subjectAlternativeName, false, outside).pem())));
  }

  static Stream<Case> refusedOrganizations() throws Exception {
    ByteString root = root().pem();
    ByteString admin = admin().pem();
    TestAuthority other = TestAuthority.root("other");
    PolicyInformation policy = new PolicyInformation(new ASN1ObjectIdentifier("1.2.3"));
    DistributionPointName name =
        new DistributionPointName(
            DistributionPointName.NAME_RELATIVE_TO_CRL_ISSUER, new X500Name("CN=a").getRDNs()[0]);
    CRLDistPoint relative =
        new CRLDistPoint(new DistributionPoint[] {new DistributionPoint(name, null, null)});
    return Stream.of(
        ofTlsRoot(
            "constraints on names of an unknown kind",
            Extension.nameConstraints,
            constraint(new GeneralName(new X500Name("O=a")))),
        ofTlsRoot("empty name constraints", Extension.nameConstraints, new DERSequence()),
        ofTlsRoot(
            "malformed name constraint",
            Extension.nameConstraints,
            constraint(new GeneralName(GeneralName.dNSName, "example.com."))),
        ofTlsRoot(
            "malformed name constraint",
            Extension.nameConstraints,
            constraint(new GeneralName(GeneralName.uniformResourceIdentifier, "10.0.0.1"))),
        ofTlsRoot(
            "malformed name constraint",
            Extension.nameConstraints,
            constraint(new GeneralName(GeneralName.iPAddress, "10.0.0.0/255.0.255.0"))),
        ofTlsRoot(
            "a policy twice",
            Extension.certificatePolicies,
            new CertificatePolicies(new PolicyInformation[] {policy, policy})),
        new Case(
            "relative distribution point",
            organization(root, admin)
                .addTlsRootCerts(
                    root().with(Extension.cRLDistributionPoints, false, relative).pem())),
        new Case(
            "a malformed signature",
            organization(root, admin).addRevocationList(withThirdNumber(other.revocationList()))),
        new Case("RSA-PSS", signedWithPss(20)),
        new Case(
            "signing identity",
            organization(root, admin).setSigningIdentity(SigningIdentityInfo.getDefaultInstance())),
        new Case(
            "not self-signed",
            organization(root().with(draft -> draft.issuerKeys = MIDDLE_KEYS).pem(), admin)),
        new Case(
            "damaged PEM",
            organization(root, admin).addTlsRootCerts(replace(other.pem(), "\n", ""))),
        new Case(
            "text before its BEGIN line",
            organization(root, admin)
                .addRevocationList(
                    ByteString.copyFromUtf8("list\n").concat(other.revocationList()))),
        new Case(
            "of no authority",
            organization(root, admin)
                .setFabricNodeOus(
                    FabricNodeOUs.newBuilder().setPeerOuIdentifier(unit("peer", other.pem())))));
  }

  @ParameterizedTest
  @MethodSource({"refusedMembers", "refusedOrganizations"})
  void peersWouldNotLoadIt(Case refused) throws Exception {
    Msp msp = Msp.of(refused.config.build());
    assertThatThrownBy(() -> MspRules.requireLoadable(msp, true))
        .hasMessageContaining(refused.reason);
  }

  @ParameterizedTest
  @MethodSource("refusedMembers")
  void theMemberSignsInVersion1Only(Case refused) throws Exception {
    MspManager msps = new MspManager(List.of(Msp.of(refused.config.build())), true);
    ByteString admin = TestAuthority.serialized("Org", refused.config.getAdmins(0));
    assertThat(msps.memberOrNull(admin, RulesVersion.V1)).isNotNull();
    assertThat(msps.memberOrNull(admin)).isNull();
  }

  static Stream<Case> accepted() throws Exception {

    Consumer<Draft> byRsa =
        draft -> {
          draft.issuerKeys = RSA_KEYS;
          draft.signer = new JcaContentSignerBuilder("SHA256withRSA");
        };
    GeneralSubtree[] inside = {
      new GeneralSubtree(new GeneralName(GeneralName.dNSName, "example.com"))
    };
    GeneralNames name = new GeneralNames(new GeneralName(GeneralName.dNSName, "a.example.com"));
    return Stream.of(
        ofAdmin("plain", admin().pem()),
        new Case("RSA-PSS with a salt as long as the hash", signedWithPss(32)),
        ofTlsRoot(
            "a subnet",
            Extension.nameConstraints,
            constraint(new GeneralName(GeneralName.iPAddress, "10.0.0.0/12"))),
        ofTlsRoot(
            "subdomains",
            Extension.nameConstraints,
            constraint(new GeneralName(GeneralName.rfc822Name, ".example.com"))),
        ofAdmin(
            "CRLF and a comment",
            ByteString.copyFromUtf8("admin\r\n").concat(replace(admin().pem(), "\n", "\r\n"))),
        ofAdmin(
            "units as Fabric CA writes them",
            admin()
                .with(
                    draft -> draft.subject = new X500Name("OU=client+OU=org1+OU=department1,CN=a"))
                .pem()),
        new Case(
            "an RSA root",
            organization(
                new Draft("root", RSA_KEYS, true).with(byRsa).pem(), admin().with(byRsa).pem())),
        new Case(
            "a name within the constraints",
            organization(
                root()
                    .with(Extension.nameConstraints, true, new NameConstraints(inside, null))
                    .pem(),
                admin().with(Extension.subjectAlternativeName, false, name).pem())));
  }

  @ParameterizedTest
  @MethodSource
  void accepted(Case accepted) throws Exception {
    Msp msp = Msp.of(accepted.config.build());
    MspRules.requireLoadable(msp, false);
    ByteString admin = TestAuthority.serialized("Org", accepted.config.getAdmins(0));
    assertThat(new MspManager(List.of(msp), false).memberOrNull(admin)).isNotNull();
  }

  @Test
  void anEd25519MemberNeedsTheCapabilityV3() throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    ByteString pem = new Draft("admin", keys, false).pem();
    Msp msp = Msp.of(organization(root().pem(), pem).build());
    ByteString admin = TestAuthority.serialized("Org", pem);
    assertThat(new MspManager(List.of(msp), false).memberOrNull(admin)).isNull();
    assertThatThrownBy(() -> MspRules.requireLoadable(msp, false))
        .hasMessageContaining("does not support");
    java.security.Signature signer = java.security.Signature.getInstance("Ed25519");
    signer.initSign(keys.getPrivate());
    ByteString signature = ByteString.copyFrom(signer.sign());
    Identity member = new MspManager(List.of(msp), true).memberOrNull(admin);
    assertThat(member.verify(new byte[0], signature)).isTrue();
    assertThat(member.verify(new byte[1], signature)).isFalse();
    assertThat(member.verify(new byte[0], signature.substring(1))).isFalse();
  }
}
