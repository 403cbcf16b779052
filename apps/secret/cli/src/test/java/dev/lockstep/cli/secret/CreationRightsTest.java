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
    assertThat(new CreationRights(Map.of()).kept())
        .map(AccessRule::toString)
        .containsExactly("everybody: create");
  }

  @Test
  void noRuleOpensAReservedPrefix() {
    CreationRights rights =
        new CreationRights(Map.of("db/", List.of(ONE, TWO), "db/prod/", List.of(TWO)));
    assertThat(rights.kept())
        .map(AccessRule::toString)
        .containsExactly("client c2-2: create under 'db/'", "client c2-2: create under 'db/prod/'");
    assertThat(rights.dropped())
        .map(AccessRule::toString)
        .containsExactly("everybody: create", "client c1-1: create under 'db/'");
  }
}
