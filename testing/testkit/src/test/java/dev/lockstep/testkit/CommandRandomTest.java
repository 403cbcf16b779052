package dev.lockstep.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.MessageContext.BatchContext;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CommandRandomTest {
  private static Random random(long instance, long seed, int rules) {
    BatchContext batch = new BatchContext(instance, 0, 0, instance, seed).withRulesVersion(rules);
    return new MessageContext(batch, TestContexts.CLIENT, 1, 1, 0).random();
  }

  @Test
  void everyBitOfTheSeedCounts() {
    assertThat(random(1, 1L << 60, 5).nextLong()).isNotEqualTo(random(1, 0, 5).nextLong());
    BatchContext extended = new BatchContext(1, 0, 0, 1, 0).withRulesVersion(5).withSeed(0, 1);
    assertThat(new MessageContext(extended, TestContexts.CLIENT, 1, 1, 0).random().nextLong())
        .isNotEqualTo(random(1, 0, 5).nextLong());
  }

  @Test
  void aLeaderThatRepeatsItsSeedGetsOtherNumbers() {
    assertThat(random(1, 7, 5).nextLong()).isNotEqualTo(random(2, 7, 5).nextLong());
  }

  /** Logs depend on these numbers. They are SHA-256 of the label, the place and a counter. */
  @Test
  void loggedCommandsKeepTheirNumbers() {
    assertThat(random(1, 7, 4).nextLong())
        .isEqualTo(new Random(7 ^ 0x9E3779B97F4A7C15L).nextLong());
    assertThat(random(1, 7, 5).ints(9).toArray()).startsWith(0x558a11f3).endsWith(0x8c4ec35b);
  }

  @Test
  void aSeedOfTheProgramGivesTheNumbersThatJavaSpecifies() {
    Random random = random(1, 7, 5);
    random.setSeed(3);
    assertThat(random.nextLong()).isEqualTo(new Random(3).nextLong());
  }
}
