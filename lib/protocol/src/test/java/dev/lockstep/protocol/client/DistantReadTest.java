package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 41: the read timeout of these clients is 50 ms, and their replies take longer. */
class DistantReadTest {
  private final ClientHarness harness = ClientHarness.open(ClientHarness.byzantine(4));

  /** A read is ordered after 50 µs, and answered after 80. The ordered call takes so long. */
  private void abandonRead(long orderedMicros) {
    harness.read(1);
    Request first = harness.request();
    harness.at(50);
    Request ordered = harness.request();
    assertThat(ordered.kind()).isEqualTo(Request.Kind.ORDERED);
    harness.at(80);
    harness.executedFrom(List.of(0, 1, 2), first, "late");
    harness.at(50 + orderedMicros);
    harness.executedFrom(List.of(0, 1, 2), ordered, "ordered");
  }

  @Test
  void learnsFromRepliesToAReadThatItHasOrdered() {
    abandonRead(80);

    harness.read(2);
    Request second = harness.request();
    harness.at(130 + 80);
    harness.executedFrom(List.of(0, 1, 2), second, "unordered");

    assertThat(harness.requests()).isEmpty();
    assertThat(harness.value(2)).isEqualTo("unordered");
  }

  @Test
  void learnsNoMoreThanTwiceTheTimeOfTheOrderedRead() {
    abandonRead(30);

    harness.read(2);
    harness.request();
    harness.at(80 + 50);
    assertThat(harness.requests()).isEmpty();
    harness.at(80 + 60);

    assertThat(harness.request().kind()).isEqualTo(Request.Kind.ORDERED);
  }
}
