package dev.lockstep.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.replica.Condition;
import dev.lockstep.testsupport.Await;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Trace F93 without data folders: the group goes on writing while a replica installs a state. */
@Timeout(240)
@Tag("integration")
class TransferInMemoryTest {
  private static final int LAGGARD = 3;
  private static final int UNLIMITED = 1000;

  private final Semaphore mayRestore = new Semaphore(0);
  private final AtomicInteger restores = new AtomicInteger();
  private LocalCluster<Stateless> cluster;

  private final class Stateless implements Service {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return new byte[0];
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return new byte[0];
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {
      restores.incrementAndGet();
      mayRestore.acquireUninterruptibly();
    }
  }

  @BeforeEach
  void leaveOneBehind() {
    cluster =
        LocalCluster.builder(4, 1, Stateless::new)
            .withoutTls()
            .checkpointPeriod(20)
            .budgets(new Budgets(4096, 8L << 20, 4L << 20, 64L << 20))
            .start();
    writeMebibytes(5);
    cluster.kill(LAGGARD);
    cluster.restart(LAGGARD);
  }

  @AfterEach
  void stop() {
    mayRestore.release(UNLIMITED);
    cluster.close();
  }

  @Test
  void theSourceKeepsMoreThanItsLogBudgetForThePeer() throws Exception {
    writeDuringInstall(1, 8);
    letItCatchUp();
    assertThat(restores).hasValue(1);
  }

  @Test
  @Tag("slow")
  void aReplicaSaysWhenTheGroupOutrunsItsTransfers() throws Exception {
    for (int install = 1; install <= 3; install++) {
      writeDuringInstall(install, 17);
    }
    Await.until("the condition", () -> conditions().contains(Condition.Code.TRANSFER_REPEATS));
    letItCatchUp();
    Await.until(
        "the end of the condition", () -> !conditions().contains(Condition.Code.TRANSFER_REPEATS));
  }

  private void writeDuringInstall(int install, int mebibytes) throws InterruptedException {
    Await.until("the next restore", () -> restores.get() == install);
    writeMebibytes(mebibytes);
    mayRestore.release();
  }

  private void writeMebibytes(int count) {
    for (int i = 0; i < 16 * count; i++) {
      cluster.client().invokeOrdered(new byte[64 << 10]);
    }
  }

  private void letItCatchUp() throws InterruptedException {
    mayRestore.release(UNLIMITED);
    Await.until("a healthy laggard", () -> cluster.replica(LAGGARD).status().isHealthy());
  }

  private List<Condition.Code> conditions() {
    return cluster.replica(LAGGARD).status().conditions().stream().map(Condition::code).toList();
  }
}
