package dev.lockstep.replica.log;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.DiskReserve;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.FullDisk;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.clients.RequestIntake;
import dev.lockstep.replica.runtime.ReplicaSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The room that is left where a replica keeps its data. A disk that is full ends the log, and so
 * the replica; of a group on equal machines all would end in the same minutes. So below a mark new
 * requests of clients are answered BUSY, long before, while what others order is still stored.
 * Deletions and reads may use most of the reserve, because they are the way out.
 */
public final class FreeSpace {
  /** A few segments of the log, and what is written beside them. */
  public static final long LOW_BYTES = 512L << 20;

  /** What even deletions leave free, for the checkpoints that give the space back. */
  public static final long FLOOR_BYTES = 128L << 20;

  /** Enough for a revocation or an approval. */
  private static final int GOVERNANCE_BYTES = 128;

  private static final Logger LOG = LoggerFactory.getLogger(FreeSpace.class);

  /** Measures the room, in bytes. */
  public interface Measure {
    long bytes() throws IOException;
  }

  private final int self;
  private final Measure measure;
  private final DiskReserve reserve;
  private volatile long bytes = Long.MAX_VALUE;
  private volatile boolean low;

  public FreeSpace(int self, Measure measure, DiskReserve reserve) {
    this.reserve = reserve;
    this.self = self;
    this.measure = measure;
  }

  public static FreeSpace of(ReplicaSetup given) {
    Optional<Path> data = given.data();
    return new FreeSpace(
        given.self(),
        () -> data.isEmpty() ? Long.MAX_VALUE : Files.getFileStore(data.get()).getUsableSpace(),
        given.service() instanceof DiskReserve own ? own : command -> false);
  }

  /** The answer to a request for which there is no room, or null. Any thread. */
  public Message.Reply refusalOrNull(View view, Request request) {
    if (!low || !RequestIntake.isMore(request)) {
      return null;
    }
    boolean isCommand = request.kind() == Request.Kind.ORDERED;
    if (isCommand ? !mayUseReserve(request) : bytes < FLOOR_BYTES) {
      return FullDisk.reply(view.id(), request);
    }
    // A deletion waits for the checkpoints that free what the deletions before it have written.
    return bytes < FLOOR_BYTES ? RequestIntake.refusal(view, request, Outcome.BUSY) : null;
  }

  private boolean mayUseReserve(Request request) {
    try {
      return Arrays.stream(Bundle.commands(request))
          .allMatch(each -> isGovernance(each) || reserve.mayUseReserve(CallEnvelope.strip(each)));
    } catch (RuntimeException | StackOverflowError ofTheService) {
      return false;
    }
  }

  /** A client that has filled the disk must not be safe from revocation. */
  private static boolean isGovernance(byte[] command) {
    CallEnvelope envelope = CallEnvelope.of(command);
    return envelope != null
        && envelope.purpose() == CallEnvelope.Purpose.GOVERNANCE
        && envelope.command().length <= GOVERNANCE_BYTES;
  }

  /** Whether the replica itself can write this much more. */
  public boolean hasRoomFor(long more) {
    return bytes - more > FLOOR_BYTES / 4;
  }

  /** Looks how much there is. Takes as long as the file system. */
  public synchronized void look() {
    try {
      bytes = measure.bytes();
    } catch (IOException e) {
      LOG.warn("replica {}: its free disk space cannot be determined: {}", self, e.toString());
      return;
    }
    if (!low && bytes < LOW_BYTES) {
      low = true;
      LOG.error(
          "replica {}: only {} MiB are left on its disk: it takes only reads and deletions; delete data, or free some space",
          self,
          bytes >> 20);
    } else if (low && bytes >= LOW_BYTES + FLOOR_BYTES) {
      low = false;
      LOG.info("replica {}: its disk has enough free space again", self);
    }
  }

  /** As of the last look. Any thread. */
  public boolean isLow() {
    return low;
  }

  /** As of the last look. Any thread. */
  public long bytes() {
    return bytes;
  }
}
