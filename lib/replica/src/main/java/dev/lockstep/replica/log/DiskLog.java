package dev.lockstep.replica.log;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Durability;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.storage.DecisionSource;
import dev.lockstep.storage.EffectFiles;
import dev.lockstep.storage.LogConfig;
import dev.lockstep.storage.LogListener;
import dev.lockstep.storage.LogMode;
import dev.lockstep.storage.LogUpkeep;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log in a directory, in the durability that the replica's settings ask for. */
public final class DiskLog implements VoteLog {
  private static final Logger LOG = LoggerFactory.getLogger(DiskLog.class);

  private final int self;
  private final int window;
  private final ReplicaLog log;
  private final EffectFiles effects;
  private long appended;

  DiskLog(
      Path directory,
      LogConfig config,
      int window,
      LogListener listener,
      DecisionSource repairsOrNull)
      throws IOException {
    self = config.replica();
    this.window = window;
    effects = EffectFiles.open(directory);
    log = ReplicaLog.open(directory, config, listener, repairsOrNull);
  }

  public static LogConfig config(int self, Durability durability, ClusterConfig cluster) {
    LogMode mode =
        switch (durability) {
          case DURABLE -> LogMode.DURABLE;
          case MEMORY -> LogMode.MEMORY;
          case ASYNC -> LogMode.ASYNC;
        };
    return LogConfig.of(
        cluster.clusterDigest(), cluster.storageDigest(), self, mode, cluster.view().codecLimits());
  }

  public LogUpkeep upkeep() {
    return log.upkeep();
  }

  /** The largest number if it holds no decision. */
  public long firstDecision() {
    return log.lastDecision() < log.firstDecision() ? Long.MAX_VALUE : log.firstDecision();
  }

  public Record.Decided decisionOrNull(long instance) throws IOException {
    return log.decisionOrNull(instance);
  }

  /** The digests of the instances in this log. They are truncated and closed with it. */
  public EffectFiles effects() {
    return effects;
  }

  @Override
  public StartState start(Checkpoint checkpoint) throws IOException {
    StartState found =
        log.start(readableUpTo(checkpoint == null ? 0 : checkpoint.instance()), window);
    if (log.loss() != null) {
      LOG.warn(
          "replica {}: its votes are lost ({}); it recovers from the other replicas"
              + " before it votes again",
          self,
          log.loss());
    }
    return new StartState(found.kind(), found.records(), checkpoint, firstCovered(checkpoint));
  }

  private long firstCovered(Checkpoint checkpoint) {
    if (checkpoint == null) {
      return 0;
    }
    long first = log.firstDecisionUpTo(checkpoint.instance());
    return first <= checkpoint.instance() ? first : 0;
  }

  @Override
  public long readableUpTo(long instance) {
    return log.lastDecisionAfter(instance);
  }

  @Override
  public long droppedVotes() throws IOException {
    return log.droppedVotes();
  }

  @Override
  public void append(long ticket, Record record) {
    appended = ticket;
    log.append(ticket, record);
  }

  @Override
  public long awaited() {
    long confirmed = log.confirmedTicket();
    return confirmed < appended ? confirmed + 1 : 0;
  }

  @Override
  public boolean isConfirmed(long ticket) {
    return log.confirmedTicket() >= ticket;
  }

  @Override
  public long flush() {
    return log.flush();
  }

  @Override
  public List<Record.Decided> read(long from, long to, int bytes) throws IOException {
    return log.readDecisions(from, to, bytes);
  }

  @Override
  public boolean storesDecisions() {
    return true;
  }

  @Override
  public void truncate(long below) {
    log.truncateBelow(below);
    effects.truncateBelow(below);
  }

  @Override
  public void close() throws IOException {
    try {
      effects.close();
    } finally {
      log.close();
    }
  }

  @Override
  public void loseVotes() {
    log.loseVotes();
  }
}
