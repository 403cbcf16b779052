package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 41: the read timeout of these clients is 50 ms, and their replies take longer. */
class DistantReadTest {
  @Test
  void learnsFromRepliesToAReadThatItHasOrdered() {
    ClientHarness harness = ClientHarness.open(ClientHarness.byzantine(4));
    harness.read(1);
    Request first = harness.request();
    harness.at(50);
    Request ordered = harness.request();
    assertThat(ordered.kind()).isEqualTo(Request.Kind.ORDERED);
    harness.at(80);
    harness.executedFrom(List.of(0, 1, 2), first, "late");
    harness.executedFrom(List.of(0, 1, 2), ordered, "ordered");

    harness.read(2);
    Request second = harness.request();
    harness.at(160);
    harness.executedFrom(List.of(0, 1, 2), second, "unordered");

    assertThat(harness.requests()).isEmpty();
    assertThat(harness.value(2)).isEqualTo("unordered");
  }
}
