package dev.lockstep.protocol.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 34: replica 4 of five is removed from instance 13 on, and goes when nobody needs it. */
class RetirementTest {
  private final PartFixture facts = new PartFixture(4, Views.byzantine(5, 1, PartFixture.W));
  private final View next = Views.after(facts.view, 9, change -> change.without(4));
  private final Retirement retirement = new Retirement(4, facts.views, facts.peers, facts);

  private void hear(int from, int view, long lastDelivered) {
    facts.peers.onStatus(from, new Message.Status(view, 0, 0, true, lastDelivered, 0));
    retirement.onTime();
  }

  @Test
  void itStaysUntilAQuorumOfTheNewViewHasAllOfTheOldOne() {
    facts.views.decide(next);
    long last = next.firstInstance() - 1;
    for (int peer = 0; peer < 4; peer++) {
      hear(peer, 1, last);
    }
    assertThat(facts.retired).as("nobody can show yet that the view is in force").isFalse();
    hear(0, 0, last);
    hear(1, 1, last - 1);
    facts.views.certify(new CertifiedView(next, List.of()));
    retirement.onTime();
    assertThat(facts.retired).as("two of four lack something").isFalse();
    hear(0, 1, last);
    assertThat(retirement.isRetired()).isTrue();
    assertThat(facts.retired).isTrue();
  }

  @Test
  void aMemberNeverRetires() {
    View without3 = Views.after(facts.view, 9, change -> change.without(3));
    facts.views.decide(without3);
    facts.views.certify(new CertifiedView(without3, List.of()));
    for (int peer = 0; peer < 4; peer++) {
      hear(peer, 1, 100);
    }
    assertThat(facts.retired).isFalse();
  }
}
