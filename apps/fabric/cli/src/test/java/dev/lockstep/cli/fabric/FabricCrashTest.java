package dev.lockstep.cli.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.fabric.ledger.LedgerReader;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.verify.ChainVerifier;
import dev.lockstep.testsupport.Await;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.AtomicBroadcastGrpc;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An ordering service of processes under load, whose parts are killed: a follower, the leader, a
 * frontend, everything at once. Nothing that was answered SUCCESS is lost or there twice.
 */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FabricCrashTest {
  private static final Path DATA =
      Path.of("../core/src/test/resources/fabric").toAbsolutePath().normalize();
  private static final String CHANNEL = "raftsig10";

  /** Added while the service runs. */
  private static final String JOINED = "raftsig100";

  private static final int MORE = 50;
  private static final long PAUSE_MILLIS = 25;

  @TempDir Path temp;
  private Path folder;
  private final List<Client> clients = new ArrayList<>();

  @AfterEach
  void end() {
    clients.forEach(Client::end);
    if (folder != null && Files.exists(folder)) {
      run("down", folder.toString());
    }
  }

  private static String run(String... words) {
    StringWriter out = new StringWriter();
    int code =
        Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out)).execute(words);
    assertThat(code).as(String.join(" ", words) + "\n" + out).isZero();
    return out.toString();
  }

  private void up() {
    run("up", folder.toString(), "--timeout", "300");
  }

  private ProcessHandle process(String name) throws Exception {
    String pid = Files.readString(folder.resolve(name).resolve("process.pid")).split(" ")[0];
    return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
  }

  private void kill(String... names) throws Exception {
    List<ProcessHandle> victims = new ArrayList<>();
    for (String name : names) {
      victims.add(process(name));
    }
    victims.forEach(ProcessHandle::destroyForcibly);
    for (ProcessHandle victim : victims) {
      victim.onExit().get(1, TimeUnit.MINUTES);
    }
  }

  /** One who broadcasts, and connects again when that ends. */
  private final class Client {
    private final int port;
    private final String channel;
    private final Envelopes make;
    private final Set<Long> answered = ConcurrentHashMap.newKeySet();
    private final AtomicLong numbers;
    private final Thread thread = new Thread(this::work);
    private volatile boolean over;

    Client(int port, String channel, long from) throws Exception {
      this.port = port;
      this.channel = channel;
      numbers = new AtomicLong(from);
      make =
          new Envelopes(
              MspFolder.signer(
                  DATA.resolve(
                      "crypto/peerOrganizations/org1.example.com/users/User1@org1.example.com/msp"),
                  "Org1MSP"),
              channel);
      thread.start();
    }

    private void work() {
      while (!over) {
        try {
          session();
        } catch (InterruptedException e) {
          return;
        } catch (Exception e) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
      }
    }

    private void session() throws Exception {
      ManagedChannel connection =
          NettyChannelBuilder.forAddress("localhost", port)
              .sslContext(
                  GrpcSslContexts.forClient()
                      .trustManager(
                          DATA.resolve(
                                  "crypto/ordererOrganizations/ord.example.com/orderers/"
                                      + "orderer1.ord.example.com/tls/ca.crt")
                              .toFile())
                      .build())
              .build();
      ArrayDeque<Long> unanswered = new ArrayDeque<>();
      Semaphore room = new Semaphore(20);
      boolean[] ended = new boolean[1];
      try {
        StreamObserver<Envelope> requests =
            AtomicBroadcastGrpc.newStub(connection)
                .broadcast(
                    new StreamObserver<BroadcastResponse>() {
                      @Override
                      public void onNext(BroadcastResponse response) {
                        synchronized (unanswered) {
                          long number = unanswered.remove();
                          if (response.getStatus() == Status.SUCCESS) {
                            answered.add(number);
                          }
                        }
                        room.release();
                      }

                      @Override
                      public void onError(Throwable t) {
                        ended[0] = true;
                        room.release(1000);
                      }

                      @Override
                      public void onCompleted() {
                        ended[0] = true;
                        room.release(1000);
                      }
                    });
        while (!over && !ended[0]) {
          room.acquire();
          Thread.sleep(PAUSE_MILLIS);
          long number = numbers.incrementAndGet();
          Envelope envelope = make.message(number, 100);
          synchronized (unanswered) {
            unanswered.add(number);
          }
          requests.onNext(envelope);
        }
      } finally {
        connection.shutdownNow();
      }
    }

    void end() {
      over = true;
      thread.interrupt();
    }
  }

  private long answered(String channel) {
    return clients.stream()
        .filter(client -> client.channel.equals(channel))
        .mapToLong(client -> client.answered.size())
        .sum();
  }

  /** All clients are answered. */
  private void goesOn(String after) throws Exception {
    goesOn(after, clients);
  }

  private static void goesOn(String after, List<Client> withFrontends) throws Exception {
    for (Client client : withFrontends) {
      Await.more("answers on " + client.channel + " after " + after, MORE, client.answered::size);
    }
  }

  private List<Block> chain(String frontend, String channel) throws Exception {
    List<Block> blocks = new ArrayList<>();
    LedgerReader.read(
        folder.resolve(frontend).resolve("blocks").resolve(channel),
        block -> blocks.add(Block.parseFrom(block.bytes())));
    return blocks;
  }

  /** Returns the base port. */
  private int startUnderLoad() throws Exception {
    folder = temp.resolve("orderer");
    List<String> orderers = new ArrayList<>();
    for (int i = 1; i <= 4; i++) {
      orderers.add(
          DATA.resolve(
                  "crypto/ordererOrganizations/ord.example.com/orderers/orderer"
                      + i
                      + ".ord.example.com")
              .toString());
    }
    int port = TestGroup.freePorts();
    run(
        "fabric",
        "init",
        folder.toString(),
        "--genesis",
        DATA.resolve("genesis/" + CHANNEL + ".block").toString(),
        "--orderer",
        String.join(",", orderers),
        "--base-port",
        String.valueOf(port),
        "--durability",
        "memory",
        "--separate-frontends");
    // Two frontends are enough.
    for (int i = 2; i < 4; i++) {
      Files.delete(folder.resolve("frontend-" + i).resolve("frontend.yaml"));
    }
    up();
    clients.add(new Client(port + 4, CHANNEL, 0));
    clients.add(new Client(port + 14, CHANNEL, 1_000_000_000L));
    goesOn("the start");
    return port;
  }

  private void endClients() throws InterruptedException {
    clients.forEach(Client::end);
    for (Client each : clients) {
      each.thread.join();
    }
  }

  private void roll() throws Exception {

    List<ProcessHandle> before =
        List.of(process("replica-0"), process("replica-3"), process("frontend-1"));
    run("roll", folder.toString());
    assertThat(before).noneMatch(ProcessHandle::isAlive);
    goesOn("a roll");
  }

  @Test
  void whatWasAnsweredSurvivesEverything() throws Exception {
    int port = startUnderLoad();
    roll();

    kill("replica-3");
    goesOn("the end of a follower");
    up();
    kill("replica-0");
    goesOn("the end of the leader");
    up();
    kill("frontend-0");
    goesOn("the end of a frontend", clients.subList(1, 2));
    up();
    goesOn("its return");
    run(
        "fabric",
        "join",
        folder.toString(),
        "--genesis",
        DATA.resolve("genesis/" + JOINED + ".block").toString(),
        "--admin",
        DATA.resolve("crypto/ordererOrganizations/ord.example.com/users/Admin@ord.example.com/msp")
            .toString());
    clients.add(new Client(port + 4, JOINED, 2_000_000_000L));
    goesOn("another channel was added");
    kill("replica-2");
    up();
    goesOn("the restart of a node with an added channel");
    kill("replica-0", "replica-1", "replica-2", "replica-3", "frontend-0", "frontend-1");
    up();
    goesOn("the end of everything");

    // A frontend may start with nothing at any time.
    kill("frontend-1");
    try (Stream<Path> files = Files.walk(folder.resolve("frontend-1/blocks"))) {
      for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    up();
    goesOn("the return of a frontend without blocks");

    endClients();
    check(CHANNEL);
    check(JOINED);
  }

  private void check(String channel) throws Exception {
    Await.until(
        "all that was answered is in both chains",
        () -> missing("frontend-0", channel) == 0 && missing("frontend-1", channel) == 0);
    Await.until(
        "both chains are as long",
        () -> chain("frontend-0", channel).size() == chain("frontend-1", channel).size());
    List<Block> one = chain("frontend-0", channel);
    List<Block> other = chain("frontend-1", channel);
    assertThat(one.stream().map(FabricCrashTest::ordered).toList())
        .isEqualTo(other.stream().map(FabricCrashTest::ordered).toList());
    ChainVerifier verifier = new ChainVerifier(one.get(0));
    for (Block block : one.subList(1, one.size())) {
      assertThat(verifier.append(block)).isEmpty();
    }
    assertThat(count(one).values()).as("nothing is there twice").allMatch(times -> times == 1);
    System.out.printf(
        "[measured] %s: %d blocks, %d envelopes answered SUCCESS, %d in the chain%n",
        channel, one.size(), answered(channel), count(one).size());
  }

  /** What must be the same everywhere; which signatures a frontend got first may differ. */
  private static Block ordered(Block block) {
    return block.toBuilder().clearMetadata().build();
  }

  private static Map<Long, Integer> count(List<Block> chain) {
    Map<Long, Integer> count = new HashMap<>();
    for (Block block : chain.subList(1, chain.size())) {
      for (ByteString envelope : block.getData().getDataList()) {
        count.merge(Envelopes.number(envelope), 1, Integer::sum);
      }
    }
    return count;
  }

  private long missing(String frontend, String channel) throws Exception {
    Set<Long> there = count(chain(frontend, channel)).keySet();
    return clients.stream()
        .filter(client -> client.channel.equals(channel))
        .flatMap(client -> client.answered.stream())
        .filter(number -> !there.contains(number))
        .count();
  }
}
