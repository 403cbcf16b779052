package dev.lockstep.replica.checkpoints;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads pieces of this replica's checkpoints for others. On the reader thread. */
final class PieceReader {
  private static final Logger LOG = LoggerFactory.getLogger(PieceReader.class);

  private final int self;
  private final CheckpointStore store;
  private final ReplicaCounters counters;

  /** By instance; open from the first piece that is read until the checkpoint goes. */
  private final Map<Long, CheckpointReader> open = new HashMap<>();

  PieceReader(int self, CheckpointStore store, ReplicaCounters counters) {
    this.self = self;
    this.store = store;
    this.counters = counters;
  }

  /** No bytes if the piece is not there any more, or is damaged. */
  Bytes read(long instance, int piece) {
    try {
      CheckpointReader checkpoint = open.get(instance);
      if (checkpoint == null) {
        checkpoint = store.open(instance);
        if (checkpoint == null) {
          return Bytes.EMPTY;
        }
        open.put(instance, checkpoint);
      }
      return new Bytes(checkpoint.piece(piece));
    } catch (IOException e) {
      counters.damagedPiece();
      LOG.error("replica {}: {}", self, e.toString());
      return Bytes.EMPTY;
    }
  }

  /** The checkpoint at this instance goes. */
  void close(long instance) {
    CheckpointReader checkpoint = open.remove(instance);
    if (checkpoint == null) {
      return;
    }
    try {
      checkpoint.close();
    } catch (IOException e) {
      LOG.warn("replica {}: a checkpoint that was read cannot be closed", self, e);
    }
  }

  /** Those at lower instances go. */
  void closeBelow(long instance) {
    for (long each : List.copyOf(open.keySet())) {
      if (each < instance) {
        close(each);
      }
    }
  }
}
