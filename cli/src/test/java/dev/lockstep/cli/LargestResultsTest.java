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
import dev.lockstep.apps.ledger.Entry;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.TimeWindow;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.shards.ShardCommands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.OrderingInvoker;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.fabric.deliver.Wire;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.sample.SampleNetwork;
import dev.lockstep.services.echo.EchoService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.testsupport.Await;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Many clients ask at once for a service's longest results, more than its heap holds. The replica
 * goes on, and starts again from that log. The other services have only short results.
 */
@Tag("slow")
class LargestResultsTest extends GroupTest {
  private static final int HEAP_MIB = 128;
  private static final long ASKED_BYTES = 2L * HEAP_MIB << 20;
  private static final int CLIENTS = 8;
  private static final int PART_BYTES = 90_000;
  private static final int COMMAND_BYTES = 500_000;
  private static final int ENVELOPE_BYTES = 10_000_000;
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  private byte[] query = {};
  private int resultBytes;

  /** Secrets and Fabric need four replicas. */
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
    "secret, secret init --heap 128MiB, ''",
    "notary, notary init --heap 128MiB, ''"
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

  @Test
  void aLedgerOutlivesItsAuditors() throws Exception {
    group.init("--faults 0 --ledger --parameter ledger.auditors=all --request-bytes 1MiB");
    try (ServingCommand replica = start("--service kv");
        ServiceProxy proxy = connect("g")) {
      LedgerClient ledger = new LedgerClient(proxy);
      new KeyValueStore(ledger).put(new byte[1], new byte[COMMAND_BYTES]);
      Entry entry = ledger.entry(0);
      List<ServiceProxy> auditors = new ArrayList<>();
      try {
        for (int i = 0; i < CLIENTS; i++) {
          group.ok("client-cert @g n" + i + " --role writer");
          auditors.add(connect("g/client-n" + i));
        }
        assertThat(
                atOnce(
                    (int) (ASKED_BYTES / COMMAND_BYTES),
                    i -> new LedgerClient(auditors.get(i % CLIENTS)).command(entry).isPresent()))
            .contains(true);
      } finally {
        auditors.forEach(ServiceProxy::close);
      }
      assertThat(ledger.command(entry)).isPresent();
      assertThat(replica.output()).doesNotContain("OutOfMemoryError");
    }
  }

  /** A query may be refused for lack of memory, but only while others run. */
  @Test
  void aDatabaseOutlivesThem() throws Exception {
    group.ok("sql init @g --faults 0 --base-port " + group.basePort());

    try (ServingCommand replica = start("sql replica @g/replica-0", 2 * HEAP_MIB)) {
      Await.until("it serves", () -> group.run("status @g").code() == 0);
      List<String> outcomes = atOnce(4 * CLIENTS, i -> longestQuery());
      assertThat(replica.output()).doesNotContain("OutOfMemoryError");
      assertThat(outcomes).isSubsetOf("300 rows", "53200");
      assertThat(longestQuery()).isEqualTo("300 rows");
    } finally {
      // The killed replica has left its server, which a new start ends.
      PostgresServer.start(group.path("g/replica-0/database"), 0, "C.UTF-8").close();
    }
  }

  /** Returns how many rows it had, or its SQLState. */
  private String longestQuery() {
    try (Connection connection = DriverManager.getConnection("jdbc:lockstep:" + group.path("g"));
        ResultSet rows =
            connection
                .createStatement()
                .executeQuery("select repeat('x', 100000) || x from generate_series(1, 300) x")) {
      int count = 0;
      while (rows.next()) {
        count++;
      }
      return count + " rows";
    } catch (SQLException e) {
      return e.getSQLState().equals("53200") ? "53200" : e.toString();
    }
  }

