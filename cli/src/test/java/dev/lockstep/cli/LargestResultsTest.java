package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.api.Invoker;
import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.Result;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.shards.ShardCommands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.OrderingInvoker;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.echo.EchoService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.services.map.BftMapList;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Many clients ask at once for a service's longest results, more than its heap holds. The replica
 * goes on, and starts again from that log. The other services have only short results, apart from
 * the databases, whose own tests fill their heaps.
 */
@Tag("slow")
class LargestResultsTest extends GroupTest {
  private static final int HEAP_MIB = 128;
  private static final long ASKED_BYTES = 2L * HEAP_MIB << 20;
  private static final int CLIENTS = 8;
  private static final int PART_BYTES = 90_000;
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  private byte[] query = {};
  private int resultBytes;

  /** Secrets need four replicas. The others run in this JVM. */
  private final List<ServingCommand> others = new ArrayList<>();

  @AfterEach
  void stopOthers() {
    others.forEach(ServingCommand::close);
  }

  @ParameterizedTest
  @CsvSource({
    "kv, init, --service kv",
    "kv, init --store disk, --service kv",
    "kv, init --ledger, --service kv",
    "map, init, --service map",
    "echo, init, --service echo",
    "etcd, etcd init --heap 128MiB, ''",
    "shards, shards init-group, ''",
    "contract, contract init --heap 128MiB, ''",
    "secret, secret init --heap 128MiB, ''"
  })
  void aSmallHeapOutlivesThem(String service, String init, String options) throws Exception {
    int faults = service.equals("secret") ? 1 : 0;
    group.ok(init + " @g --faults " + faults + " --base-port " + group.basePort());
    group.edit(
        "g/cluster.yaml",
        text -> text.replaceFirst("reply-cache-bytes: \\d+ \\w+", "reply-cache-bytes: 8 MiB"));
    for (int id = 1; id <= 3 * faults; id++) {
      others.add(
          ServingCommand.onThread(group.path(""), group.arguments("replica @g/replica-" + id)));
    }
    try (ServingCommand replica = start(options)) {
      findLongest(service);
      assertThat(resultBytes).isGreaterThan(60_000);
      flood();
      assertAnswers(replica);
    }
    try (ServingCommand replica = start(options)) {
      assertAnswers(replica);
    }
  }

  private ServingCommand start(String options) throws Exception {
    ServingCommand replica =
        ServingCommand.inJvm(
            group.path(""),
            List.of("-Xmx" + HEAP_MIB + "m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError"),
            group.arguments("replica @g/replica-0 " + options));
    replica.await("(peers at)");
    return replica;
  }

  private ServiceProxy connect(String folder) throws IOException {
    return ClientFolders.connect(ClientFolders.open(group.path(folder)), PATIENCE);
  }

  private void assertAnswers(ServingCommand replica) throws IOException {
    assertThat(replica.output()).doesNotContain("OutOfMemoryError");
    try (ServiceProxy proxy = connect("g")) {
      assertThat(proxy.invokeOrdered(query).length).isGreaterThan(resultBytes / 2);
    }
  }

  private void findLongest(String service) throws IOException {
    try (ServiceProxy proxy = connect("g")) {
      OrderingInvoker noting =
          command -> {
            byte[] result = proxy.invokeOrdered(command);
            if (result.length > resultBytes) {
              resultBytes = result.length;
              query = command;
            }
            return result;
          };
      switch (service) {
        case "kv" -> range(noting);
        case "map" -> table(noting);
        case "echo" -> noting.invokeOrdered(EchoService.request(16, EchoService.REPLY_BYTES_MAX));
        case "etcd" -> etcdRange(noting);
        case "shards" -> {
          group.ok("shards init @s --group g=@g");
          range(ShardCommands.around(noting));
        }
        case "contract" -> module(noting);
        default -> {
          SecretClient secrets = new SecretClient(proxy, noting, PATIENCE);
          secrets.put("s", new byte[SecretClient.MAX_VALUE_BYTES], List.of());
          secrets.get("s");
        }
      }
    }
  }

  private static void range(Invoker invoker) {
    KeyValueStore store = new KeyValueStore(invoker);
    for (byte i = 0; i < 12; i++) {
      store.put(new byte[] {i}, new byte[PART_BYTES]);
    }
    store.range(Optional.empty(), Optional.empty(), 100);
  }

  private static void table(Invoker invoker) {
    BftMapList tables = new BftMapList(invoker);
    tables.set("t", List.of());
    for (int i = 0; i < 12; i++) {
      tables.putEntry("t", "x".repeat(PART_BYTES));
    }
    tables.entries("t", 0, 100);
  }

  private static void etcdRange(Invoker invoker) {
    for (int i = 10; i < 22; i++) {
      PutRequest.Builder put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("" + i))
              .setValue(ByteString.copyFrom(new byte[PART_BYTES]));
      invoker.invokeOrdered(Command.newBuilder().setPut(put).build().toByteArray());
    }
    RangeRequest.Builder digits =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("0"))
            .setRangeEnd(ByteString.copyFromUtf8(":"));
    invoker.invokeOrdered(
        Command.newBuilder()
            .setRange(RangeQuery.newBuilder().setRequest(digits))
            .build()
            .toByteArray());
  }

  /** A custom section of 2^16 bytes makes the module long. */
  private void module(Invoker invoker) throws IOException {
    group.ok("contract deployers @g --add client");
    byte[] token = Files.readAllBytes(Path.of("../apps/contract/examples/token.wasm"));
    byte[] head = {0, (byte) 0x80, (byte) 0x80, 4, 1, 'x'};
    byte[] module = ByteBuffer.allocate(token.length + 4 + (1 << 16)).put(token).put(head).array();
    ContractClient contracts = new ContractClient(invoker);
    Result stored = contracts.store(module);
    assertThat(stored.isOk()).as(stored.text()).isTrue();
    contracts.module(stored.name());
  }

  /** The first client has all rights, and the others have those that everybody has. */
  private void flood() throws IOException {
    List<ServiceProxy> clients = new ArrayList<>();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        group.ok("client-cert @g n" + i);
        ServiceProxy other = connect("g/client-n" + i);
        if (other.invokeOrdered(query).length < resultBytes / 2) {
          other.close();
          other = connect("g");
        }
        clients.add(other);
        for (int warming = 0; warming < 10; warming++) {
          other.invokeOrdered("short results make long bundles".getBytes(UTF_8));
        }
      }
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (int i = 0; i < ASKED_BYTES / resultBytes; i++) {
        calls.add(
            clients.get(i % CLIENTS).invokeOrderedAsync(query).handle((result, failure) -> 0));
      }
      calls.forEach(CompletableFuture::join);
      for (int i = 0; i < ASKED_BYTES / resultBytes; i++) {
        calls.add(clients.get(i % CLIENTS).invokeUnorderedAsync(query).thenApply(result -> 0));
      }
      calls.forEach(CompletableFuture::join);
    } finally {
      clients.forEach(ServiceProxy::close);
    }
  }
}
