package dev.lockstep.cli.health;

import dev.lockstep.cli.cluster.DialWarnings;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.GroupSurvey;
import dev.lockstep.launch.GroupSurveyor;
import dev.lockstep.launch.Progress;
import dev.lockstep.launch.ProgressWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * All replicas of a group, as a client sees them. Failed dials are not logged until it is closed.
 */
@NullMarked
public final class RemoteReplicas implements ReplicaSource, AutoCloseable {
  private final DialWarnings dialWarnings = new DialWarnings();
  private final GroupSurveyor surveyor;

  RemoteReplicas(ClientDirectory client) throws InterruptedException {
    dialWarnings.hide();
    surveyor = new GroupSurveyor(client);
  }

  public GroupSurveyor surveyor() {
    return surveyor;
  }

  public GroupSurvey survey() {
    return surveyor.survey();
  }

  @Override
  public Duration pause() {
    return Duration.ofMillis(500);
  }

  @Override
  public Sighting look() {
    GroupSurvey survey = survey();
    return new Sighting() {
      @Override
      public Set<Integer> replicas() {
        return survey.statuses().keySet();
      }

      @Override
      public AdminClient.Answer answer(int replica) {
        return new AdminClient.Answer(survey.statuses().get(replica), null);
      }

      @Override
      public Optional<StopCheck> stopCheck(int replica) {
        return survey.statuses().isEmpty()
            ? Optional.empty()
            : Optional.of(survey.stopCheck(replica));
      }

      @Override
      public void report(ProgressWatch watch, BiConsumer<Integer, String> news) throws IOException {
        for (int id : survey.statuses().keySet()) {
          watch
              .hear(id, Progress.inStatus(survey.status(id)))
              .ifPresent(text -> news.accept(id, text));
        }
      }
    };
  }

  @Override
  public void close() {
    surveyor.close();
    dialWarnings.show();
  }
}
