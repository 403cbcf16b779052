package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.List;
import org.junit.jupiter.api.Test;

class ViewRulesTest {
  private static void changeClockBound(long fromMillis, long toMillis) {
    Limits limits = Limits.defaults(View.RequestAuthentication.VOUCHED);
    View base =
        View.genesis(
            View.Mode.BYZANTINE,
            4,
            List.of(1, 1, 1, 1),
            1,
            limits.with(1000, fromMillis * 1000, 0));
    ViewRules.check(base, ViewChange.of(base).withLimits(limits.with(2000, toMillis * 1000, 0)));
  }

  @Test
  void theClockBoundCannotBeLoweredToWhatOrdinaryClocksExceed() {
    assertThatThrownBy(() -> changeClockBound(500, 99)).hasMessageContaining("at least 100 ms");
    assertThatCode(() -> changeClockBound(500, 100)).doesNotThrowAnyException();
  }

  @Test
  void aSmallClockBoundFromThePastMayStayOrGrow() {
    assertThatCode(() -> changeClockBound(5, 5)).doesNotThrowAnyException();
    assertThatCode(() -> changeClockBound(5, 50)).doesNotThrowAnyException();
  }
}
