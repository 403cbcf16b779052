package dev.lockstep.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StreamsTest {
  @Test
  void allCallersTogetherGetHalfOfTheConnectionsAndShareTheMemory() {
    Streams streams = new Streams(new Bounds(1, 1, 4, 1, 1));
    Runnable end = streams.add("ann");
    assertThat(streams.refusal("ann")).isPresent();
    assertThat(streams.refusal("bob")).isEmpty();
    streams.add("bob");
    assertThat(streams.refusal("eve")).isPresent();
    assertThat(streams.unreadBytes()).isEqualTo(1 << 19);
    end.run();
    assertThat(streams.refusal("ann")).isEmpty();
    assertThat(streams.unreadBytes()).isEqualTo(1 << 20);
  }
}
