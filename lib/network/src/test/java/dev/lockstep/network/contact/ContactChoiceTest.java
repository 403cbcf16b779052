package dev.lockstep.network.contact;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ContactChoiceTest {
  private static final long RETRANSMIT = 500_000;
  private static final List<Integer> MEMBERS = List.of(4, 7);

  private final ContactChoice choice = new ContactChoice(ContactRule.STANDARD, RETRANSMIT, -2);

  @Test
  void aSlowContactIsAvoidedForTwentyTimesItsDelay() {
    assertThat(choice.among(MEMBERS, 0)).as("before a direct call").isNegative();
    choice.onDirect(1_000);
    choice.onCarried(4, 2_000, 0);
    assertThat(choice.among(MEMBERS, 0)).isEqualTo(4);
    choice.onCarried(4, 3_000, 0);
    assertThat(choice.among(MEMBERS, 0)).isEqualTo(7);
    choice.onCarried(7, RETRANSMIT, 0);
    assertThat(choice.among(MEMBERS, 19_999)).isNegative();
    assertThat(choice.among(MEMBERS, 20_000)).isEqualTo(4);
  }

  @Test
  void someCallsGoDirectlyAfterARecall() {
    choice.onRecalled(4, 0);
    for (int call = 0; call < ContactChoice.REST; call++) {
      assertThat(choice.among(MEMBERS, 0)).isNegative();
      choice.onDirect(1_000);
    }
    assertThat(choice.among(MEMBERS, 0)).isEqualTo(7);
  }

  @Test
  void noDirectCallIsSoSlowThatAContactGetsMoreThanHalfARetransmission() {
    choice.onDirect(100 * RETRANSMIT);
    assertThat(choice.patience()).isEqualTo(RETRANSMIT / 2);
  }
}
