package dev.lockstep.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.Need;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.AccessRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrantsTest {
  private final Random random = new Random(1);

  /** The last letter has no successor. */
  private String word(int least, int most) {
    StringBuilder word = new StringBuilder();
    for (int left = least + random.nextInt(most - least + 1); left > 0; left--) {
      word.append("ab\377".charAt(random.nextInt(3)));
    }
    return word.toString();
  }

  private static Bytes bytes(String text) {
    return new Bytes(text.getBytes(ISO_8859_1));
  }

  private record Drawn(String prefix, List<String> except) {
    boolean has(String key) {
      return key.startsWith(prefix) && except.stream().noneMatch(key::startsWith);
    }

    AccessRule rule() {
      return new AccessRule(
          "everybody",
          List.of("read"),
          bytes(prefix),
          except.stream().map(GrantsTest::bytes).toList());
    }
  }

  @Test
  void aKeyIsGrantedIfARuleHasItOutsideItsExceptions() {
    for (int round = 0; round < 500; round++) {
      List<Drawn> drawn = new ArrayList<>();
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        String prefix = word(0, 2);
        drawn.add(
            new Drawn(
                prefix,
                Stream.generate(() -> prefix + word(1, 2)).limit(random.nextInt(4)).toList()));
      }
      Grants grants =
          Grants.of(Enrolment.NONE, drawn.stream().map(Drawn::rule).toList(), Long.MAX_VALUE);
      for (int tried = 0; tried < 30; tried++) {
        String key = word(0, 5);
        assertThat(grants.allows(Need.key("read", bytes(key).array())))
            .as("'%s' under %s", key, drawn)
            .isEqualTo(drawn.stream().anyMatch(each -> each.has(key)));
      }
    }
  }
}
