package dev.lockstep.replica.checkpoints;

import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.transfer.TransferStatus;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the log how a state transfer goes on. On the protocol loop. */
public final class TransferProgress {
  private static final Logger LOG = LoggerFactory.getLogger(TransferProgress.class);
  private static final long PERIOD = TimeUnit.SECONDS.toNanos(5);

  private final int self;
  private final LongSupplier clock;
  private boolean running;
  private boolean proved;
  private long since;
  private long nextLine;
  private long bytes;

  public TransferProgress(int self, LongSupplier clock) {
    this.clock = clock;
    this.self = self;
  }

  public boolean isRunning() {
    return running;
  }

  public void onEvent(Event event, int peer, long lastDelivered) {
    switch (event) {
      case TRANSFER_BEGUN -> {
        running = true;
        proved = false;
        bytes = 0;
        since = clock.getAsLong();
        nextLine = since + PERIOD;
        LOG.info(
            "replica {} instance {}: the other replicas' logs cannot bring it up to date; starting"
                + " a state transfer",
            self,
            lastDelivered);
      }
      case TRANSFER_INSTALLED ->
          LOG.info(
              "replica {}: installed the transferred state after {} ms; verifying it"
                  + " with the other replicas",
              self,
              millis());
      case TRANSFER_BLAMED ->
          LOG.warn("replica {}: replica {} sent a wrong piece or hash of its state", self, peer);
      case TRANSFER_DONE -> proved = true;
      default -> {
        // Nothing that belongs to a transfer.
      }
    }
  }

  public void onPiece(int length) {
    bytes += length;
  }

  /** To be called now and then while it runs. */
  public void look(TransferStatus now, long lastDelivered) {
    if (now.phase() == TransferStatus.Phase.NONE) {
      running = false;
      LOG.info(
          "replica {} instance {}: {} after {} ms; {} bytes of its service's state were received",
          self,
          lastDelivered,
          proved ? "state transfer complete" : "state transfer no longer needed",
          millis(),
          bytes);
    } else if (clock.getAsLong() >= nextLine) {
      nextLine = clock.getAsLong() + PERIOD;
      LOG.info(
          "replica {} instance {}: state transfer of instance {} from replica {}: {}, {} of {}"
              + " pieces, {} bytes in {} ms",
          self,
          lastDelivered,
          now.instance(),
          now.source(),
          now.phase().name().toLowerCase(Locale.ROOT),
          now.piecesDone(),
          now.pieces(),
          bytes,
          millis());
    }
  }

  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - since);
  }
}
