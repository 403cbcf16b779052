package dev.lockstep.apps.contract;

import static dev.lockstep.apps.contract.ContractClient.MAX_GAS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.fixtures.OrderingInvoker;
import dev.lockstep.cli.fixtures.SmallHeap;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Contracts run in a JVM whose heap is a quarter of the state on disk. */
@Tag("release")
@Timeout(300)
class SmallHeapTest {
  @Test
  void manyModulesAndAScanOfALargeStorage(@TempDir Path folder) throws Exception {
    byte[] token = DirectContracts.module("token");
    SmallHeap.run(folder, 32, heap -> run(heap, token));
  }

  private static void run(SmallHeap heap, byte[] token) throws Exception {
    ServiceHost host = heap.host(new TestHost(Map.of("contract.client-gas", "1000000000000")));
    ContractService service = new ContractService(host);
    service.setApprovals((statement, approval) -> true);
    TestContexts contexts = new TestContexts();
    OrderingInvoker invoker = command -> service.executeOrdered(command, contexts.ordered());
    ContractClient client = new ContractClient(invoker);
    client.setDeployers(Deployers.NONE.next(List.of(TestContexts.CLIENT)), new byte[0]);
    String address = deploy(client, token);
    // Written directly, because so many transfers would take minutes.
    heap.fill(i ->
        host.store()
            .put(
                Keys.join(Keys.storage(address), "%08000d".formatted(i).getBytes(UTF_8)),
                new byte[] {'1'}));
    SmallHeap.reload(service);
    for (int i = 0; i < 500; i++) {
      byte[] customSection = {0, 3, 0, (byte) (i >> 8), (byte) i};
      deploy(client, Keys.join(token, customSection));
    }
    assertThat(client.query(address, "{\"total\":{}}", MAX_GAS).kind())
        .isEqualTo(Result.Kind.OUT_OF_GAS);
    assertThat(
            client
                .execute(address, "{\"transfer\":{\"to\":\"c1-1\",\"amount\":9}}", MAX_GAS)
                .kind())
        .isEqualTo(Result.Kind.OK);
  }

  @Test
  void nestedMessagesWithBulkyResponses(@TempDir Path folder) throws Exception {
    byte[] relay = DirectContracts.module("relay");
    SmallHeap.run(folder, 40, heap -> nest(relay));
  }

  /** As a tree, each response takes about 50 times its length. */
  private static void nest(byte[] relay) {
    DirectContracts contracts = new DirectContracts(Map.of());
    contracts.upgradeTo(ContractService.VERSION);
    ContractClient client = contracts.as(DirectContracts.DEPLOYER);
    String code = client.store(relay).name();
    String bulk = "[" + ("[".repeat(50) + "]".repeat(50) + ",").repeat(1_200) + "0]";
    String address = client.instantiate(code, "{\"ok\":{}}", 0).name();
    for (int i = 0; i < 9; i++) {
      String response =
          """
          {"ok":{"messages":[{"id":1,"reply_on":"never","msg":{"wasm":{"execute":
          {"contract_addr":"%s","msg":"e30=","bulk":%s}}}}]}}\
          """
              .formatted(address, bulk);
      address = client.instantiate(code, response, 0).name();
    }
    assertThat(client.send(ContractMessage.execute(address, "{}"), 0).kind())
        .isEqualTo(Result.Kind.OK);
  }

  private static String deploy(ContractClient client, byte[] module) {
    Result made = client.instantiate(client.store(module).name(), "{\"supply\":9}", MAX_GAS);
    assertThat(made.kind()).isEqualTo(Result.Kind.OK);
    return made.name();
  }
}
