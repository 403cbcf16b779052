package dev.lockstep.cli.health;

import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.ProgressWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Where a command learns how replicas are: from their admin endpoints, or as a client. */
@NullMarked
public interface ReplicaSource {
  /** What the replicas have said at one moment. */
  interface Sighting {
    /** Those that may have an answer. */
    Set<Integer> replicas();

    AdminClient.Answer answer(int replica);

    /** Empty if the replica itself would have to tell, and is not ready. */
    Optional<StopCheck> stopCheck(int replica);

    /** Tells the watch how far they are, and passes on what is new about each. */
    void report(ProgressWatch watch, BiConsumer<Integer, String> news) throws IOException;
  }

  Sighting look() throws IOException;

  /** Between two looks. */
  Duration pause();
}
