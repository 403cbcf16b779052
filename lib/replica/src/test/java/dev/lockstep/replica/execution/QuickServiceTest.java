package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.replica.execution.ServiceWork.Batch;
import dev.lockstep.replica.execution.ServiceWork.Executed;
import dev.lockstep.replica.execution.ServiceWork.Query;
import dev.lockstep.replica.execution.ServiceWork.Result;
import dev.lockstep.replica.execution.ServiceWork.Work;
import dev.lockstep.replica.runtime.ReplicaCounters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the protocol loop executes itself; the test's thread stands for it. */
@Timeout(60)
class QuickServiceTest {
  private static final ClientId ALICE = new ClientId(0, 1);
  private static final int WAITS = -1;
  private static final int EXHAUSTS = -2;

  /** A command says how long its reply is, which tells of all ordered commands before it. */
  private static final class Chain implements SingleExecutable {
    final Thread loop = Thread.currentThread();
    final Semaphore waiting = new Semaphore(0);
    final Semaphore goOn = new Semaphore(0);
    final boolean quick;

    /** For each call L if the loop made it, else T. */
    final StringBuffer threads = new StringBuffer();

    long state;

    Chain(boolean quick) {
      this.quick = quick;
    }

    @Override
    public boolean isQuick() {
      return quick;
    }

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      state = state * 31 + context.instance() * 7 + context.position();
      return executeUnordered(command, context);
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      threads.append(Thread.currentThread() == loop ? 'L' : 'T');
      int length = ByteBuffer.wrap(command).getInt();
      if (length == WAITS) {
        waiting.release();
        goOn.acquireUninterruptibly();
      } else if (length == EXHAUSTS) {
        throw new OutOfMemoryError("as wanted");
      }
      return ByteBuffer.allocate(Math.max(Long.BYTES, length)).putLong(state).array();
    }
  }

  private final StillEnvironment environment = new StillEnvironment();
  private final Chain service = new Chain(true);
  private final BlockingQueue<Result> done = new LinkedBlockingQueue<>();
  private final List<ServiceExecutor> started = new ArrayList<>();
  private final ServiceExecutor executor = start(service, null);

  private ServiceExecutor start(Chain chain, Replier replier) {
    ServiceExecutor made =
        new ServiceExecutor(
            0,
            chain,
            null,
            replier,
            1 << 24,
            new ReplicaCounters(0),
            environment,
            done::addAll,
            why -> {});
    made.start();
    environment.awaitIdle();
    started.add(made);
    return made;
  }

  @AfterEach
  void end() throws InterruptedException {
    service.goOn.release(10);
    for (ServiceExecutor each : started) {
      each.end();
    }
  }

  private static Request request(Request.Kind kind, int sequence, int bytesEach, int... replies) {
    byte[][] commands = new byte[replies.length][];
    for (int i = 0; i < replies.length; i++) {
      commands[i] = ByteBuffer.allocate(bytesEach).putInt(replies[i]).array();
    }
    Bytes operation = commands.length == 1 ? new Bytes(commands[0]) : Bundle.of(commands);
    long session = kind == Request.Kind.UNORDERED ? 0 : 1;
    return new Request(kind, ALICE, session, sequence, operation, commands.length, Bytes.EMPTY);
  }

  /** Of each request the lengths of its replies. */
  private static Batch batch(long instance, int bytesEach, int[]... requests) {
    List<Delivery.Command> all = new ArrayList<>();
    for (int i = 0; i < requests.length; i++) {
      Request request = request(Request.Kind.ORDERED, i + 1, bytesEach, requests[i]);
      all.add(new Delivery.Command(i, ALICE, 1, i + 1, request));
    }
    return new Batch(new Delivery(instance, instance, Digest.ZERO, 0, 0, all));
  }

  private static Batch one(long instance, int... replies) {
    return batch(instance, Integer.BYTES, replies);
  }

  private static Query read(int... replies) {
    return new Query(ALICE, request(Request.Kind.UNORDERED, 1, Integer.BYTES, replies), 0);
  }

  private List<Result> results(int count) throws InterruptedException {
    List<Result> all = new ArrayList<>();
    while (all.size() < count) {
      Result next = done.poll(20, TimeUnit.SECONDS);
      assertThat(next).isNotNull();
      all.add(next);
    }
    return all;
  }

  private String threadsOf(Chain chain, Replier replier, Work... turn) throws InterruptedException {
    start(chain, replier).submit(List.of(turn));
    results(turn.length);
    return chain.threads.toString();
  }

  private String threadsOf(Work... turn) throws InterruptedException {
    return threadsOf(new Chain(true), null, turn);
  }

  @Test
  void fewShortCommandsAreExecutedByTheLoop() throws InterruptedException {
    assertThat(threadsOf(one(1, 0, 0), one(2, 0))).isEqualTo("LLL");
  }

  @Test
  void noneAreUnlessTheServiceSaysSoAndHasNoReplier() throws InterruptedException {
    assertThat(threadsOf(new Chain(false), null, one(1, 0))).isEqualTo("T");
    assertThat(threadsOf(new Chain(true), (context, command, result, out) -> result, one(1, 0)))
        .isEqualTo("T");
  }

  @Test
  void manyCommandsLongOnesAndReadsAreNot() throws InterruptedException {
    Batch most = batch(1, Integer.BYTES, new int[InPlace.COMMANDS / 64][64]);
    assertThat(threadsOf(most)).doesNotContain("T");
    assertThat(threadsOf(most, one(2, 0))).doesNotContain("L");
    assertThat(threadsOf(batch(1, InPlace.BYTES + 1, new int[1]))).isEqualTo("T");
    assertThat(threadsOf(one(1, 0), read(0))).isEqualTo("TT");
  }

  /** A short command may have a long reply, and a client may send a thousand of them. */
  @Test
  void theLoopStopsAtTheCommandWhoseReplyMakesThemLong() throws InterruptedException {
    int half = InPlace.BYTES / 2;
    assertThat(threadsOf(one(1, half), one(2, 0, half, 0), one(3, 0))).isEqualTo("LLLTT");
  }

  @Test
  void nothingOvertakesABatchThatTheThreadHas() throws InterruptedException {
    executor.submit(List.of(batch(1, InPlace.BYTES, new int[] {0, WAITS})));
    service.waiting.acquire();
    executor.submit(List.of(one(2, 0)));
    service.goOn.release();

    assertThat(results(2)).extracting(each -> ((Executed) each).instance()).containsExactly(1L, 2L);
    assertThat(service.threads).hasToString("TTT");
  }

  @Test
  void nothingRunsBesideReadsThatWaitForTheirTurn() throws InterruptedException {
    List<Work> reads = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      reads.add(read(0, 0));
    }
    reads.add(read(WAITS));
    executor.submit(reads);
    service.waiting.acquire();
    executor.submit(List.of(one(1, 0)));
    service.goOn.release();

    results(reads.size() + 1);
    assertThat(service.threads).doesNotContain("L");
  }

  @Test
  void theLoopExecutesAgainWhenTheThreadIsThrough() throws InterruptedException {
    executor.submit(List.of(read(0)));
    results(1);
    environment.awaitIdle();
    executor.submit(List.of(one(1, 0)));
    results(1);
    assertThat(service.threads).hasToString("TL");
  }

  @Test
  void whatMayDifferBetweenReplicasIsNoResult() {
    assertThatThrownBy(() -> executor.submit(List.of(one(1, EXHAUSTS))))
        .isInstanceOf(OutOfMemoryError.class);
    assertThat(done).isEmpty();
  }

  @Test
  void resultsAndTheirOrderAreThoseOfAServiceThatIsNotQuick() throws InterruptedException {
    Random random = new Random(1);
    List<Work> batches = new ArrayList<>();
    for (int instance = 1; instance <= 10_000; instance++) {
      int[][] requests = new int[random.nextInt(4)][];
      for (int i = 0; i < requests.length; i++) {
        int[] lengths = random.ints(1 + random.nextInt(3), 0, 20).toArray();
        lengths[random.nextInt(lengths.length)] = random.nextInt(200) == 0 ? InPlace.BYTES : 0;
        requests[i] = lengths;
      }
      batches.add(batch(instance, Integer.BYTES, requests));
    }
    start(new Chain(false), null).submit(batches);
    List<Result> wanted = results(batches.size());

    List<Result> got = new ArrayList<>();
    for (int i = 0; i < batches.size(); i += 4) {
      executor.submit(batches.subList(i, i + 1));
      executor.submit(batches.subList(i + 1, i + 4));
      got.addAll(results(4));
      environment.awaitIdle();
    }

    assertThat(got).isEqualTo(wanted);
    assertThat(service.threads).contains("LT", "TL");
  }
}
