package dev.lockstep.sql.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LatestRulesTest {
  @Test
  void theQuestionIsThatOfTheLastSwitch() {
    assertThat(
            Stream.of(SqlCommand.class.getDeclaredClasses())
                .map(Class::getSimpleName)
                .filter(name -> name.startsWith("UpgradeTo"))
                .max(Comparator.naturalOrder()))
        .contains(LatestRules.question().getClass().getSimpleName());
  }
}
