package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.Invoker;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadStepTest {
  private final TestContexts contexts = new TestContexts();
  private final RolesTest.BooksService service = new RolesTest.BooksService(new TestHost(Map.of()));
  private final Invoker alice = contexts.invoker(service, Enrolment.of("acme", "alice", "writer"));

  private static String step(Invoker client, String from, String to, String call) {
    byte[] command = new LoadStep("day-1", from, to).command(call.getBytes(UTF_8));
    return new String(client.invokeOrdered(command), UTF_8);
  }

  @Test
  void onlyAStepThatSucceedsMovesItsClientsLoad() {
    Invoker bob = contexts.invoker(service, Enrolment.of("acme", "bob", "writer"));

    assertThat(step(alice, "0", "1", "post 5")).startsWith("refused invalid-argument");
    assertThat(step(alice, "0", "1", "post ")).startsWith("ok");
    assertThat(step(alice, "0", "1", "post ")).isEqualTo("refused out-of-turn 1");
    assertThat(step(bob, "1", "2", "post ")).isEqualTo("refused out-of-turn 0");
    assertThat(service.count()).isOne();
  }

  @Test
  void aStepNeedsTheRightsOfItsCall() {
    assertThatThrownBy(() -> step(alice, "0", "1", "close "))
        .isInstanceOf(ForbiddenException.class);
  }
}
