package dev.lockstep.fabric.msp;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1BMPString;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1NumericString;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1PrintableString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1T61String;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.ASN1UTF8String;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.AuthorityInformationAccess;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.CertificateList;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.asn1.x9.ECNamedCurveTable;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses certificates and revocation lists that the JDK reads and Go's {@code crypto/x509} does
 * not. The JDK tolerates damaged PEM, BER, and extensions that it cannot parse.
 */
@NullMarked
public final class CertificateRules {
  private static final int MAX_DEPTH = 32;
  private static final Set<ASN1ObjectIdentifier> CURVES =
      Set.of(
          SECObjectIdentifiers.secp256r1,
          SECObjectIdentifiers.secp384r1,
          SECObjectIdentifiers.secp521r1);
  private static final Set<ASN1ObjectIdentifier> NEVER_CRITICAL =
      Set.of(
          Extension.authorityKeyIdentifier,
          Extension.subjectKeyIdentifier,
          Extension.authorityInfoAccess);
  private static final Pattern PRINTABLE = Pattern.compile("[A-Za-z0-9 '()+,./:=?*&-]*");
  private static final Pattern ASCII = Pattern.compile("\\p{ASCII}*");
  private static final Pattern TIME = Pattern.compile("(?:[0-9]{2})?[0-9]{10}[0-5][0-9]Z");

  private CertificateRules() {}

  /** The certificate that an MSP finds in these bytes. The JDK alone may find another one. */
  public static X509Certificate parse(ByteString pem) throws RefusedException {
    return CertificateParts.certificate(pem, "the certificate");
  }

  /**
   * Checks a certificate in PEM.
   *
   * @throws RefusedException if peers may be unable to parse it
   */
  public static void requireReadable(ByteString pem) throws RefusedException {
    try {
      Certificate certificate = Certificate.getInstance(der(decode(pem)));
      require(certificate.getSerialNumber().getValue().signum() >= 0, "a negative serial number");
      require(certificate.getSignature().getPadBits() == 0, "a signature with unused bits");
      require(
          certificate
              .getSignatureAlgorithm()
              .equals(certificate.getTBSCertificate().getSignature()),
          "two signature algorithms");
      checkName(certificate.getSubject());
      checkName(certificate.getIssuer());
      checkKey(certificate.getSubjectPublicKeyInfo());
      Extensions extensions = certificate.getTBSCertificate().getExtensions();
      if (extensions != null) {
        require(certificate.getVersionNumber() == 3, "extensions before version 3");
        for (ASN1ObjectIdentifier id : extensions.getExtensionOIDs()) {
          checkExtension(extensions.getExtension(id));
        }
      }
    } catch (IOException | RuntimeException e) {
      throw new RefusedException("peers cannot read a certificate: " + e.getMessage(), e);
    }
  }

  /** Checks a revocation list in PEM. Peers take a text that starts differently for DER. */
  static void requireReadableList(ByteString pem) throws RefusedException {
    try {
      require(
          pem.startsWith(ByteString.copyFromUtf8("-----BEGIN X509 CRL-----")),
          "text before its BEGIN line");
      CertificateList list = CertificateList.getInstance(der(decode(pem)));
      if (list.getSignatureAlgorithm().getAlgorithm().on(X9ObjectIdentifiers.id_ecSigType)) {
        ASN1Sequence signature = ASN1Sequence.getInstance(der(list.getSignature().getOctets()));
        require(signature.size() == 2, "a malformed signature");
        for (int i = 0; i < 2; i++) {
          require(
              ASN1Integer.getInstance(signature.getObjectAt(i)).getValue().signum() > 0,
              "a malformed signature");
        }
      }
      checkExtension(
          list.getTBSCertList().getExtensions().getExtension(Extension.authorityKeyIdentifier));
      for (TBSCertList.CRLEntry entry : list.getRevokedCertificates()) {
        require(
            Extensions.getExtension(entry.getExtensions(), Extension.certificateIssuer) == null,
            "entries of another issuer");
      }
    } catch (IOException | RuntimeException e) {
      throw new RefusedException("peers cannot read a revocation list: " + e.getMessage(), e);
    }
  }

