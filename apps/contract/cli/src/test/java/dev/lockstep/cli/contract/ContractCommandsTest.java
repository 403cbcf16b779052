package dev.lockstep.cli.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.Result;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContractCommandsTest extends GroupTest {
  private static final Path EXAMPLES = Path.of("..", "examples").toAbsolutePath();
  private static final String TOTAL = " {\"total\":{}}";

  private void start(String options) {
    group.ok("contract init @g --base-port " + group.basePort() + " " + options);
    group.ok("up @g");
  }

  private String deploy(String name, String message) {
    String hash = group.ok("contract store @g " + EXAMPLES.resolve(name + ".wasm")).strip();
    return group.ok("contract instantiate @g " + hash + " " + message).strip();
  }

  private static String transfer(String to, int amount) {
    return "{\"transfer\":{\"to\":\"" + to + "\",\"amount\":" + amount + "}}";
  }

  @Test
  void aTokenWithReceiptsAndEachMistakeInOneLine() throws IOException {
    start("--replicas 1 --ledger --parameter ledger.auditors=all");
    group.ok("client-cert @g bob --role writer");
    String store = "contract store @g/client-bob " + EXAMPLES.resolve("token.wasm");
    assertThat(group.refused(store)).contains("lockstep grant", "deploy");
    group.ok("contract deployers @g --add bob --propose @p");
    assertThat(group.approve("@g", "@p")).contains("deploy");
    group.ok("view @g submit @p");
    group.ok(store);
    assertThat(group.json("contract deployers @g").get("deployers")).hasSize(1);
    String token = deploy("token", "{\"supply\":10}");

    group.ok("contract execute @g " + token + " " + transfer("c1-2", 3) + " --receipt @receipt");
    group.ok("trust @g @trust.yaml");
    group.ok("ledger verify @receipt --trust @trust.yaml");
    assertThat(group.json("contract query @g " + token + TOTAL).at("/answer/total").asInt())
        .isEqualTo(10);

    assertThat(group.refused("contract execute @g " + token + " " + transfer("c1-2", 8)))
        .contains("too low", "Nothing has changed");
    assertThat(
            group.refused(
                "contract execute @g " + token + " " + transfer("c1-2", 1) + " --gas 9000"))
        .contains("out of gas", "contract limits");
    assertThat(group.refused("contract execute @g " + token + " {to:1}")).contains("not JSON");
    assertThat(group.refused("contract query @g k0" + TOTAL)).contains("no contract");
    assertThat(group.refused("contract store @g " + EXAMPLES.resolve("hostile.wat")))
        .contains("binary");
    Files.write(group.path("large.wasm"), new byte[900_000]);
    assertThat(group.refused("contract store @g @large.wasm")).contains("more than 819200 bytes");
    assertThat(group.ok("contract quota @g 10MiB")).contains("Quota: 10.0 MiB");
    contractPaysAndMigrates(token);
  }

  private void contractPaysAndMigrates(String token) throws IOException {
    String wallet = deploy("relay", "{\"ok\":{}} --admin client --label wallet");
    group.ok("contract execute @g " + token + " " + transfer(wallet, 4));
    String pay =
        "contract execute @g %s {\"ok\":{\"messages\":[{\"id\":0,\"reply_on\":\"never\",\"msg\":{\"wasm\":{\"execute\":{\"contract_addr\":\"%s\",\"msg\":\"%s\"}}}}]}}"
            .formatted(
                wallet,
                token,
                Base64.getEncoder()
                    .encodeToString(transfer("c1-2", 3).getBytes(StandardCharsets.UTF_8)));
    group.ok(pay);
    assertThat(group.refused(pay)).contains("too low");
    assertThat(group.ok("contract list @g")).contains(token, "wallet");
    group.ok("contract code @g 2 --out @copy.wasm");
    assertThat(group.path("copy.wasm")).hasSameBinaryContentAs(EXAMPLES.resolve("relay.wasm"));
    String migrate = "contract migrate @g " + wallet + " 2 {\"ok\":{}}";
    group.ok(migrate);
    group.ok("contract clear-admin @g " + wallet);
    assertThat(group.refused(migrate)).contains("no admin");
    assertThat(group.json("view @g show").findValue("request_timeout_us").asLong())
        .isEqualTo(2_250_000);
    assertThat(group.json("contract limits @g").path("call_gas").asLong()).isEqualTo(50_000_000);
    assertThat(group.refused("contract limits @g --call-gas 90000000")).contains("request timeout");
    assertThat(group.json("contract limits @g --call-gas 3000000").path("call_gas").asLong())
        .isEqualTo(3_000_000);
    group.ok("ledger mirror @g @mirror --commands");
    assertThat(group.ok("ledger audit @mirror --trust @trust.yaml"))
        .contains("entries are reproduced");
  }

  @Test
  void aGroupUnderVersion2KeepsItAndStoreNamesMissingCapabilities() throws IOException {
    group.ok("contract init @g --replicas 1 --base-port " + group.basePort());
    group.edit("g/cluster.yaml", text -> text.replaceFirst("(service-version\"?: \")3", "$12"));
    group.ok("up @g");
    group.ok("contract deployers @g --add client");
    Files.write(group.path("long.wasm"), exporting("n".repeat(300)));
    assertThat(group.refused("contract store @g @long.wasm")).contains("lockstep upgrade");
    group.ok("upgrade @g --yes");
    assertThat(group.run("contract store @g @long.wasm").err()).isEmpty();
    Files.write(group.path("needs.wasm"), exporting("requires_iterator", "requires_stargate"));
    assertThat(group.run("contract store @g @needs.wasm").err())
        .contains("WARNING", "stargate")
        .doesNotContain("iterator");
    assertThat(group.json("contract limits @g").path("call_gas").asLong()).isEqualTo(5_000_000);
  }

  /** The smallest contract, with further names for its first function. */
  private static byte[] exporting(String... names) {
    List<String> all =
        new ArrayList<>(List.of("interface_version_8", "allocate", "deallocate", "instantiate"));
    all.addAll(List.of(names));
    StringBuilder exports = new StringBuilder("%02x".formatted(all.size()));
    for (int i = 0; i < all.size(); i++) {
      exports
          .append(sized(HexFormat.of().formatHex(all.get(i).getBytes(StandardCharsets.UTF_8))))
          .append("00%02x".formatted(i < 4 ? i : 0));
    }
    return HexFormat.of()
        .parseHex(
            "0061736d01000000"
                + ("01" + sized("0460000060017f017f60017f0060037f7f7f017f"))
                + "030504000102030503010001"
                + ("07" + sized(exports.toString()))
                + ("0a" + sized("04" + "0300000b".repeat(4))));
  }

  private static String sized(String hex) {
    return "%02x%02x%s".formatted(hex.length() / 2 & 0x7f | 0x80, hex.length() / 2 >> 7, hex);
  }

  private ServiceProxy newClient(String name) throws IOException {
    return ClientFolders.connect(
        ClusterDirectory.open(group.path("g")).issueClient(name), Duration.ofSeconds(100));
  }

  private static CompletableFuture<Void> repeat(AtomicBoolean stop, Runnable call) {
    return CompletableFuture.runAsync(
        () -> {
          while (!stop.get()) {
            call.run();
          }
        },
        task -> new Thread(task).start());
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"heap", "disk"})
  @Timeout(600)
  void theTotalHoldsThroughFaultsAndTheAuditAgrees(String store) throws Exception {
    start("--ledger --parameter ledger.auditors=all --store " + store);
    group.ok("contract deployers @g --add client");
    String token = deploy("token", "{\"supply\":3000}");
    List<ServiceProxy> clients = new ArrayList<>();
    AtomicBoolean stop = new AtomicBoolean();
    AtomicInteger done = new AtomicInteger();
    try {
      try (ServiceProxy first =
          ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofSeconds(100))) {
        for (int i = 0; i < 30; i++) {
          clients.add(newClient("holder" + i));
          assertThat(
                  new ContractClient(first)
                      .execute(token, transfer(ClientNames.show(clients.get(i).id()), 100), 100_000)
                      .isOk())
              .isTrue();
        }
      }
      Random random = new Random(1);
      List<CompletableFuture<Void>> loads =
          clients.stream()
              .map(ContractClient::new)
              .map(client ->
                  repeat(
                      stop,
                      () -> {
                        String to = ClientNames.show(clients.get(random.nextInt(30)).id());
                        done.addAndGet(
                            client
                                    .execute(token, transfer(to, 1 + random.nextInt(150)), 100_000)
                                    .isOk()
                                ? 1
                                : 0);
                      }))
              .toList();
      Await.more("calls", 100, done::get);
      group.ok("down @g --replica 0");
      Await.more("calls", 100, done::get);
      group.delete("g/replica-0/data");
      group.ok("up @g");
      group.ok("view @g --timeout 150 replace 1");
      Await.more("calls", 100, done::get);
      stop.set(true);
      loads.forEach(CompletableFuture::join);
    } finally {
      stop.set(true);
      clients.forEach(ServiceProxy::close);
    }
    assertThat(group.ok("contract query @g " + token + TOTAL)).isEqualTo("{\"total\":3000}\n");
    group.ok("trust @g @trust.yaml");
    group.ok("ledger mirror @g @mirror --commands");
    assertThat(group.ok("ledger audit @mirror --trust @trust.yaml"))
        .contains("entries are reproduced");

    group.ok("down @g");
    group.ok("backup @g/replica-4 @backup --no-require-recent");
    loseData(0, 2, 3, 4);
    group.ok("restore @backup @g --forget-later-decisions --accept-unvouched");
    // All four replicas interpret every call of the load again, side by side in this JVM.
    group.ok("up @g --timeout 240");
    assertThat(group.ok("contract query @g " + token + TOTAL)).isEqualTo("{\"total\":3000}\n");
  }

  @Test
  @Tag("slow")
  void endlessLoopsDeposeNoLeader() throws Exception {
    start("");
    group.ok("contract deployers @g --add client");
    String hostile = deploy("hostile", "{}");
    String regency = group.json("status @g").findValues("regency").toString();
    AtomicBoolean stop = new AtomicBoolean();
    AtomicInteger exhausted = new AtomicInteger();
    try (ServiceProxy attacker = newClient("attacker")) {
      ContractClient client = new ContractClient(attacker);
      List<CompletableFuture<Void>> loads = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        loads.add(
            repeat(
                stop,
                () ->
                    exhausted.addAndGet(
                        client.execute(hostile, "\"a\"", ContractClient.MAX_GAS).kind()
                                == Result.Kind.OUT_OF_GAS
                            ? 1
                            : 0)));
      }
      while (exhausted.get() < 40) {
        // It waits behind ten endless calls, which four replicas run side by side in this JVM.
        group.ok("contract execute @g --timeout 120 " + hostile + " \"t\"");
      }
      stop.set(true);
      loads.forEach(CompletableFuture::join);
    } finally {
      stop.set(true);
    }
    assertThat(group.json("status @g").findValues("regency")).isNotEmpty().hasToString(regency);
  }
}
