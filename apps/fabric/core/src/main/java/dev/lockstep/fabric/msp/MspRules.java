package dev.lockstep.fabric.msp;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.crypto.Eddsa;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSASSAPSSparams;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.hyperledger.fabric.protos.msp.FabricMSPConfig;
import org.hyperledger.fabric.protos.msp.FabricNodeOUs;
import org.hyperledger.fabric.protos.msp.FabricOUIdentifier;
import org.jspecify.annotations.NullMarked;

/** What peers demand of an organisation and its members beyond what {@link Msp} checks. */
@NullMarked
public final class MspRules {
  private static final Pattern SIGNATURE_ALGORITHMS =
      Pattern.compile("SHA(256|384|512)with(ECDSA|RSA)|RSASSA-PSS|Ed25519");
  private static final Map<ASN1ObjectIdentifier, BigInteger> PSS_SALT_BYTES =
      Map.of(
          NISTObjectIdentifiers.id_sha256,
          BigInteger.valueOf(32),
          NISTObjectIdentifiers.id_sha384,
          BigInteger.valueOf(48),
          NISTObjectIdentifiers.id_sha512,
          BigInteger.valueOf(64));

  private static final Pattern HOST_NAME = Pattern.compile("(\\*\\.)?[\\w:][\\w:.-]*");

  /** Go checks the extended key usage for TLS servers unless it is told another purpose. */
  private static final Set<String> PURPOSES =
      Set.of(KeyPurposeId.anyExtendedKeyUsage.getId(), KeyPurposeId.id_kp_serverAuth.getId());

  private static final Set<String> KNOWN_EXTENSIONS =
      Set.of(
          Extension.keyUsage.getId(),
          Extension.basicConstraints.getId(),
          Extension.subjectAlternativeName.getId(),
          Extension.nameConstraints.getId(),
          Extension.cRLDistributionPoints.getId(),
          Extension.certificatePolicies.getId(),
          Extension.policyConstraints.getId(),
          Extension.policyMappings.getId(),
          Extension.inhibitAnyPolicy.getId(),
          Extension.extendedKeyUsage.getId());

  private MspRules() {}

  /**
   * Checks an organisation that a configuration adds or changes.
   *
   * @param allowsEd25519 whether the channel has the capability V3_0
   * @throws RefusedException if peers may be unable to load it
   */
  public static void requireLoadable(Msp msp, boolean allowsEd25519) throws RefusedException {
    FabricMSPConfig config = msp.config();
    if (config.hasSigningIdentity()) {
      throw new RefusedException("the MSP of a channel may not have a signing identity");
    }
    for (ByteString list : config.getRevocationListList()) {
      CertificateRules.requireReadableList(list);
    }
    checkAuthorities(config.getTlsRootCertsList(), config.getTlsIntermediateCertsList());
    List<X509Certificate> authorities =
        checkAuthorities(config.getRootCertsList(), config.getIntermediateCertsList());
    for (X509Certificate authority : authorities) {
      if (!allowsEd25519 && Eddsa.isKey(authority.getPublicKey())) {
        throw new RefusedException("an authority with an Ed25519 key needs the capability V3_0");
      }
    }
    for (X509Certificate root : authorities.subList(0, config.getRootCertsCount())) {
      requireSelfSigned(root);
    }
    checkUnits(config, authorities);
    for (ByteString pem : config.getAdminsList()) {
      Identity admin = msp.identity(readable(pem));
      if (!admin.canSign(allowsEd25519)) {
        throw new RefusedException("a listed admin has a key that the channel does not support");
      }
    }
  }

  /** Returns the roots and then the intermediates. */
  private static List<X509Certificate> checkAuthorities(
      List<ByteString> roots, List<ByteString> intermediates) throws RefusedException {
    List<X509Certificate> all = new ArrayList<>();
    for (ByteString pem : Stream.concat(roots.stream(), intermediates.stream()).toList()) {
      all.add(readable(pem));
    }
    Chains chains =
        new Chains(all.subList(0, roots.size()), all.subList(roots.size(), all.size()), List.of());
    for (X509Certificate authority : all) {
      checkChain(chains.ofAuthority(authority));
    }
    return all;
  }

  /** Peers resolve the authorities of node OUs even if node OUs are not enabled. */
  private static void checkUnits(FabricMSPConfig config, List<X509Certificate> authorities)
      throws RefusedException {
    FabricNodeOUs nodeUnits = config.getFabricNodeOus();
    List<FabricOUIdentifier> units = new ArrayList<>(config.getOrganizationalUnitIdentifiersList());
    units.add(nodeUnits.getClientOuIdentifier());
    units.add(nodeUnits.getPeerOuIdentifier());
    units.add(nodeUnits.getAdminOuIdentifier());
    units.add(nodeUnits.getOrdererOuIdentifier());
    for (FabricOUIdentifier unit : units) {
      if (unit.getCertificate().isEmpty()) {
        continue;
      }
      X509Certificate certifier = readable(unit.getCertificate());
      int index = authorities.indexOf(certifier);
      if (index < 0) {
        throw new RefusedException("the certificate of an OU is of no authority of the MSP");
      }
      if (index >= config.getRootCertsCount()
          && authorities.stream().anyMatch(below -> Chains.issued(certifier, below))) {
        throw new RefusedException(
            "the authority of an OU is an intermediate that certifies other authorities");
      }
    }
  }