  private static byte[] decode(ByteString pem) throws IOException {
    byte[] der = StrictPem.decodeOrNull(pem);
    if (der == null) {
      throw new IOException("it has damaged PEM text");
    }
    return der;
  }

  /** Parses DER. The order in sets is free, as in Go, whose older versions did not sort them. */
  private static ASN1Primitive der(byte[] bytes) throws IOException {
    ASN1Primitive parsed = ASN1Primitive.fromByteArray(bytes);
    require(Arrays.equals(parsed.getEncoded(ASN1Encoding.DL), bytes), "an encoding other than DER");
    checkValues(parsed, MAX_DEPTH);
    return parsed;
  }

  private static void checkValues(ASN1Encodable value, int depth) throws IOException {
    require(depth > 0, "values that are nested too deeply");
    if (value instanceof ASN1Sequence sequence) {
      for (ASN1Encodable each : sequence) {
        checkValues(each, depth - 1);
      }
    } else if (value instanceof ASN1Set set) {
      for (ASN1Encodable each : set) {
        checkValues(each, depth - 1);
      }
    } else if (value instanceof ASN1TaggedObject tagged) {
      checkValues(tagged.getBaseObject(), depth - 1);
    } else if (value instanceof ASN1Boolean flag) {
      require(flag.equals(ASN1Boolean.FALSE) || flag.getEncoded()[2] == -1, "a malformed boolean");
    } else if (value instanceof ASN1BitString bits) {
      require(
          Arrays.equals(bits.getEncoded(ASN1Encoding.DER), bits.getEncoded(ASN1Encoding.DL)),
          "a malformed bit string");
    } else if (value instanceof ASN1ObjectIdentifier id) {
      for (String arc : id.getId().split("\\.", -1)) {
        require(
            new BigInteger(arc).bitLength() < Integer.SIZE,
            "an object identifier that is too large");
      }
    } else if (value instanceof ASN1UTCTime || value instanceof ASN1GeneralizedTime) {
      byte[] encoded = value.toASN1Primitive().getEncoded();
      String time = new String(encoded, 2, encoded.length - 2, StandardCharsets.US_ASCII);
      require(
          TIME.matcher(time).matches() && time.length() == (value instanceof ASN1UTCTime ? 13 : 15),
          "a malformed time");
    }
  }

  private static void checkName(X500Name name) throws IOException {
    for (RDN rdn : name.getRDNs()) {
      for (AttributeTypeAndValue attribute : rdn.getTypesAndValues()) {
        require(isReadable(attribute.getValue()), "a name with a malformed string");
      }
    }
  }

  private static boolean isReadable(ASN1Encodable value) {
    if (!(value instanceof ASN1String string)) {
      return false;
    }
    String text = string.getString(); // throws for malformed UTF-8
    return value instanceof ASN1UTF8String
        || value instanceof ASN1T61String
        || value instanceof ASN1PrintableString && PRINTABLE.matcher(text).matches()
        || value instanceof ASN1IA5String && ASCII.matcher(text).matches()
        || value instanceof ASN1NumericString && text.matches("[0-9 ]*")
        || value instanceof ASN1BMPString
            && text.chars().allMatch(c -> c < Character.MIN_SURROGATE);
  }

