package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Compare;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.apps.etcd.store.KeyRange;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.storage.rolling.Change;
import dev.lockstep.storage.rolling.Cursor;
import dev.lockstep.storage.rolling.DiskIndexes;
import dev.lockstep.storage.rolling.Index;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands on ranges run in a JVM whose heap is a quarter of the state on disk. */
@Timeout(300)
class SmallHeapTest {
  private static final int HEAP_MIB = 96;

  @Test
  void largeValues(@TempDir Path folder) throws Exception {
    run(folder, 10, 1 << 20);
  }

  @Test
  @Tag("slow")
  void manyLongKeys(@TempDir Path folder) throws Exception {
    run(folder, 4000, 20_000 - 4000);
  }

  private static void run(Path folder, int keyBytes, int valueBytes) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + HEAP_MIB + "m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                SmallHeapTest.class.getName(),
                folder.toString(),
                "" + keyBytes,
                "" + valueBytes)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      int code = process.waitFor();
      assertThat(code).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  public static void main(String[] arguments) throws IOException {
    int keyBytes = Integer.parseInt(arguments[1]);
    ByteString value = ByteString.copyFrom(new byte[Integer.parseInt(arguments[2])]);
    int count = (4 * HEAP_MIB << 20) / (keyBytes + value.size());
    try (Index index = DiskIndexes.find().open(Path.of(arguments[0], "index"), 32 << 20)) {
      EtcdService service = new EtcdService(hostOn(index));
      TestContexts contexts = new TestContexts();
      Function<Command.Builder, Reply> call =
          command -> {
            try {
              return Reply.parseFrom(
                  service
                      .executeOrdered(
                          new byte[][] {command.build().toByteArray()},
                          List.of(contexts.ordered()))[0]);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          };
      for (int i = 0; i < count; i++) {
        ByteString key = ByteString.copyFromUtf8(("%0" + keyBytes + "d").formatted(i));
        assertThat(
                call.apply(
                        Command.newBuilder()
                            .setPut(PutRequest.newBuilder().setKey(key).setValue(value)))
                    .getError())
            .isZero();
      }
      for (RangeRequest.SortTarget target :
          List.of(RangeRequest.SortTarget.MOD, RangeRequest.SortTarget.VALUE)) {
        RangeRequest.Builder sorted =
            RangeRequest.newBuilder()
                .setKey(KeyRange.ZERO)
                .setRangeEnd(KeyRange.ZERO)
                .setSortTarget(target)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setLimit(2);
        assertThat(
                call.apply(
                        Command.newBuilder().setRange(RangeQuery.newBuilder().setRequest(sorted)))
                    .getRange()
                    .getResponse()
                    .getKvsList())
            .extracting(KeyValue::getValue)
            .containsExactly(value, value);
      }
      DeleteRangeRequest.Builder all =
          DeleteRangeRequest.newBuilder().setKey(KeyRange.ZERO).setRangeEnd(KeyRange.ZERO);
      assertThat(call.apply(Command.newBuilder().setDelete(all.clone().setPrevKv(true))).getError())
          .isEqualTo(EtcdError.TOO_LARGE.number());
      TxnRequest.Builder txn =
          TxnRequest.newBuilder()
              .addCompare(
                  Compare.newBuilder()
                      .setKey(KeyRange.ZERO)
                      .setRangeEnd(KeyRange.ZERO)
                      .setVersion(1))
              .addSuccess(RequestOp.newBuilder().setDelete(all));
      assertThat(
              call.apply(Command.newBuilder().setTxn(txn))
                  .getTxn()
                  .getResponses(0)
                  .getDelete()
                  .getDeleted())
          .isEqualTo(count);
    }
  }

  /** Its store writes straight to the index, because segments would only make the test slow. */
  private static ServiceHost hostOn(Index index) {
    SortedStore store =
        proxy(
            SortedStore.class,
            (self, method, given) -> {
              byte[] key = (byte[]) given[0];
              switch (method.getName()) {
                case "get":
                  return index.get(key);
                case "put", "delete":
                  boolean had = index.length(key) >= 0;
                  index.write(
                      List.of(new Change(key, given.length > 1 ? (byte[]) given[1] : null)));
                  return had;
                default:
                  try (Cursor cursor =
                      index.scan(key, (byte[]) given[1], method.getName().equals("scanBackward"))) {
                    Change next = cursor.next();
                    while (next != null
                        && ((SortedStore.Visitor) given[2]).visit(next.key(), next.value())) {
                      next = cursor.next();
                    }
                    return null;
                  }
              }
            });
    TestHost rest =
        new TestHost(
            Map.of(
                StoreParameters.QUOTA, "4GiB", ReservedParameters.STORE, ReservedParameters.DISK));
    return proxy(
        ServiceHost.class,
        (self, method, given) ->
            method.getName().equals("store") ? store : method.invoke(rest, given));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
