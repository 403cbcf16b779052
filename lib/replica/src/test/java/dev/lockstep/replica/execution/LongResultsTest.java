package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.DeadlyService;
import dev.lockstep.replica.execution.ServiceWork.Executed;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.storage.Environment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Neither a batch nor a queue of batches holds all of its results. */
class LongResultsTest {
  private static final ClientId ALICE = new ClientId(0, 1);
  private static final int CACHE_BYTES = 4 << 20;
  private static final byte[] REPLY = new byte[1 << 20];

  private final BlockingQueue<List<ServiceWork.Result>> done = new LinkedBlockingQueue<>();
  private final List<String> events = new ArrayList<>();
  private ServiceExecutor executor;

  private final class OneByOne implements BatchExecutable {
    @Override
    public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
      throw new AssertionError("all replies at once");
    }

    @Override
    public void executeOrdered(
        byte[][] commands, List<MessageContext> contexts, Consumer<byte[]> replies) {
      for (MessageContext context : contexts) {
        events.add("execute " + context.position());
        replies.accept(REPLY);
      }
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return REPLY;
    }
  }

  private void start(Executable service, Replier replier) {
    executor =
        new ServiceExecutor(
            0,
            service,
            new DeadlyService(),
            replier,
            CACHE_BYTES,
            new ReplicaCounters(0),
            Environment.SYSTEM,
            done::add,
            events::add);
    executor.start();
  }

  @AfterEach
  void end() throws InterruptedException {
    assertThat(executor.end()).isTrue();
  }

  private static ServiceWork.Work batch(long instance, int requests, int commandsEach) {
    Bytes operation = commandsEach == 1 ? Bytes.EMPTY : Bundle.of(new byte[commandsEach][0]);
    List<Delivery.Command> all =
        IntStream.range(0, requests)
            .mapToObj(i ->
                new Delivery.Command(
                    i,
                    ALICE,
                    1,
                    i + 1,
                    new Request(
                        Request.Kind.ORDERED,
                        ALICE,
                        1,
                        i + 1,
                        operation,
                        commandsEach,
                        Bytes.EMPTY)))
            .toList();
    return new ServiceWork.Batch(new Delivery(instance, instance, Digest.ZERO, 0, 0, all));
  }

  private Executed execute(ServiceWork.Work batch) throws InterruptedException {
    executor.hand(List.of(batch));
    return (Executed) done.poll(20, TimeUnit.SECONDS).get(0);
  }

  @Test
  void aBatchKeepsAllDigestsAndItsLastResults() throws InterruptedException {
    start(
        new OneByOne(),
        (context, command, result, outbox) -> {
          events.add("reply " + context.position());
          return result;
        });
    Executed executed = execute(batch(1, 10, 1));

    assertThat(events).startsWith("execute 0", "reply 0", "execute 1");
    assertThat(executed.results())
        .extracting(ServiceResult::digest)
        .hasSize(10)
        .containsOnly(ServiceResult.of(new Bytes(REPLY)).digest());
    assertThat(executed.bytes()).isEqualTo(3L * REPLY.length);
    assertThat(executed.results().get(9).isDropped()).isFalse();
  }

  @Test
  void aBundleHasTheSameResultAsIfAllRepliesWereKept() throws InterruptedException {
    start(
        new OneByOne(),
        (context, command, result, outbox) -> context.position() == 5 ? new byte[1] : result);
    ServiceWork.Batch batch = (ServiceWork.Batch) batch(1, 1, 7);
    byte[][] all = {REPLY, REPLY, REPLY, REPLY, REPLY, new byte[1], REPLY};

    assertThat(execute(batch).results())
        .containsExactly(
            ServiceResult.of(
                Bundle.result(batch.delivery().commands().get(0).request(), all, 0, CACHE_BYTES)));
  }

  @Test
  void theServiceWaitsUntilItsResultsAreTaken() throws InterruptedException {
    start(new OneByOne(), null);
    executor.hand(LongStream.rangeClosed(1, 12).mapToObj(i -> batch(i, 1, 1)).toList());
    List<ServiceWork.Result> first = done.poll(20, TimeUnit.SECONDS);
    assertThat(first).hasSize(8);
    assertThat(done.poll(100, TimeUnit.MILLISECONDS)).isNull();

    executor.onTaken(first);
    assertThat(done.poll(20, TimeUnit.SECONDS)).hasSize(4);
  }

  @Test
  void tooManyPushesAreSkippedButOneMessageToManyIsNot() throws InterruptedException {
    start(
        new OneByOne(),
        (context, command, result, outbox) -> {
          byte[] message = REPLY.clone();
          outbox.push(new UUID(0, 1), message);
          outbox.push(new UUID(0, 2), message);
          return null;
        });
    Executed executed = execute(batch(1, 20, 1));

    assertThat(executed.pushes()).hasSize(32);
    assertThat(executed.skippedPushes()).isNotZero();
  }

  /** No checkpoint holds the notice of an exception, so the result itself must tell. */
  @Test
  void aCommandThatThrowsHasNoResultUnlessItsLogIsOlderThanThatRule() throws InterruptedException {
    start(
        new SingleExecutable() {
          @Override
          public byte[] executeOrdered(byte[] command, MessageContext context) {
            throw new IllegalStateException();
          }

          @Override
          public byte[] executeUnordered(byte[] command, MessageContext context) {
            return command;
          }
        },
        null);
    assertThat(resultUnderRules(1, 4, 1)).isEqualTo(ServiceResult.EMPTY);
    assertThat(resultUnderRules(2, 5, 1).isDropped()).isTrue();
    assertThat(Arrays.asList(Bundle.results(resultUnderRules(3, 5, 2).bytes(), 2)))
        .containsExactly(null, null);
  }

  private ServiceResult resultUnderRules(long instance, int rules, int commands)
      throws InterruptedException {
    View view =
        ReservedParameters.foundedUnder(
                ClusterConfig.builder("one").local(ClusterKeys.generate(1)).build(), 4)
            .view()
            .withRulesVersion(rules);
    List<Delivery.Command> all =
        ((ServiceWork.Batch) batch(instance, 1, commands)).delivery().commands();
    return execute(
            new ServiceWork.Batch(new Delivery(instance, instance, Digest.ZERO, 0, 0, all, view)))
        .results()
        .get(0);
  }
}
