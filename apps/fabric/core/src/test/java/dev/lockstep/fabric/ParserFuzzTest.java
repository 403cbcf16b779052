package dev.lockstep.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.lockstep.fabric.block.EnvelopeForm;
import dev.lockstep.fabric.crypto.Der;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERSequence;
import org.hyperledger.fabric.protos.common.Envelope;

/** The hand-written parsers against protobuf-java and Bouncy Castle. */
class ParserFuzzTest {
  private static final int MAX_INTEGER_BYTES = 67;

  /** A varint, sometimes longer than needed, sometimes with bits beyond the 32nd or 64th. */
  private static void varint(ByteArrayOutputStream out, long value, Random random) {
    int padding = random.nextInt(5) == 0 ? random.nextInt(10) : 0;
    long rest = value;
    while (rest >>> 7 != 0 || padding-- > 0) {
      out.write((int) rest & 0x7f | 0x80);
      rest >>>= 7;
    }
    out.write((int) rest | (random.nextInt(20) == 0 ? random.nextInt(0x80) : 0));
  }

  /** Fields of all wire types. The first two are usually bytes with the numbers 1 and 2. */
  static ByteString fields(Random random) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int count = random.nextInt(6);
    for (int i = 0; i < count; i++) {
      boolean known = i < 2 && random.nextInt(8) > 0;
      int type = known ? 2 : random.nextInt(6);
      long number = known ? i + 1 : random.nextInt(1 << 1 + random.nextInt(30));
      varint(out, number << 3 | type, random);
      byte[] content = new byte[type == 1 ? 8 : type == 5 ? 4 : type == 2 ? random.nextInt(5) : 0];
      random.nextBytes(content);
      if (type == 0 || type == 2) {
        varint(out, type == 2 ? content.length : random.nextLong() >> random.nextInt(64), random);
      }
      out.writeBytes(content);
    }
    return ByteString.copyFrom(out.toByteArray());
  }

  @Property(tries = 20_000)
  void envelopesMeanWhatProtobufJavaReads(@ForAll long seed) throws IOException {
    ByteString bytes = fields(new Random(seed));
    ByteString canonical = EnvelopeForm.canonicalOrNull(bytes);
    if (canonical == null) {
      return;
    }
    Envelope envelope = Envelope.parseFrom(bytes);
    assertThat(Envelope.parseFrom(canonical)).isEqualTo(envelope);
    assertThat(EnvelopeForm.canonicalOrNull(canonical)).isEqualTo(canonical);
    ByteString known =
        Envelope.newBuilder()
            .setPayload(envelope.getPayload())
            .setSignature(envelope.getSignature())
            .build()
            .toByteString();
    assertThat(canonical.startsWith(known)).isTrue();
    CodedInputStream in = canonical.newCodedInput();
    while (!in.isAtEnd()) {
      int start = in.getTotalBytesRead();
      int tag = in.readTag();
      assertThat(in.getTotalBytesRead() - start)
          .isEqualTo(CodedOutputStream.computeUInt32SizeNoTag(tag));
      in.skipField(tag);
    }
  }

  @Property(tries = 20_000)
  void signaturesMeanWhatBouncyCastleReads(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    BigInteger r = new BigInteger(random.nextInt(530), random);
    BigInteger s = new BigInteger(random.nextInt(530), random);
    byte[] der = encode(r, s);
    assertThat(Der.sequence(Der.integer(r), Der.integer(s))).isEqualTo(der);
    assertThat(Der.twoIntegersOrNull(der, MAX_INTEGER_BYTES)).containsExactly(r, s);
    byte[] changed = Arrays.copyOf(der, der.length + random.nextInt(3) - 1);
    changed[random.nextInt(random.nextBoolean() ? 7 : changed.length)] =
        (byte)
            (random.nextBoolean()
                ? random.nextInt(256)
                : 0x80 * random.nextInt(2) + random.nextInt(3));
    BigInteger[] ours = Der.twoIntegersOrNull(changed, MAX_INTEGER_BYTES);
    BigInteger[] theirs = strictPairOrNull(changed);
    if (theirs != null) {
      assertThat(ours).containsExactly(theirs);
    } else if (ours != null) {
      // Like Go, the parser ignores what follows the second integer inside the sequence.
      ByteString pair =
          ByteString.copyFrom(new ASN1Integer(ours[0]).getEncoded())
              .concat(ByteString.copyFrom(new ASN1Integer(ours[1]).getEncoded()));
      int header = changed[1] < 0 ? 2 + (changed[1] & 0x7f) : 2;
      assertThat(ByteString.copyFrom(changed).substring(header).startsWith(pair)).isTrue();
      assertThat(changed[header - 1] & 0xff).isGreaterThan(pair.size());
    }
  }

  private static byte[] encode(BigInteger r, BigInteger s) throws IOException {
    return new DERSequence(new ASN1Encodable[] {new ASN1Integer(r), new ASN1Integer(s)})
        .getEncoded(ASN1Encoding.DER);
  }

  /** The two integers, if the bytes start with exactly their DER. */
  private static BigInteger[] strictPairOrNull(byte[] bytes) {
    try (ASN1InputStream in = new ASN1InputStream(bytes)) {
      ASN1Sequence sequence = (ASN1Sequence) in.readObject();
      BigInteger r = ((ASN1Integer) sequence.getObjectAt(0)).getValue();
      BigInteger s = ((ASN1Integer) sequence.getObjectAt(1)).getValue();
      boolean fits =
          r.toByteArray().length <= MAX_INTEGER_BYTES
              && s.toByteArray().length <= MAX_INTEGER_BYTES;
      return fits && ByteString.copyFrom(bytes).startsWith(ByteString.copyFrom(encode(r, s)))
          ? new BigInteger[] {r, s}
          : null;
    } catch (IOException | RuntimeException e) {
      return null;
    }
  }
}