  private static X509Certificate readable(ByteString pem) throws RefusedException {
    CertificateRules.requireReadable(pem);
    return CertificateParts.certificate(pem, "a certificate");
  }

  private static void requireSelfSigned(X509Certificate root) throws RefusedException {
    if (root.getSigAlgName().endsWith("ECDSA")
        && !(Chains.issued(root, root)
            && SIGNATURE_ALGORITHMS.matcher(root.getSigAlgName()).matches())) {
      throw new RefusedException("a root certificate is not self-signed with SHA-2");
    }
  }

  /**
   * Checks what Go's {@code Certificate.Verify} checks and the JDK does not. The JDK ignores the
   * extensions of a root and compares names by their meaning.
   *
   * @param chain valid for the JDK, from a certificate to its root
   */
  static void checkChain(List<X509Certificate> chain) throws RefusedException {
    X509Certificate root = chain.get(chain.size() - 1);
    try {
      for (X509Certificate certificate : chain) {
        checkExtensions(certificate);
      }
      for (int i = 0; i + 1 < chain.size(); i++) {
        checkLink(chain.get(i), chain.get(i + 1));
        if (i > chain.get(i + 1).getBasicConstraints()) {
          throw new RefusedException("the chain is longer than one of its authorities allows");
        }
      }
      Date moment = Date.from(Chains.momentOf(chain.get(0)));
      root.checkValidity(moment);
      if (chain.size() > 1 && chain.stream().skip(1).anyMatch(MspRules::constrainsNames)) {
        checkNameConstraints(chain, moment);
      }
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      throw new RefusedException("the certificate's chain is not valid: " + e.getMessage(), e);
    }
  }

  private static void checkExtensions(X509Certificate certificate)
      throws RefusedException, CertificateException {
    Set<String> critical = certificate.getCriticalExtensionOIDs();
    if (critical != null && !KNOWN_EXTENSIONS.containsAll(critical)) {
      throw new RefusedException("a certificate has an unknown critical extension");
    }
    List<String> purposes = certificate.getExtendedKeyUsage();
    if (purposes != null && purposes.stream().noneMatch(PURPOSES::contains)) {
      throw new RefusedException(
          "a certificate's extended key usage has neither serverAuth nor any");
    }
  }

  private static void checkLink(X509Certificate certificate, X509Certificate issuer)
      throws RefusedException, IOException {
    if (!SIGNATURE_ALGORITHMS.matcher(certificate.getSigAlgName()).matches()) {
      throw new RefusedException("a certificate is signed with " + certificate.getSigAlgName());
    }
    if (certificate.getSigAlgName().equals("RSASSA-PSS") && !isUsualPss(certificate)) {
      throw new RefusedException(
          "an RSA-PSS signature needs one SHA-2 hash for message and mask, and a salt of its length");
    }
    if (!Arrays.equals(
        bytes(structure(certificate).getIssuer()), bytes(structure(issuer).getSubject()))) {
      throw new RefusedException(
          "a certificate's issuer is not encoded like the subject of its authority");
    }
    if (certificate.getPublicKey().equals(issuer.getPublicKey())
        && certificate.getSubjectX500Principal().equals(issuer.getSubjectX500Principal())) {
      throw new RefusedException("a certificate has the name and the key of its authority");
    }
  }

  private static boolean isUsualPss(X509Certificate certificate) {
    RSASSAPSSparams pss = RSASSAPSSparams.getInstance(certificate.getSigAlgParams());
    ASN1ObjectIdentifier hash = pss.getHashAlgorithm().getAlgorithm();
    return pss.getSaltLength().equals(PSS_SALT_BYTES.get(hash))
        && hash.equals(
            AlgorithmIdentifier.getInstance(pss.getMaskGenAlgorithm().getParameters())
                .getAlgorithm());
  }

  private static void checkNameConstraints(List<X509Certificate> chain, Date moment)
      throws RefusedException, GeneralSecurityException {
    X509Certificate first = chain.get(0);
    if (first.getExtensionValue(Extension.subjectAlternativeName.getId()) == null
        && CertificateParts.commonNames(first).stream().anyMatch(HOST_NAME.asMatchPredicate())) {
      throw new RefusedException(
          "an authority constrains names, and the certificate has no alternative names");
    }
    X509Certificate root = chain.get(chain.size() - 1);
    if (constrainsNames(root)) {
      PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
      parameters.setRevocationEnabled(false);
      parameters.setDate(moment);
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(chain), parameters);
    }
  }

  private static boolean constrainsNames(X509Certificate authority) {
    return authority.getExtensionValue(Extension.nameConstraints.getId()) != null;
  }

  private static Certificate structure(X509Certificate certificate) {
    return Certificate.getInstance(CertificateParts.encoded(certificate));
  }

  private static byte[] bytes(X500Name name) throws IOException {
    return name.getEncoded(ASN1Encoding.DL);
  }
}
