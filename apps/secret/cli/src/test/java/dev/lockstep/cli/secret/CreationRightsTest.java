package dev.lockstep.cli.secret;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.view.AccessRule;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CreationRightsTest {
  private static final UUID ONE = new UUID(1, 1);
  private static final UUID TWO = new UUID(2, 2);

  @Test
  void withoutAReservedPrefixEverybodyKeepsTheRight() {
    assertThat(new CreationRights(Map.of()).rules())
        .map(AccessRule::toString)
        .containsExactly("everybody: create");
  }

  @Test
  void eachKeepsItsRightAndNoRuleOpensAReservedPrefix() {
    CreationRights rights =
        new CreationRights(Map.of("db/", List.of(ONE, TWO), "db/prod/", List.of(TWO)));
    assertThat(rights.rules())
        .map(AccessRule::toString)
        .containsExactly(
            "everybody: create except 'db/', 'db/prod/'",
            "client c1-1: create under 'db/' except 'db/prod/'",
            "client c2-2: create under 'db/'",
            "client c2-2: create under 'db/prod/'");
  }
}
