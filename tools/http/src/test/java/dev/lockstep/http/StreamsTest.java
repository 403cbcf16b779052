package dev.lockstep.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.capacity.Capacity;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StreamsTest {
  @Test
  void allCallersTogetherGetHalfOfTheConnectionsAndShareTheMemory() {
    Streams streams = new Streams(new Bounds(1, 1, 4, 1, 1));
    Capacity.Claim first = streams.open("ann");
    assertThat(streams.open("ann")).isNull();
    assertThat(streams.open("bob")).isNotNull();
    assertThat(streams.open("eve")).isNull();
    assertThat(streams.unreadBytes()).isEqualTo(1 << 19);
    first.close();
    assertThat(streams.unreadBytes()).isEqualTo(1 << 20);
    assertThat(streams.open("ann")).isNotNull();
  }
}