  @Test
  void anOrderingNodeOutlivesItsReaders() throws Exception {
    SampleNetwork network = SampleNetwork.write(group.path("network"), 4, List.of(1));
    Path orderer = network.orderers().get(0);
    group.ok(
        "fabric init @g --msp-id OrdererMSP --genesis %s --orderer %s --base-port %d"
            .formatted(
                network.genesis().get(0),
                network.orderers().stream().map(Path::toString).collect(Collectors.joining(",")),
                group.basePort()));
    for (int id = 1; id <= 3; id++) {
      others.add(start("fabric node @g/replica-" + id, 2 * HEAP_MIB));
    }
    Envelopes envelopes =
        new Envelopes(
            MspFolder.signer(network.client(), SampleNetwork.CLIENTS), SampleNetwork.channel(1));
    ManagedChannel connection =
        Grpc.newChannelBuilder(
                "localhost:" + (group.basePort() + 4),
                TlsChannelCredentials.newBuilder()
                    .trustManager(orderer.resolve("tls/ca.crt").toFile())
                    .build())
            .maxInboundMessageSize(2 * ENVELOPE_BYTES)
            .build();
    try (ServingCommand node = start("fabric node @g/replica-0", 2 * HEAP_MIB)) {
      node.await("(?s)ready.*(ready)");
      for (int i = 0; i < 2; i++) {
        byte[] answer =
            ClientCalls.blockingUnaryCall(
                connection,
                Wire.BROADCAST,
                CallOptions.DEFAULT,
                envelopes.message(i, ENVELOPE_BYTES).toByteArray());
        assertThat(BroadcastResponse.parseFrom(answer).getStatus()).isEqualTo(Status.SUCCESS);
      }
      Await.until("all blocks are there", () -> deliver(connection, envelopes).equals("2 blocks"));
      List<String> outcomes = atOnce(5 * CLIENTS, i -> deliver(connection, envelopes));
      assertThat(node.output()).doesNotContain("OutOfMemoryError");
      assertThat(outcomes).contains("2 blocks").isSubsetOf("2 blocks", "RESOURCE_EXHAUSTED");
      assertThat(deliver(connection, envelopes)).isEqualTo("2 blocks");
    } finally {
      connection.shutdownNow();
    }
  }

  /** Returns how many large blocks came, or why the stream failed. A slow reader may lose it. */
  private static String deliver(ManagedChannel connection, Envelopes envelopes) {
    try {
      Iterator<Wire.Message> blocks =
          ClientCalls.blockingServerStreamingCall(
              connection,
              Wire.DELIVER,
              CallOptions.DEFAULT.withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS),
              envelopes.storedBlocks(1, ByteString.EMPTY).toByteArray());
      int count = 0;
      while (blocks.hasNext()) {
        count += blocks.next().body().length > ENVELOPE_BYTES ? 1 : 0;
      }
      return count + " blocks";
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode().name();
    }
  }

  private static <T> List<T> atOnce(int count, IntFunction<T> call) {
    List<CompletableFuture<T>> calls =
        IntStream.range(0, count)
            .mapToObj(i ->
                CompletableFuture.supplyAsync(
                    () -> call.apply(i), task -> new Thread(task).start()))
            .toList();
    return calls.stream().map(CompletableFuture::join).toList();
  }

  private ServingCommand start(String options) throws Exception {
    ServingCommand replica = start("replica @g/replica-0 " + options, HEAP_MIB);
    replica.await("(peers at)");
    return replica;
  }

  private ServingCommand start(String command, int heapMib, String... javaOptions)
      throws IOException {
    List<String> options = new ArrayList<>(List.of(javaOptions));
    options.addAll(
        List.of("-Xmx" + heapMib + "m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError"));
    return ServingCommand.inJvm(group.path(""), options, group.arguments(command));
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
        case "notary" -> conflict(noting);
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

  /** The second transaction is told of each state that the first has consumed. */
  private static void conflict(Invoker invoker) {
    List<StateRef> states =
        IntStream.range(0, Transaction.MAX_STATES).mapToObj(i -> new StateRef(id(0), i)).toList();
    for (int id = 1; id <= 2; id++) {
      invoker.invokeOrdered(
          new Transaction(id(id), states, List.of(), TimeWindow.ALWAYS).command());
    }
  }

  private static TxId id(int number) {
    return TxId.parse("%064x".formatted(number));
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

  /**
   * The first client has all rights, and the others have those that everybody has. Long requests
   * come from few clients, because this heap is too small for the request budgets of many.
   */
  private void flood() throws IOException {
    int count = query.length < PART_BYTES ? CLIENTS : 2;
    List<ServiceProxy> clients = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        group.ok("client-cert @g n" + i + " --role writer");
        ServiceProxy other = connect("g/client-n" + i);
        if (other.invokeOrdered(query).length < resultBytes / 2) {
          other.close();
          other = connect("g");
        }
        clients.add(other);
        for (int warming = 0; warming < 10 && query.length < PART_BYTES; warming++) {
          other.invokeOrdered("short results make long bundles".getBytes(UTF_8));
        }
      }
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (int i = 0; i < ASKED_BYTES / resultBytes; i++) {
        calls.add(clients.get(i % count).invokeOrderedAsync(query).handle((result, failure) -> 0));
      }
      calls.forEach(CompletableFuture::join);
      for (int i = 0; i < ASKED_BYTES / resultBytes; i++) {
        calls.add(clients.get(i % count).invokeUnorderedAsync(query).thenApply(result -> 0));
      }
      calls.forEach(CompletableFuture::join);
    } finally {
      clients.forEach(ServiceProxy::close);
    }
  }
}
