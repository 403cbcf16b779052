package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.replica.execution.ServiceWork.Batch;
import dev.lockstep.replica.execution.ServiceWork.Query;
import dev.lockstep.replica.execution.ServiceWork.Read;
import dev.lockstep.replica.execution.ServiceWork.Result;
import dev.lockstep.replica.execution.ServiceWork.Throttled;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.storage.SystemEnvironment;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The service's thread with a clock that only the test and the service's reads advance. */
@Timeout(60)
class ExpensiveReadsTest {
  private static final ClientId READER = new ClientId(0, 1);
  private static final ClientId WRITER = new ClientId(0, 2);

  private final AtomicLong clock = new AtomicLong();
  private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();
  private volatile Thread writtenOn;
  private long instance;

  private final SingleExecutable service =
      new SingleExecutable() {
        @Override
        public byte[] executeOrdered(byte[] command, MessageContext context) {
          writtenOn = Thread.currentThread();
          return command;
        }

        @Override
        public byte[] executeUnordered(byte[] command, MessageContext context) {
          clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
          return command;
        }

        @Override
        public boolean isQuick() {
          return true;
        }
      };

  private final ServiceExecutor executor =
      new ServiceExecutor(
          0,
          service,
          null,
          null,
          1 << 20,
          new ReplicaCounters(0),
          new SystemEnvironment() {
            @Override
            public long nanoTime() {
              return clock.get();
            }
          },
          results::addAll,
          reason -> {});

  private static Query read(long sequence) {
    return new Query(
        READER,
        new Request(Request.Kind.UNORDERED, READER, 0, sequence, Bytes.EMPTY, Bytes.EMPTY),
        0);
  }

  private Batch write() {
    instance++;
    Request request =
        new Request(Request.Kind.ORDERED, WRITER, 1, instance, Bytes.EMPTY, Bytes.EMPTY);
    List<Delivery.Command> commands =
        List.of(new Delivery.Command(0, WRITER, 1, instance, request));
    return new Batch(new Delivery(instance, instance, Digest.ZERO, 0, 0, commands));
  }

  @BeforeEach
  void holdASecondReadBack() throws InterruptedException {
    executor.start();
    executor.submit(List.of(read(1)));
    assertThat(results.take()).isInstanceOf(Read.class);
    executor.submit(List.of(write(), read(2)));
    assertThat(results.take()).isInstanceOf(ServiceWork.Executed.class);
    clock.addAndGet(ReadQueue.BUSY_AFTER_NANOS);
    assertThat(results.take()).isEqualTo(new Throttled(read(2), false));
  }

  @AfterEach
  void end() throws InterruptedException {
    executor.end();
  }

  @Test
  void heldReadRunsWithoutAnyFurtherWorkArriving() throws InterruptedException {
    clock.addAndGet(ReadAccounts.ACTIVE_NANOS);
    assertThat(((Read) results.take()).request()).isEqualTo(read(2).request());
  }

  @Test
  void quickWritesStillRunInPlaceWhileAReadIsHeld() throws InterruptedException {
    do {
      executor.submit(List.of(write()));
      assertThat(results.take()).isInstanceOf(ServiceWork.Executed.class);
      Thread.sleep(1);
    } while (writtenOn != Thread.currentThread());
  }
}
