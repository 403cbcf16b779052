package dev.lockstep.launch;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.Readiness.State;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks a replica's admin endpoint.
 *
 * @param mustBeHealthy false if an answer is enough, because no quorum can form yet
 * @param serviceClass the service that it must run; null for any
 */
@NullMarked
record ReplicaProbe(ReplicaDirectory replica, boolean mustBeHealthy, @Nullable String serviceClass)
    implements Probe {
  @Override
  public Readiness check(RunningProcess process) throws IOException {
    AdminClient.Answer answer = AdminClient.status(replica);
    if (answer.isOf(process.handle())) {
      if (serviceClass != null && !serviceClass.equals(answer.service())) {
        return new Readiness(
            State.WRONG, "RUNS ANOTHER SERVICE, " + answer.service() + "; 'lockstep down' ends it");
      }
      if (!mustBeHealthy || answer.isHealthy()) {
        return new Readiness(State.READY, mustBeHealthy ? "takes part" : "answers");
      } else if (answer.takesPart()) {
        return new Readiness(State.READY, "takes part, but HAS DIVERGED (see 'lockstep status')");
      }
    }
    String stranger = answer.strangerOrNull();
    return new Readiness(
        State.WAITING,
        "does not take part",
        stranger == null ? answer.hindrances() : stranger,
        Progress.inStatus(answer.statusOrNull()));
  }

  @Override
  public void checkStart() throws IOException {
    AdminClient.refuseCopy(replica);
  }

  @Override
  public boolean isRetired() {
    return replica.isRetired();
  }

  @Override
  public Optional<String> unmanagedProcess() throws IOException {
    if (!ReplicaProcesses.isInUse(replica)) {
      return Optional.empty();
    }
    JsonNode status = AdminClient.status(replica).statusOrNull();
    return Optional.of(status == null ? "" : ProcessLog.printable(status.path("process").asText()));
  }
}
