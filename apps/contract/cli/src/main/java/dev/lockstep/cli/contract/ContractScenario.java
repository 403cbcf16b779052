package dev.lockstep.cli.contract;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.Result;
import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The token contract of the examples, in the growth benchmark. */
@NullMarked
public final class ContractScenario implements Scenario {
  private String address = "";

  /** Made by the service loader. */
  public ContractScenario() {}

  @Override
  public String name() {
    return "contract";
  }

  @Override
  public int size() {
    return 1000;
  }

  private static String transfer(int account) {
    return "{\"transfer\":{\"to\":\"c1-" + Integer.toHexString(account + 1) + "\",\"amount\":1}}";
  }

  private static Result accepted(Result result) {
    if (!result.isOk()) {
      throw new IllegalStateException(result.text());
    }
    return result;
  }

  @Override
  public void found(Rig rig) throws Exception {
    rig.init("contract init g --replicas=1 --parameter=contract.client-gas=1000000000");
    rig.lockstep("up g");
    try (InputStream token = ContractScenario.class.getResourceAsStream("token.wasm")) {
      Files.copy(Objects.requireNonNull(token), rig.folder().resolve("token.wasm"));
    }
    String hash = rig.lockstep("contract store g token.wasm");
    address = rig.lockstep("contract instantiate g " + hash + " {\"supply\":1000000000}");
  }

  /** The token deletes no account. */
  @Override
  public void resize(Rig rig, int from, int to) throws Exception {
    ContractClient client = new ContractClient(rig.proxy());
    for (int i = from; i < to; i++) {
      accepted(client.execute(address, transfer(i), ContractClient.GROUP_LIMIT));
    }
  }

  @Override
  public void measure(Rig rig, int size) throws Exception {
    ContractClient client = new ContractClient(rig.proxy());
    String balance = "{\"balance\":{\"address\":\"c1-1\"}}";
    rig.each("description", () -> client.contract(address));
    rig.each(
        "transfer",
        () -> accepted(client.execute(address, transfer(0), ContractClient.GROUP_LIMIT)));
    rig.each("balance", () -> accepted(client.query(address, balance, ContractClient.GROUP_LIMIT)));
    rig.calls(
        "transfer",
        Rig.Via.HTTP,
        i ->
            rig.http(
                "POST", "/v1/contracts/" + address + "/execute", transfer(Rig.spread(i, size))));
    rig.command("transfer", 1, "contract execute g " + address + " " + transfer(0));
    rig.steps("start", Rig.Via.COMMAND, 1, rig::down, () -> rig.lockstep("up g"));
  }
}
