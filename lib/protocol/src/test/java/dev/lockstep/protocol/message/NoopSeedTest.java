package dev.lockstep.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

/** F122. */
class NoopSeedTest {
  private static Digest seed(int rules, Digest ancestor) {
    Limits limits = Limits.defaults(View.RequestAuthentication.VOUCHED);
    View view = View.genesis(View.Mode.BYZANTINE, 1, List.of(1, 1, 1, 1), 1, limits);
    return Batch.noop(0, 9, ancestor).header().seedIn(view.withRulesVersion(rules));
  }

  @Test
  void itFollowsFromTheAncestorExceptUnderEarlierRules() {
    Digest ancestor = new Digest(1, 2, 3, 4);

    assertThat(seed(4, ancestor)).isEqualTo(Digest.ZERO);
    assertThat(seed(5, ancestor)).isNotIn(Digest.ZERO, ancestor, seed(5, new Digest(1, 2, 3, 5)));
  }
}
