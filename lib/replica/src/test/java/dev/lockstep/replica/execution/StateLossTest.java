package dev.lockstep.replica.execution;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.replica.checkpoints.CheckpointThread;
import dev.lockstep.replica.checkpoints.OwnCheckpoint;
import dev.lockstep.replica.checkpoints.ReadBack;
import dev.lockstep.replica.execution.ServiceWork.Work;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.rolling.DamagedIndexException;
import dev.lockstep.storage.rolling.HeapIndex;
import dev.lockstep.storage.rolling.Index;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index of a running service is damaged, and the pieces for its rebuild are gone. */
@NullMarked
class StateLossTest {
  private static final ClientId ALICE = new ClientId(1, 1);
  private static final byte WRITE = 0;
  private static final byte READ = 1;
  private static final byte READ_AND_CATCH = 2;

  @TempDir private Path folder;

  private final RollingStore store = new RollingStore(CodecLimits.PIECE_BYTES);
  private final BlockingQueue<String> results = new LinkedBlockingQueue<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<Long> recorded = new CopyOnWriteArrayList<>();
  private final CheckpointThread thread =
      new CheckpointThread(0, Environment.SYSTEM, failures::add);
  private volatile boolean isDamaged;
  private CheckpointStore checkpoints;
  private ServiceExecutor executor;

  private final Service service =
      new Service() {
        @Override
        public byte[] executeOrdered(byte[] command, MessageContext context) {
          if (command[0] == WRITE) {
            store.put(new byte[] {1}, new byte[5 << 20]); // a segment
            return command;
          }
          return executeUnordered(command, context);
        }

        @Override
        public byte[] executeUnordered(byte[] query, MessageContext context) {
          try {
            return new byte[] {(byte) store.length(new byte[] {2})};
          } catch (InternalError e) {
            if (query[0] == READ_AND_CATCH) {
              return query;
            }
            throw e;
          }
        }

        @Override
        public Snapshot snapshot() {
          return out -> {};
        }

        @Override
        public void restore(InputStream in) {
          // All of its state is in the store.
        }
      };

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private Index index() {
    Index whole = new HeapIndex();
    return proxy(
        Index.class,
        (self, method, arguments) -> {
          if (isDamaged) {
            isDamaged = false;
            throw new DamagedIndexException("a table is damaged", null);
          }
          return method.invoke(whole, arguments);
        });
  }

  @BeforeEach
  void damageIndexAndPieces() throws Exception {
    ReplicaSetup setup =
        proxy(
            ReplicaSetup.class,
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "self" -> 0;
                  case "state" -> service;
                  case "isStoreOnDisk" -> true;
                  case "openIndex" -> index();
                  default -> throw new UnsupportedOperationException(method.getName());
                });
    checkpoints = CheckpointStore.open(folder, Digest.ZERO);
    StoredState state = new StoredState(setup, Environment.SYSTEM, store, checkpoints);
    state.start(thread, failures::add);
    executor =
        new ServiceExecutor(
            0,
            service,
            state,
            null,
            1 << 20,
            new ReplicaCounters(0),
            Environment.SYSTEM,
            all -> all.forEach(each -> results.add(each.getClass().getSimpleName())),
            failures::add);
    state.onLost(() -> executor.hand(List.of()));
    executor.observe(
        new EffectDigests(service, state, digest -> recorded.add(digest.instance())),
        CommandMarker.inMemory());
    executor.start();
    assertThat(resultsOf(1, batch(1, WRITE))).containsExactly("Executed");
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    thread.later("waiting", () -> written.complete(true));
    written.join();
    try (Stream<Path> pieces = Files.list(folder.resolve("pieces"))) {
      for (Path piece : pieces.toList()) {
        Files.delete(piece);
      }
    }
    isDamaged = true;
  }

  @AfterEach
  void nothingHasStoppedItOrWasKept() throws InterruptedException, IOException {
    executor.end();
    thread.end(() -> {});
    assertThat(failures).isEmpty();
    assertThat(recorded).containsExactly(1L);
    assertThat(checkpoints.instances()).isEmpty();
  }

  private static Request request(Request.Kind kind, byte command) {
    return new Request(kind, ALICE, 1, 1, new Bytes(new byte[] {command}), Bytes.EMPTY);
  }

  private static Delivery delivery(long instance, byte command) {
    Delivery.Command only =
        new Delivery.Command(0, ALICE, 1, instance, request(Request.Kind.ORDERED, command));
    return new Delivery(instance, instance, Digest.ZERO, 0, 0, List.of(only));
  }

  private static Work batch(long instance, byte command) {
    return new ServiceWork.Batch(delivery(instance, command));
  }

  private static Work query(byte command) {
    return new ServiceWork.Query(ALICE, request(Request.Kind.UNORDERED, command), 0);
  }

  private List<String> resultsOf(int count, Work... work) throws InterruptedException {
    executor.hand(List.of(work));
    List<String> all = new ArrayList<>();
    while (all.size() < count) {
      all.add(requireNonNull(results.poll(20, TimeUnit.SECONDS), failures::toString));
    }
    return all;
  }

  @ParameterizedTest
  @ValueSource(bytes = {READ, READ_AND_CATCH})
  void theCoreHearsOfTheLossBeforeTheResultOfABatch(byte command) throws Exception {
    assertThat(resultsOf(4, batch(2, command), batch(3, WRITE), query(READ)))
        .containsExactly("StateLost", "Executed", "Executed", "Throttled");
  }

  @ParameterizedTest
  @ValueSource(bytes = {READ, READ_AND_CATCH})
  void aReadThatMeetsTheLossIsDropped(byte command) throws Exception {
    assertThat(resultsOf(2, query(command))).containsExactly("StateLost", "Throttled");
  }

  @Test
  void batchesThatRunAheadAreAnsweredToo() throws Exception {
    Work ahead = new ServiceWork.RunAhead(delivery(2, READ));
    assertThat(resultsOf(3, ahead, new ServiceWork.RollBack(2)))
        .containsExactly("StateLost", "RanAhead", "RollBack");
  }

  @Test
  void aCheckpointThatMeetsTheLossIsNotWritten() throws Exception {
    OwnCheckpoint taking =
        new OwnCheckpoint(0, 1, checkpoints, thread, new ReadBack(null), failures::add);
    taking.complete(() -> Bytes.EMPTY, false, () -> true, manifest -> failures.add("written"));
    assertThat(resultsOf(1, new ServiceWork.Fix(taking))).containsExactly("StateLost");
  }
}
