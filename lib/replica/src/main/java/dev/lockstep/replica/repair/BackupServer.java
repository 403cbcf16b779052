package dev.lockstep.replica.repair;

import dev.lockstep.replica.runtime.CoreAccess;
import dev.lockstep.storage.BackupRequest;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.Vouchers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Answers the backups that ask a running replica for a vouched checkpoint. One thread. */
@NullMarked
record BackupServer(
    Path data, CheckpointStore store, Vouching vouching, CoreAccess core, Environment environment) {
  /** A request that old belongs to a backup that was killed. */
  private static final Duration ABANDONED = Duration.ofDays(7);

  void look() throws IOException {
    for (BackupRequest request : BackupRequest.all(data)) {
      if (request.answer().stage() == BackupRequest.Stage.ASKED) {
        request.tell(new BackupRequest.Answer(BackupRequest.Stage.WORKING, ""));
        request.tell(vouching.run(store.instances().stream().findFirst().orElse(0L)));
      } else if (isAbandoned(request)) {
        request.close();
      }
      Vouchers.read(data)
          .ifPresent(vouched ->
              core.protocol().post(replica -> replica.extraCheckpoints().pin(vouched.instance())));
    }
  }

  private boolean isAbandoned(BackupRequest request) throws IOException {
    try {
      return Files.getLastModifiedTime(request.file()).toMillis()
          < environment.wallMicros() / 1000 - ABANDONED.toMillis();
    } catch (NoSuchFileException closedMeanwhile) {
      return false;
    }
  }
}