  private static void checkKey(SubjectPublicKeyInfo key) throws IOException {
    AlgorithmIdentifier algorithm = key.getAlgorithm();
    byte[] bytes = key.getPublicKeyData().getOctets();
    if (algorithm.getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)) {
      ASN1ObjectIdentifier curve = ASN1ObjectIdentifier.getInstance(algorithm.getParameters());
      require(CURVES.contains(curve) && bytes[0] == 4, "a key on an unsupported curve");
      ECNamedCurveTable.getByOID(curve).getCurve().decodePoint(bytes); // throws if not on the curve
    } else if (algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption)) {
      ASN1Sequence numbers = ASN1Sequence.getInstance(der(bytes));
      require(
          DERNull.INSTANCE.equals(algorithm.getParameters())
              && ASN1Integer.getInstance(numbers.getObjectAt(0)).getValue().signum() > 0
              && ASN1Integer.getInstance(numbers.getObjectAt(1)).intValueExact() > 0,
          "a malformed RSA key");
    } else {
      require(
          algorithm.getAlgorithm().equals(EdECObjectIdentifiers.id_Ed25519)
              && algorithm.getParameters() == null,
          "a key that is none of ECDSA, RSA and Ed25519");
    }
  }

  /** Bouncy Castle's {@code getInstance} methods throw for a value of another structure. */
  private static void checkExtension(Extension extension) throws IOException {
    ASN1ObjectIdentifier id = extension.getExtnId();
    require(
        !extension.isCritical() || !NEVER_CRITICAL.contains(id), "the critical extension " + id);
    byte[] bytes = extension.getExtnValue().getOctets();
    if (id.equals(Extension.keyUsage)) {
      ASN1BitString.getInstance(der(bytes));
    } else if (id.equals(Extension.subjectKeyIdentifier)) {
      ASN1OctetString.getInstance(der(bytes));
    } else if (id.equals(Extension.authorityKeyIdentifier)) {
      AuthorityKeyIdentifier.getInstance(der(bytes));
    } else if (id.equals(Extension.basicConstraints)) {
      for (ASN1Encodable part : ASN1Sequence.getInstance(der(bytes))) {
        require(
            part instanceof ASN1Boolean || ASN1Integer.getInstance(part).intValueExact() >= 0,
            "a negative path length");
      }
    } else if (id.equals(Extension.extendedKeyUsage)) {
      ASN1Sequence.getInstance(der(bytes)).forEach(ASN1ObjectIdentifier::getInstance);
    } else if (id.equals(Extension.subjectAlternativeName)) {
      checkAlternativeNames(GeneralNames.getInstance(der(bytes)), extension.isCritical());
    } else if (id.equals(Extension.nameConstraints)) {
      ConstraintRules.checkNames(NameConstraints.getInstance(der(bytes)), extension.isCritical());
    } else if (id.equals(Extension.cRLDistributionPoints)) {
      for (DistributionPoint point : CRLDistPoint.getInstance(der(bytes)).getDistributionPoints()) {
        DistributionPointName name = point.getDistributionPoint();
        require(
            name == null || name.getType() == DistributionPointName.FULL_NAME,
            "a relative distribution point");
      }
    } else if (id.equals(Extension.certificatePolicies)) {
      ConstraintRules.checkPolicies(CertificatePolicies.getInstance(der(bytes)));
    } else if (id.equals(Extension.authorityInfoAccess)) {
      AuthorityInformationAccess.getInstance(der(bytes));
    } else if (id.equals(Extension.policyConstraints)) {
      ConstraintRules.checkPolicyConstraints(ASN1Sequence.getInstance(der(bytes)));
    } else if (id.equals(Extension.policyMappings)) {
      ConstraintRules.checkPolicyMappings(ASN1Sequence.getInstance(der(bytes)));
    } else if (id.equals(Extension.inhibitAnyPolicy)) {
      ASN1Integer.getInstance(der(bytes)).intValueExact();
    }
  }

  private static void checkAlternativeNames(GeneralNames names, boolean critical)
      throws IOException {
    boolean understood = false;
    for (GeneralName name : names.getNames()) {
      if (name.getName() instanceof ASN1IA5String text) {
        require(ASCII.matcher(text.getString()).matches(), "an alternative name that is not ASCII");
        if (name.getTagNo() == GeneralName.uniformResourceIdentifier) {
          URI uri = URI.create(text.getString());
          require(
              uri.getRawAuthority() == null
                  || uri.getHost() != null && !uri.getHost().endsWith("."),
              "a URI with a malformed host");
        }
        understood = true;
      } else if (name.getTagNo() == GeneralName.iPAddress) {
        int length = ASN1OctetString.getInstance(name.getName()).getOctets().length;
        require(length == 4 || length == 16, "a malformed IP address");
        understood = true;
      }
    }
    require(understood || !critical, "critical alternative names of unknown kinds");
  }

  static void require(boolean condition, String otherwise) throws IOException {
    if (!condition) {
      throw new IOException("it has " + otherwise);
    }
  }
}
