package dev.lockstep.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One signature for many statements, as signer and verifier use it. */
class StatementTreeTest {
  private static final int SIGNATURE = ClientSignature.length(true);
  private final ClientAuthority authority = ClientAuthority.generate("authority");
  private final ClientCredentials alice = authority.issue(Digest.ZERO, "alice");
  private final ClusterVerifier verifier =
      new ClusterVerifier(Digest.ZERO, Map.of(), List.of(authority.certificate()));

  private static byte[] statement(int number) {
    return new byte[] {(byte) number};
  }

  private List<Bytes> signed(int count) {
    return new ClientSigner(alice)
        .signAll(IntStream.range(0, count).mapToObj(StatementTreeTest::statement).toList());
  }

  private boolean isValid(int number, byte[] signature) {
    return verifier.client(alice.id(), statement(number), new Bytes(signature));
  }

  @Test
  void eachSignatureIsValidForItsStatementAndNoOther() {
    for (int count : new int[] {1, 2, 3, 33, 64, 65, 130}) {
      List<Bytes> signatures = signed(count);
      assertThat(signatures).hasSize(count);
      for (int i = 0; i < count; i++) {
        byte[] signature = signatures.get(i).array();
        assertThat(isValid(i, signature)).as("%d of %d", i, count).isTrue();
        assertThat(isValid(i ^ 1, signature)).isFalse();
        assertThat(signature.length).isLessThanOrEqualTo(CodecLimits.DEFAULTS.signatureBytes());
      }
    }
  }

  @Test
  void theKeyIsUsedOnceForEachTree() {
    assertThat(
            signed(130).stream()
                .map(each -> new Bytes(Arrays.copyOf(each.array(), SIGNATURE)))
                .distinct())
        .hasSize(3);
  }

  @Test
  void aKnownRootLetsNoChangedByteAndNoOtherLengthPass() {
    byte[] right = signed(7).get(5).array();
    assertThat(isValid(5, right)).isTrue();
    for (int at = 0; at < right.length; at++) {
      for (int bit : new int[] {1, 0x80}) {
        byte[] changed = right.clone();
        changed[at] ^= (byte) bit;
        assertThat(isValid(5, changed)).as("byte %d", at).isFalse();
      }
    }
    for (int length = 0; length < 2 * right.length; length++) {
      assertThat(isValid(5, Arrays.copyOf(right, length))).isEqualTo(length == right.length);
    }
    assertThat(
            verifier.client(
                authority.issue(Digest.ZERO, "bob").id(), statement(5), new Bytes(right)))
        .isFalse();
  }
}
