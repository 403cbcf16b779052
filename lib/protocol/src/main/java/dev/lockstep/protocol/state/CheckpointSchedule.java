package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.bytes.ReplicatedPart;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;

/**
 * When each replica takes its checkpoints: after so many instances, and after so many bytes of
 * executed requests, since the logs are cut by checkpoints only. Replicas take theirs in turn, and
 * compare them, so all must know when each of them does: the bytes that were ordered so far are a
 * part of the replicated state.
 */
public final class CheckpointSchedule implements ReplicatedPart {
  private static final int VERSION = 1;

  /** As {@code logBytes}: no bytes are counted, as in a group of release 7ce7ce7. */
  public static final long NO_BYTE_LIMIT = Long.MAX_VALUE;

  /** What a request takes in the log beside its operation, roughly. */
  private static final int OVERHEAD_BYTES = 128;

  /** What an instance takes in the log beside its requests, roughly. */
  private static final int INSTANCE_BYTES = 512;

  /** A checkpoint may be this many times as large as the log since the one before. */
  private static final int STATE_PER_LOG = 4;

  private final long period;
  private final long logBytes;
  private final boolean grows;
  private long lastInstance;
  private long total;

  /** The same before the last instance. */
  private long before;

  /**
   * @param period instances between two checkpoints of one replica, 0 for none at all
   * @param logBytes bytes of requests between two, at most
   */
  public CheckpointSchedule(long period, long logBytes) {
    this(period, logBytes, false);
  }

  /** The same, and with {@code grows} a replica may leave out turns (RULES 46). */
  public CheckpointSchedule(long period, long logBytes, boolean grows) {
    this.grows = grows;
    this.period = period;
    this.logBytes = logBytes;
  }

  /**
   * The instance was delivered.
   *
   * @param requests that are executed
   * @param operationBytes of these requests together
   */
  public void onDelivered(long instance, int requests, long operationBytes) {
    lastInstance = instance;
    before = total;
    if (logBytes != NO_BYTE_LIMIT) {
      total += operationBytes + (long) OVERHEAD_BYTES * requests;
    }
  }

  /** Whether the group takes checkpoints at all. */
  public boolean isOn() {
    return period != 0;
  }

  /** Whether it is the replica's turn after the last instance. */
  public boolean isDue(View view, int replica) {
    if (period == 0) {
      return false;
    }
    int turn = view.indexOf(replica) + 1;
    long mark = turn * logBytes / view.size();
    return Math.floorMod(lastInstance - turn * period / view.size(), period) == 0
        || Math.floorDiv(total - mark, logBytes) > Math.floorDiv(before - mark, logBytes);
  }

  /**
   * Whether turns may be left out in this view. Replicas under the first rules expect every turn.
   */
  public boolean growsIn(View view) {
    return grows && GroupRule.GROWING_CHECKPOINT_INTERVAL.holdsIn(view);
  }

  /** Roughly how much was logged up to the last instance. */
  public long loggedBytes() {
    return total + INSTANCE_BYTES * lastInstance;
  }

  /**
   * Whether the log since a checkpoint, taken at these {@link #loggedBytes}, is worth another one.
   */
  public boolean isWorthAnother(long loggedAtCheckpoint, long checkpointBytes) {
    return loggedBytes() - loggedAtCheckpoint
        >= Math.min(logBytes, checkpointBytes / STATE_PER_LOG);
  }

  @Override
  public Bytes snapshot() {
    return new Bytes(new Encoder(32).u8(VERSION).i64(lastInstance).i64(total).toByteArray());
  }

  @Override
  public void restore(Bytes snapshot) throws DecodeException {
    Decoder in = new Decoder(snapshot.array(), CodecLimits.DEFAULTS);
    if (in.u8() != VERSION) {
      throw in.refuse("unknown version of a schedule");
    }
    lastInstance = in.i64();
    total = in.i64();
    before = total;
    if (lastInstance < 0 || total < 0) {
      throw in.refuse(total + " bytes up to instance " + lastInstance);
    }
    in.end();
  }

  @Override
  public ReplicatedPart blank() {
    return new CheckpointSchedule(period, logBytes, grows);
  }

  @Override
  public long lastInstance() {
    return lastInstance;
  }
}
