package dev.lockstep.replica.log;

import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.replica.runtime.ProtocolLoop;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * Where records go before the votes that they stand for leave (RULES 25), and from which decisions
 * come back for replicas that are far behind. Used by the protocol loop, but for {@link #read}.
 */
public interface VoteLog extends Closeable {
  /**
   * What an earlier process left; once, before anything else. Without the records of instances up
   * to {@link #readableUpTo}, but for recent votes that a state transfer has passed.
   *
   * @param checkpoint with which the replica starts, or null
   */
  StartState start(Checkpoint checkpoint) throws IOException;

  /** The last of the decisions that follow this instance without a gap; itself if there is none. */
  default long readableUpTo(long instance) {
    return instance;
  }

  /** The instance up to which a repair has dropped the votes, or 0. */
  default long droppedVotes() throws IOException {
    return 0;
  }

  /** The ticket of the oldest record that is not confirmed, or 0. */
  default long awaited() {
    return 0;
  }

  /** Whether the record is as durable as the mode demands. Any thread. */
  default boolean isConfirmed(long ticket) {
    return true;
  }

  /** See {@link dev.lockstep.protocol.port.VoteStorage#loseVotes}. */
  default void loseVotes() {}

  /** Takes a record; tickets ascend by one. */
  void append(long ticket, Record record);

  /**
   * End of a turn. Returns the highest ticket up to which everything is as durable as the mode
   * demands by now; what becomes so later is told to {@link ProtocolLoop#onPersisted}.
   */
  long flush();

  /**
   * Reads the decisions of a range, from the oldest on, about as many bytes as are wanted. Any
   * thread.
   *
   * @throws IOException if they cannot be read, which says nothing about the log's end
   */
  List<Record.Decided> read(long from, long to, int bytes) throws IOException;

  /** Whether decisions can be read again. Any thread. */
  boolean storesDecisions();

  /** Votes and decisions of instances below are not needed any more. */
  void truncate(long below);

  /** Writes and syncs what was taken, and marks a clean end. */
  @Override
  void close() throws IOException;

  /**
   * Keeps nothing: for replicas whose votes are gone with their process. What others lack they get
   * from the decisions in the core's memory, or from a checkpoint.
   *
   * @param kind what is to be said of the past
   */
  static VoteLog forgetful(StartState.Kind kind) {
    return new VoteLog() {
      private long last;

      @Override
      public StartState start(Checkpoint checkpoint) {
        return new StartState(kind, List.of(), checkpoint);
      }

      @Override
      public void append(long ticket, Record record) {
        last = ticket;
      }

      @Override
      public long flush() {
        return last;
      }

      @Override
      public List<Record.Decided> read(long from, long to, int bytes) {
        return List.of();
      }

      @Override
      public boolean storesDecisions() {
        return false;
      }

      @Override
      public void truncate(long below) {}

      @Override
      public void close() {}
    };
  }
}
