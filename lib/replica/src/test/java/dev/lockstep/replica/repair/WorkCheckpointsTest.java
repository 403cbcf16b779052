package dev.lockstep.replica.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkCheckpointsTest implements WorkCheckpoints.Core {
  private static final long SECOND = 1_000_000_000;

  private final List<Long> askedAt = new ArrayList<>();
  private long second;
  private long work;
  private long duration;
  private int taken;

  @Override
  public boolean isTaking() {
    return second < askedAt.get(askedAt.size() - 1) + duration;
  }

  @Override
  public boolean ask() {
    work = 0;
    return askedAt.add(second);
  }

  @Override
  public void onTaken() {
    taken++;
  }

  private WorkCheckpoints work(int replica, int seconds) throws IOException {
    WorkCheckpoints checkpoints =
        new WorkCheckpoints(replica, this, () -> work * SECOND, () -> second * SECOND);
    while (second < seconds) {
      second++;
      work++;
      checkpoints.look();
    }
    return checkpoints;
  }

  @Test
  void replicasTakeThemAfterAtMostTenSecondsOfWorkAndInTurn() throws IOException {
    work(0, 30).onStopping();
    assertThat(taken).isEqualTo(2);
    work(1, 50).onStopping();
    assertThat(askedAt).containsExactly(10L, 20L, 30L, 39L, 48L, 50L);
  }

  @Test
  void slowCheckpointsComeLessOften() throws IOException {
    duration = 20;
    work(0, 165);
    assertThat(askedAt).containsExactly(10L, 90L);
  }
}
