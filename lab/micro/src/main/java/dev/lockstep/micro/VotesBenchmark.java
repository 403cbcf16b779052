package dev.lockstep.micro;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.consensus.ByzantineConsensus;
import dev.lockstep.protocol.consensus.Consensus;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** All votes of one instance; signatures and records cost nothing here. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class VotesBenchmark {
  private static final Bytes SIGNATURE = new Bytes(new byte[64]);

  /** How many faults are tolerated, of three times as many replicas and one. */
  @Param({"1", "3"})
  public int faults;

  private final Batch batch = Requests.batch(1, List.of());
  private QuorumSystem quorums;

  /** Makes the view. */
  @Setup
  public void prepare() {
    quorums =
        new QuorumSystem(
            View.genesis(
                View.Mode.BYZANTINE,
                1,
                Collections.nCopies(3 * faults + 1, 1),
                faults,
                Limits.defaults(View.RequestAuthentication.VOUCHED)),
            QuorumRule.STANDARD);
  }

  /** From a proposal to its certificate. */
  @Benchmark
  public Certificate decide() {
    Immediate host = new Immediate();
    Consensus consensus = new ByzantineConsensus(1, 0, quorums, VotingRule.STANDARD, host);
    host.consensus = consensus;
    consensus.vote(0, batch);
    for (int member = 1; member <= 3 * faults; member++) {
      consensus.onWrite(member, 0, batch.digest());
    }
    for (int member = 1; member <= 3 * faults; member++) {
      consensus.onAccept(member, 0, batch.digest(), SIGNATURE);
    }
    return consensus.decision();
  }

  /** Everything that is asked for is done at once, and right. */
  private static final class Immediate implements Consensus.Host {
    private Consensus consensus;

    @Override
    public void persistWrote(long instance, long regency, Batch batch, Runnable durable) {
      durable.run();
    }

    @Override
    public void persistLock(long instance, long regency, Digest digest, Runnable durable) {
      durable.run();
    }

    @Override
    public void broadcastWrite(long instance, long regency, Digest digest) {}

    @Override
    public void broadcastAccept(long instance, long regency, Digest digest, Bytes signature) {}

    @Override
    public void requestSignature(long instance, long regency, Digest digest) {
      consensus.onSigned(regency, digest, SIGNATURE);
    }

    @Override
    public void requestVerification(
        int member, long instance, long regency, Digest digest, Bytes signature) {
      consensus.onVerified(member, regency, digest, signature, true);
    }

    @Override
    public boolean mayVote(long instance, long regency) {
      return true;
    }

    @Override
    public void onDecided(long instance) {}

    @Override
    public void onDoubleVote(int member) {
      throw new IllegalStateException("a vote that contradicts another");
    }

    @Override
    public void onBadSignature(int member) {
      throw new IllegalStateException("a wrong signature");
    }
  }
}
