package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.View;

/**
 * What one replica is told when it is built. Cluster-wide values stand in the view.
 *
 * @param domains names the cluster in everything that is signed
 * @param entropy secret bytes from which this replica derives the nonce seeds that it proposes
 */
public record ReplicaConfig(
    int id,
    Domains domains,
    View view,
    Timing timing,
    Budgets budgets,
    Digest entropy,
    Checkpointing checkpointing) {

  /** What is the same for the whole life of the group. */
  public Genesis genesis() {
    return new Genesis(domains, view.mode(), view.window());
  }

  /** What clients and peers can make this replica hold of requests that are not delivered. */
  public RequestBudgets requestBudgets() {
    return RequestBudgets.of(view.limits(), budgets.peerRequests(), budgets.peerBytes());
  }

  /** Of a group that was never restored. */
  public ReplicaConfig(
      int id,
      Digest cluster,
      View view,
      Timing timing,
      Budgets budgets,
      Digest entropy,
      Checkpointing checkpointing) {
    this(id, Domains.only(cluster), view, timing, budgets, entropy, checkpointing);
  }

  /** Without checkpoints. */
  public ReplicaConfig(
      int id, Digest cluster, View view, Timing timing, Budgets budgets, Digest entropy) {
    this(id, cluster, view, timing, budgets, entropy, Checkpointing.NONE);
  }

  /**
   * When and how checkpoints are taken. The same at all replicas: else they cannot compare theirs.
   *
   * @param period instances between two checkpoints of one replica, each replica at another point;
   *     0 for none
   * @param pieceBytes size of the pieces into which states are cut
   * @param logBytes bytes of requests between two, at most: logs are cut by checkpoints only
   * @param grows whether a replica leaves out turns while its log is short beside its state (RULES
   *     46)
   */
  public record Checkpointing(long period, int pieceBytes, long logBytes, boolean grows) {
    /** With a fixed interval. */
    public Checkpointing(long period, int pieceBytes, long logBytes) {
      this(period, pieceBytes, logBytes, false);
    }

    /** Of full batches a log holds three times as much. */
    public static final long LOG_BYTES = 1L << 30;

    public static final Checkpointing NONE = new Checkpointing(0, CodecLimits.PIECE_BYTES);

    /** With {@link #LOG_BYTES}. */
    public Checkpointing(long period, int pieceBytes) {
      this(period, pieceBytes, LOG_BYTES);
    }

    /** Refuses values that make no sense, with a sentence that says which. */
    public Checkpointing {
      if (period < 0 || logBytes < 64 || pieceBytes < 1 || pieceBytes > CodecLimits.PIECE_BYTES) {
        throw new IllegalArgumentException(
            "a checkpoint every "
                + period
                + " instances or "
                + logBytes
                + " bytes, in pieces of "
                + pieceBytes
                + " bytes; the first must not be negative, the second at least 64, the third 1 to "
                + CodecLimits.PIECE_BYTES);
      }
    }
  }

  /**
   * Local patience, in microseconds (RULES 36).
   *
   * @param requestTimeout forward after this long, ask for the next leader after as long again
   * @param timeoutDoublings how often timeouts may double while regencies change without progress
   * @param statusPeriod how often STATUS is sent
   * @param fetchPeriod how long to wait before what was asked for is asked from somebody else
   * @param batchPause so long after a batch a leader waits for the next one to fill: while an
   *     earlier one of its own is under way, and then for as many requests as were answered with
   *     it; up to sixteen times as long where the machines are busy. Each instance costs signatures
   *     and messages whatever its size, so many small ones are dear; 0 proposes whatever there is
   *     at once
   */
  public record Timing(
      long requestTimeout,
      int timeoutDoublings,
      long statusPeriod,
      long fetchPeriod,
      long batchPause) {
    public static Timing defaults() {
      return new Timing(400_000, 6, 100_000, 50_000, 3_000);
    }
  }

  /**
   * What one peer can make this replica hold; what a client can follows from the view's limits.
   *
   * @param peerRequests requests held on the word of one peer only
   * @param peerBytes bytes of requests held on the word of one peer only
   * @param logBytes bytes of delivered decisions in memory; older ones are read from storage
   * @param transferBytes bytes per second that one peer can have of decisions and checkpoints
   */
  public record Budgets(int peerRequests, long peerBytes, long logBytes, long transferBytes) {
    private static final long LOG_BYTES = 4L << 20;
    private static final long TRANSFER_BYTES = 64L << 20;

    /** With the default budgets for catching up. */
    public Budgets(int peerRequests, long peerBytes) {
      this(peerRequests, peerBytes, LOG_BYTES, TRANSFER_BYTES);
    }

    public static Budgets defaults() {
      return new Budgets(4096, 8L << 20);
    }

    /** For a replica without storage: what it forgets is gone for all who are behind. */
    public static Budgets withoutStorage() {
      return new Budgets(4096, 8L << 20, 16 * LOG_BYTES, TRANSFER_BYTES);
    }
  }
}
