package dev.lockstep.replica.checkpoints;

import dev.lockstep.api.Recoverable;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.runtime.StepLog;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointRepair;
import dev.lockstep.storage.CheckpointStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the checkpoint from which a replica starts. */
public final class StartCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(StartCheckpoint.class);

  private StartCheckpoint() {}

  /** Takes up the state in a checkpoint. */
  public interface Restoring {
    /**
     * @param timeMicros ordered time of the checkpoint
     * @throws IOException if it is no state of the service, with a sentence that says so
     */
    void from(CheckpointReader checkpoint, long timeMicros)
        throws IOException, InterruptedException;
  }

  public static IOException unreadable(CheckpointReader checkpoint, Throwable cause) {
    return new IOException(
        "the service cannot read the checkpoint at instance "
            + checkpoint.manifest().instance()
            + " ("
            + cause
            + "); start it with the service and the version that wrote it"
            // Code that refuses a sound checkpoint would refuse the log too.
            + (cause instanceof IllegalStateException
                ? ""
                : ", or see 'lockstep log --help' on how to drop it"),
        cause);
  }

  /** Gives the service a checkpoint of this replica. On the service's thread. */
  public static void load(CheckpointReader checkpoint, Recoverable state, LongSupplier clock)
      throws IOException {
    if (state instanceof StoredState stored) {
      stored.restore(checkpoint);
      return;
    }
    InputStream content = StepLog.content(checkpoint, LOG, clock);
    state.restore(content);
    if (content.read() >= 0) {
      throw new IOException("it did not read to the end");
    }
  }

  /**
   * Lets the service take up the newest checkpoint that is whole and that it understands: the log
   * reaches back to the one before the newest. Returns null if there is none.
   *
   * @throws IOException what was wrong with the newest, if none of them can be taken up
   */
  public static Checkpoint restore(
      int self, LongSupplier clock, CheckpointStore store, Restoring service)
      throws IOException, InterruptedException {
    return restore(self, clock, store, null, 0, service);
  }

  /** The same, but damaged checkpoints are repaired if that can be done. */
  public static Checkpoint restore(
      int self,
      LongSupplier clock,
      CheckpointStore store,
      CheckpointRepair repairOrNull,
      long firstDecision,
      Restoring service)
      throws IOException, InterruptedException {
    long since = clock.getAsLong();
    IOException refused = null;
    long below = Long.MAX_VALUE;
    while (true) {
      try (CheckpointReader next = store.openNewest(below, repairOrNull, firstDecision)) {
        if (next == null && refused != null) {
          throw refused;
        } else if (next == null) {
          return null;
        }
        below = next.manifest().instance();
        try {
          service.from(next, CheckpointHead.timeMicros(next.manifest().head()));
          LOG.info(
              "replica {} instance {}: restored a checkpoint of {} bytes in {} ms",
              self,
              below,
              next.manifest().totalBytes(),
              TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - since));
          return CheckpointHost.checkpoint(next.manifest());
        } catch (DecodeException e) {
          throw new IOException("checkpoint " + below + " has no head that can be read: " + e, e);
        } catch (IOException e) {
          if (next.isShared() && !store.hasPiecesOf(next)) {
            LOG.error(
                "replica {}: a piece of the checkpoint at instance {} is damaged", self, below);
            below++; // the next round repairs it or sets it aside
          } else {
            LOG.error("replica {}: {}", self, e.getMessage());
            refused = refused == null ? e : refused;
          }
        }
      }
    }
  }
}
