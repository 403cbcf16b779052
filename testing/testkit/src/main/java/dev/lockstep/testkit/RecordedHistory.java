package dev.lockstep.testkit;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.replica.HistoryReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Checks in a test that a new version of a service keeps the results of a real history.
 *
 * <pre>{@code
 * RecordedHistory.verify(Path.of("src/test/backup"), Auction::new);
 * }</pre>
 */
@NullMarked
public final class RecordedHistory {
  private RecordedHistory() {}

  /**
   * Executes a copy of a backup or of a replica's folder, as {@code lockstep replay} does.
   *
   * @param service makes the service with its wrappers, such as a ledger
   * @throws AssertionError that names the first instance with other effects, or if no instance has
   *     a digest
   */
  public static <S extends Executable & Recoverable> void verify(
      Path folder, Function<ServiceHost, S> service) throws IOException, InterruptedException {
    verify(HistoryReplay.of(folder), service);
  }

  /** The same for a history without digests, which needs its {@link HistoryReplay#earlierCode}. */
  public static <S extends Executable & Recoverable> void verify(
      HistoryReplay history, Function<ServiceHost, S> service)
      throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory("lockstep-replay-");
    try {
      HistoryReplay.Result result = history.run(service, scratch);
      Optional<String> finding = result.refusal().or(result::warning);
      if (finding.isPresent()) {
        throw new AssertionError(finding.get());
      } else if (result.compared() == 0) {
        throw new AssertionError(
            history.data() + " has no digest after its checkpoint, so nothing was compared");
      }
    } finally {
      FileTrees.delete(scratch);
    }
  }
}
