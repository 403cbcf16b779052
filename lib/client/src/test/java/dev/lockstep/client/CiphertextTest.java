package dev.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.KeyRing;
import dev.lockstep.protocol.bytes.Bytes;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class CiphertextTest {
  private static final byte[] GROUP = new byte[32];
  private static final byte[] CONTEXT = Ciphertext.context(GROUP, "a", List.of("a", "b"));

  private final byte[] key = KeyRing.newKey();
  private final Ciphertext sealed =
      Ciphertext.of(key, Bytes.EMPTY, List.of(), CONTEXT, new byte[] {7});

  @Test
  void opensOnlyWithItsKeyGroupAuthorAndReaders() {
    assertThat(Ciphertext.decode(sealed.encode()).orElseThrow().open(key, CONTEXT))
        .contains(new byte[] {7});
    assertThat(sealed.open(KeyRing.newKey(), CONTEXT)).isEmpty();
    assertThat(sealed.open(key, Ciphertext.context(KeyRing.newKey(), "a", List.of("a", "b"))))
        .isEmpty();
    assertThat(sealed.open(key, Ciphertext.context(GROUP, "b", List.of("a", "b")))).isEmpty();
    assertThat(sealed.open(key, Ciphertext.context(GROUP, "a", List.of("a", "c")))).isEmpty();
  }

  @Test
  void damageNeverOpensAndNeverThrows() {
    byte[] bytes = Base64.getDecoder().decode(sealed.encode());
    for (int i = 0; i < bytes.length; i++) {
      byte[] flipped = bytes.clone();
      flipped[i] ^= (byte) 0x81;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(bytes, i))) {
        assertThat(
                Ciphertext.decode(Base64.getEncoder().encodeToString(damaged))
                    .flatMap(each -> each.open(key, CONTEXT)))
            .isEmpty();
      }
    }
  }
}
