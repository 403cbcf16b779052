package dev.lockstep.cli.health;

import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.Progress;
import dev.lockstep.launch.ProgressWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** The replicas of a folder. Each is connected to all others, and receives their heartbeats. */
@NullMarked
public record AdminEndpoints(ClusterDirectory directory, List<LocalReplica> replicas)
    implements ReplicaSource {
  @Override
  public Duration pause() {
    return Duration.ofMillis(100);
  }

  @Override
  public Sighting look() throws IOException {
    Map<Integer, AdminClient.Answer> answers = new HashMap<>();
    for (LocalReplica replica : replicas) {
      answers.put(replica.id(), replica.ask());
    }
    return new Sighting() {
      @Override
      public Set<Integer> replicas() {
        return answers.keySet();
      }

      @Override
      public AdminClient.Answer answer(int replica) {
        return Objects.requireNonNull(answers.get(replica));
      }

      @Override
      public Optional<StopCheck> stopCheck(int replica) {
        return Optional.ofNullable(answer(replica).statusOrNull())
            .filter(any -> answer(replica).takesPart())
            .map(status -> Redundancy.of(status, directory));
      }

      @Override
      public void report(ProgressWatch watch, BiConsumer<Integer, String> news) throws IOException {
        for (LocalReplica replica : replicas) {
          watch
              .look(replica.log(), Progress.inStatus(answer(replica.id()).statusOrNull()))
              .ifPresent(text -> news.accept(replica.id(), text));
        }
      }
    };
  }
}
