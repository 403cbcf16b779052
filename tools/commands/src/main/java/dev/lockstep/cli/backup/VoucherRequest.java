package dev.lockstep.cli.backup;

import dev.lockstep.protocol.view.View;
import dev.lockstep.report.ProgressLines;
import dev.lockstep.storage.BackupRequest;
import dev.lockstep.storage.BackupRequest.Answer;
import dev.lockstep.storage.BackupRequest.Stage;
import dev.lockstep.storage.ReplicaLog;
import dev.lockstep.storage.Vouchers;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Asks a running replica for vouchers. It keeps their checkpoint until this is closed. */
@NullMarked
final class VoucherRequest implements Closeable {
  private static final long POLL_MILLIS = 50;
  private static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Path data;
  private @Nullable BackupRequest request;
  private Answer answer = new Answer(Stage.UNVOUCHED, "--no-vouchers was given");

  VoucherRequest(Path data) {
    this.data = data;
  }

  /**
   * Waits for the answer.
   *
   * @throws IOException if the members say that this replica's state is wrong
   */
  void send(View newest, PrintWriter progress) throws IOException, InterruptedException {
    try {
      answer = await(newest, progress);
    } catch (NoSuchFileException e) {
      answer = new Answer(Stage.UNVOUCHED, "the replica is starting");
    } catch (FileSystemException e) {
      answer =
          new Answer(Stage.UNVOUCHED, "asking the replica needs the right to write in " + data);
    }
    if (answer.stage() == Stage.CONTRADICTED) {
      throw new IOException(answer.reason() + "; back up one of them, or give --no-vouchers");
    }
  }

  private Answer await(View newest, PrintWriter progress) throws IOException, InterruptedException {
    ProgressLines lines = new ProgressLines(progress, Duration.ofSeconds(5));
    long began = System.nanoTime();
    while (ReplicaLog.isInUse(data)) {
      if (request == null) {
        Vouchers.dropIfOutdated(data, newest);
        request = BackupRequest.make(data);
      }
      Answer latest = request.answer();
      long waited = System.nanoTime() - began;
      if (latest.stage() != Stage.ASKED && latest.stage() != Stage.WORKING) {
        return latest;
      } else if (latest.stage() == Stage.ASKED && waited > NOTICE_NANOS) {
        return new Answer(Stage.UNVOUCHED, "the replica does not answer");
      } else if (waited > TimeUnit.SECONDS.toNanos(5)) {
        lines.offer(() -> "waiting for the members to vouch for a checkpoint");
      }
      Thread.sleep(POLL_MILLIS);
    }
    return new Answer(Stage.UNVOUCHED, "the replica is not running");
  }

  /** Whether the replica keeps the checkpoint of its vouchers. */
  boolean isGranted() {
    return answer.stage() == Stage.VOUCHED;
  }

  /** Why a backup that was made after this request has no vouchers. */
  String reason() {
    return isGranted()
        ? "the signed checkpoint was damaged or replaced, or the members changed, before it was copied; try again"
        : answer.reason();
  }

  @Override
  public void close() throws IOException {
    if (request != null) {
      request.close();
    }
  }
}
