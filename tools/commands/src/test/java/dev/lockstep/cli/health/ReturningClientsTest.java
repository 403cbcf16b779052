package dev.lockstep.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.ProgressWatch;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A roll waits for the clients of the replica that it has restarted. */
@NullMarked
class ReturningClientsTest {
  private final StringWriter said = new StringWriter();
  private int looks;

  /** Replica 0 had 1,000 clients, and gains 100 with each look. */
  private void await(int atMost, int ofTheOther, Duration patience) throws Exception {
    ReplicaSource source =
        new ReplicaSource() {
          @Override
          public Sighting look() {
            return new Counts(List.of(Math.min(atMost, 100 * ++looks), ofTheOther));
          }

          @Override
          public Duration pause() {
            return Duration.ZERO;
          }
        };
    new RestartWaits(source, new PrintWriter(said)).awaitClients(0, 1000, patience);
  }

  private record Counts(List<Integer> clients) implements ReplicaSource.Sighting {
    @Override
    public Set<Integer> replicas() {
      return Set.of(0, 1);
    }

    @Override
    public AdminClient.Answer answer(int replica) {
      return new AdminClient.Answer(
          JsonNodeFactory.instance.objectNode().put("clients", clients.get(replica)), null);
    }

    @Override
    public Optional<StopCheck> stopCheck(int replica) {
      return Optional.empty();
    }

    @Override
    public void report(ProgressWatch watch, BiConsumer<Integer, String> news) {}
  }

  @Test
  void itWaitsWhileMoreArrive() throws Exception {
    await(1000, 5000, Duration.ZERO);

    assertThat(looks).isEqualTo(10);
  }

  @Test
  void clientsThatHaveLeftTheOthersTooAreNotAwaited() throws Exception {
    await(300, 300, Duration.ofHours(1));

    assertThat(looks).isEqualTo(3);
  }

  @Test
  void itSaysWhenSomeStayAway() throws Exception {
    await(300, 1000, Duration.ZERO);

    assertThat(said.toString()).contains("only 300 of its 1000 clients are back");
  }
}
