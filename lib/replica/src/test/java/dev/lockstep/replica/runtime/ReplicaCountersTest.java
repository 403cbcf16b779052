package dev.lockstep.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.port.Event;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaCountersTest {
  /** Ids may be any numbers; what is counted of few replicas takes the room of few. */
  @Test
  void replicasMayHaveAnyIds() {
    ReplicaCounters counters = new ReplicaCounters(Integer.MAX_VALUE, 7);
    Event event = Event.values()[0];
    counters.count(event, Integer.MAX_VALUE);
    counters.count(event, 7);
    counters.count(event, 7);
    counters.count(event, -1);
    counters.count(event, 8);
    counters.badPeerMessage(7);
    SimpleMeterRegistry metrics = new SimpleMeterRegistry();
    counters.bindTo(metrics);
    assertThat(count(metrics, event, "2147483647")).isEqualTo(1);
    assertThat(count(metrics, event, "7")).isEqualTo(2);
    assertThat(count(metrics, event, "none")).as("of nobody, or of no member").isEqualTo(2);
    assertThat(counters.total(event)).isEqualTo(5);
    assertThat(metrics.get("lockstep.peer.bad.messages").tag("peer", "7").functionCounter().count())
        .isEqualTo(1);
  }

  @Test
  void replacementsDoNotPileUpSeries() {
    ReplicaCounters counters = new ReplicaCounters(0, 1);
    SimpleMeterRegistry metrics = new SimpleMeterRegistry();
    counters.bindTo(metrics);
    for (int joiner = 2; joiner <= 100; joiner++) {
      counters.onView(Set.of(0, joiner));
    }
    assertThat(metrics.get("lockstep.protocol.events").meters())
        .extracting(each -> each.getId().getTag("peer"))
        .containsOnly("none", "0", "1", "99", "100");
    assertThat(metrics.get("lockstep.peer.bad.messages").meters()).hasSize(4);
  }

  @Test
  void droppedReadsHaveTheirOwnMetric() {
    ReplicaCounters counters = new ReplicaCounters(0);
    counters.count(Event.READ_DROPPED, -1);
    SimpleMeterRegistry metrics = new SimpleMeterRegistry();
    counters.bindTo(metrics);
    assertThat(metrics.get("lockstep.client.reads.dropped").functionCounter().count()).isEqualTo(1);
  }

  private static double count(SimpleMeterRegistry metrics, Event event, String peer) {
    return metrics
        .get("lockstep.protocol.events")
        .tag("event", event.name().toLowerCase(Locale.ROOT))
        .tag("peer", peer)
        .functionCounter()
        .count();
  }
}
