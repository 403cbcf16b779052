package dev.lockstep.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Sessions are found by their ids, and do not crowd where they were opened together. */
class SessionMapTest {
  private final SessionMap<String> map = new SessionMap<>();

  @Test
  void isMap() {
    map.put(SessionId.of(5, 1), "one");
    map.put(SessionId.of(5, 2), "two");
    map.put(SessionId.of(5, 1), "other");
    assertThat(map.get(SessionId.of(5, 1))).isEqualTo("other");
    assertThat(map.size()).isEqualTo(2);
    assertThat(map.remove(SessionId.of(5, 1))).isEqualTo("other");
    assertThat(map.remove(SessionId.of(5, 1))).isNull();
    assertThat(map.get(SessionId.of(5, 1))).isNull();
    assertThat(map.values()).containsExactly("two");
    map.clear();
    assertThat(map.values()).isEmpty();
  }

  /** As they were, these had an eighth of the places of a hash map between them. */
  @Test
  void neighboursAreSpread() {
    Set<Integer> places = new HashSet<>();
    int sessions = 0;
    for (int instance = 1; instance <= 128; instance++) {
      for (int index = 0; index < 32; index++, sessions++) {
        int hash = Long.hashCode(SessionMap.key(SessionId.of(instance, index)));
        places.add((hash ^ hash >>> 16) & 8191); // as HashMap does, with room for 4096
      }
    }
    assertThat(places.size()).isGreaterThan(sessions / 2);
  }

  @Test
  void staysAMapWhereManyWantTheSamePlace() {
    Map<Long, String> oracle = new HashMap<>();
    Random random = new Random(1);
    for (int i = 0; i < 50_000; i++) {
      long session = random.nextInt(4000);
      assertThat(map.get(session)).isEqualTo(oracle.get(session));
      if (random.nextBoolean()) {
        map.put(session, "v" + i);
        oracle.put(session, "v" + i);
      } else {
        assertThat(map.remove(session)).isEqualTo(oracle.remove(session));
      }
    }
    assertThat(map.size()).isEqualTo(oracle.size());
    assertThat(Set.copyOf(map.values())).isEqualTo(Set.copyOf(oracle.values()));
  }
}
