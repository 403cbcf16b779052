package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class KeyedSecretTest extends GroupTest {
  private static final String PIN = "/v1/secrets/pin";
  private static final String KEY = "Idempotency-Key";

  @Test
  void anotherGatewayCanRepeatAPut() throws Exception {
    group.ok("secret init @g --base-port " + group.basePort());
    group.ok("up @g");
    String first;
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      first = gateway.ask("PUT", PIN, "1234", KEY, "one");
      assertThat(first).startsWith("200");
      assertThat(gateway.ask("PUT", PIN, "1234", KEY, "two")).startsWith("200");
    }
    try (RunningGateway other = RunningGateway.of(group, "@g")) {
      assertThat(other.ask("PUT", PIN, "1234", KEY, "\"one\"")).isEqualTo(first);
      assertThat(other.ask("PUT", PIN, "4321", KEY, "two")).startsWith("422");
    }
  }
}
