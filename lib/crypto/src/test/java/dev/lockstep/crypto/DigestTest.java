package dev.lockstep.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** This is the first module with native code on its class path, which digests are then made by. */
class DigestTest {
  @Test
  void isWhatTheJdkMakesOfTheSameBytes() throws Exception {
    MessageDigest jdk = MessageDigest.getInstance("SHA-256", "SUN");
    byte[] bytes = new byte[5000];
    new Random(1).nextBytes(bytes);
    for (int length = 0; length <= bytes.length; length = length * 3 / 2 + 1) {
      ByteBuffer expected = ByteBuffer.wrap(jdk.digest(Arrays.copyOf(bytes, length)));
      assertThat(Digest.hash(bytes, length))
          .as("%s bytes", length)
          .isEqualTo(
              new Digest(
                  expected.getLong(), expected.getLong(), expected.getLong(), expected.getLong()));
    }
  }
}
