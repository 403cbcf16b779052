package dev.lockstep.cli.cluster;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ServiceRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Gives supervised replicas of this machine their code through the record in their data, which a
 * start without {@code --classpath} follows. So code that fails its trial reaches no replica.
 */
@NullMarked
final class RecordedDeployment implements SupervisedRoll.Deployment {
  private final Map<Integer, Path> data = new HashMap<>();
  private final Map<Integer, ChosenService> chosen;
  private final Map<Integer, ServiceRecord> replaced = new HashMap<>();

  /** Nothing is chosen for an application that has nodes of its own. */
  RecordedDeployment(List<LocalReplica> replicas, Map<Integer, ChosenService> chosen) {
    replicas.forEach(each -> each.data().ifPresent(folder -> data.put(each.id(), folder)));
    this.chosen = chosen;
  }

  @Override
  public void prepare(int replica) throws IOException {
    Path folder = data.get(replica);
    ChosenService next = chosen.get(replica);
    if (folder != null && next != null) {
      Optional<ServiceRecord> earlier = ServiceRecord.read(folder);
      if (earlier.isPresent() && !earlier.get().equals(next.named())) {
        replaced.put(replica, earlier.get());
        write(next.named(), folder);
      }
    }
  }

  @Override
  public boolean undo(int replica) throws IOException {
    ServiceRecord earlier = replaced.remove(replica);
    if (earlier != null) {
      write(earlier, Objects.requireNonNull(data.get(replica)));
    }
    return earlier != null;
  }

  /** Root may run the roll, and the replica must still read the record. */
  private static void write(ServiceRecord record, Path folder) throws IOException {
    Path file = folder.resolve(ServiceRecord.FILE);
    UserPrincipal owner = Files.getOwner(file);
    record.write(folder);
    if (!Files.getOwner(file).equals(owner)) {
      Files.setOwner(file, owner);
    }
  }

  @Override
  public void require(int replica, String before, String now) throws IOException {
    ChosenService tried = chosen.get(replica);
    if (tried != null && tried.isOwn() && !tried.fingerprint().equals(now)) {
      throw new CommandFailure(
          "replica %d runs other code than %s; replace --classpath by --first-classpath in its supervisor's command. The others were left alone"
              .formatted(replica, tried.named().classpath()));
    }
  }
}
