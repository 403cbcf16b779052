package dev.lockstep.fabric.msp;

import static dev.lockstep.fabric.msp.CertificateRules.require;

import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses name constraints and policy extensions that Go's {@code crypto/x509} does not read.
 * Bouncy Castle's {@code getInstance} methods throw for a value of another structure.
 */
@NullMarked
final class ConstraintRules {

  private static final String LABELS = "[\\w*-]++(?:\\.[\\w*-]++)*+";
  private static final Pattern DOMAIN = Pattern.compile("(?:\\.?" + LABELS + ")?");
  private static final Pattern MAILBOX = Pattern.compile(LABELS + "@" + LABELS);

  private ConstraintRules() {}

  static void checkNames(NameConstraints constraints, boolean critical) throws IOException {
    List<GeneralName> names =
        Stream.of(constraints.getPermittedSubtrees(), constraints.getExcludedSubtrees())
            .filter(Objects::nonNull)
            .flatMap(Arrays::stream)
            .map(GeneralSubtree::getBase)
            .toList();
    require(!names.isEmpty(), "empty name constraints");
    for (GeneralName name : names) {
      String text = name.getName() instanceof ASN1String string ? string.getString() : "";
      boolean isDomain = DOMAIN.matcher(text).matches();
      boolean wellFormed =
          switch (name.getTagNo()) {
            case GeneralName.dNSName -> isDomain;
            case GeneralName.rfc822Name -> isDomain || MAILBOX.matcher(text).matches();
            case GeneralName.uniformResourceIdentifier -> isDomain && !IPAddress.isValid(text);
            case GeneralName.iPAddress ->
                isSubnet(ASN1OctetString.getInstance(name.getName()).getOctets());
            default -> {
              require(!critical, "critical constraints on names of an unknown kind");
              yield true;
            }
          };
      require(wellFormed, "a malformed name constraint");
    }
  }

  /** An address, and then a mask in which no one follows a zero. */
  private static boolean isSubnet(byte[] bytes) {
    int half = bytes.length / 2;
    BigInteger mask = new BigInteger(1, bytes, half, half);
    return (bytes.length == 8 || bytes.length == 32)
        && (mask.signum() == 0 || mask.bitCount() + mask.getLowestSetBit() == half * Byte.SIZE);
  }

  static void checkPolicies(CertificatePolicies extension) throws IOException {
    PolicyInformation[] policies = extension.getPolicyInformation();
    require(
        Stream.of(policies).map(PolicyInformation::getPolicyIdentifier).distinct().count()
            == policies.length,
        "a policy twice");
  }

  static void checkPolicyConstraints(ASN1Sequence extension) throws IOException {
    for (ASN1Encodable each : extension) {
      ASN1Integer skipped = ASN1Integer.getInstance(ASN1TaggedObject.getInstance(each), false);
      require(skipped.intValueExact() >= 0, "a negative policy constraint");
    }
  }

  static void checkPolicyMappings(ASN1Sequence extension) throws IOException {
    for (ASN1Encodable each : extension) {
      ASN1Sequence pair = ASN1Sequence.getInstance(each);
      pair.forEach(ASN1ObjectIdentifier::getInstance);
      require(pair.size() == 2, "a malformed policy mapping");
    }
  }
}
