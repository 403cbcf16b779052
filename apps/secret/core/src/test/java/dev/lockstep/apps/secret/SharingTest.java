package dev.lockstep.apps.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.crypto.Hpke;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the scheme needs of Bouncy Castle's secret splitting. */
class SharingTest {
  private static final byte[] VALUE = "value".getBytes(UTF_8);
  private static final Binding BINDING = new Binding(new byte[32], "name", 1, new UUID(1, 1));

  private final SecureRandom random = new SecureRandom();
  private final Map<Integer, Hpke> replicas = new HashMap<>();

  private Envelope seal(int threshold, List<Integer> ids) {
    SortedMap<Integer, byte[]> keys = new TreeMap<>();
    ids.forEach(
        id -> keys.put(id, replicas.computeIfAbsent(id, any -> Hpke.generate(random)).publicKey()));
    return Sharing.seal(VALUE, BINDING, threshold, keys, random);
  }

  private byte[] share(Envelope envelope, int id) {
    return replicas
        .get(id)
        .open(BINDING.stored(id), envelope.slotOf(id).orElseThrow().sealed())
        .orElseThrow();
  }

  @Test
  void everySubsetOpensExactlyIfItReachesTheThreshold() {
    List<Integer> ids = List.of(0, 2, 3, 7, 256, 300, 9000);
    Envelope envelope = seal(3, ids);
    Map<Integer, byte[]> all = new HashMap<>();
    ids.forEach(id -> all.put(id, share(envelope, id)));
    for (int subset = 1; subset < 1 << ids.size(); subset++) {
      Map<Integer, byte[]> shares = new HashMap<>(all);
      int chosen = subset;
      shares.keySet().removeIf(id -> (chosen >> ids.indexOf(id) & 1) == 0);
      assertThat(Sharing.open(envelope, BINDING, shares).orElse(null))
          .isEqualTo(shares.size() >= 3 ? VALUE : null);
    }
  }

  /** If zero were avoided as a coefficient, a share would rule out one value of each key byte. */
  @Test
  void aShareTakesEveryDistanceFromTheKey() {
    Set<Integer> distances = new HashSet<>();
    for (int i = 0; i < 3_000 && distances.size() < 256; i++) {
      Envelope envelope = seal(2, List.of(0, 1));
      byte[] first = share(envelope, 0);
      byte[] key = Sharing.combine(envelope, Map.of(0, first, 1, share(envelope, 1)));
      for (int at = 0; at < key.length; at++) {
        distances.add((key[at] ^ first[at]) & 0xff);
      }
    }
    assertThat(distances).hasSize(256);
  }

  @Test
  void aKeyOfSmallOrderIsNoKey() {
    assertThat(Hpke.seal(new byte[Hpke.KEY_BYTES], VALUE, VALUE)).isEmpty();
    assertThat(Hpke.generate(random).open(VALUE, new byte[Hpke.OVERHEAD_BYTES])).isEmpty();
  }
}
