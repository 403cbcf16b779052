package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The results and the gas that each version of the service must give on every machine. */
final class RecordedResults {
  private RecordedResults() {}

  /** Prints the content of {@code results-N.txt} for the version N. */
  public static void main(String[] args) {
    compute(Integer.parseInt(args[0])).forEach(System.out::println);
  }

  static List<String> compute(int version) {
    DirectContracts group = new DirectContracts(Map.of());
    group.upgradeTo(version);
    ContractClient client = group.as(DirectContracts.DEPLOYER);
    List<String> lines = new ArrayList<>();
    String token = group.deploy("token", "{\"supply\":1000}");
    for (String amount : List.of("5", "5000", "-1")) {
      Result result =
          client.execute(
              token,
              "{\"transfer\":{\"to\":\"c1-2\",\"amount\":" + amount + "}}",
              ContractClient.MAX_GAS);
      lines.add(line("transfer " + amount, result, group.storage(token)));
    }
    String hostile = group.deploy("hostile", "{}");
    for (char way = 'a'; way <= 't'; way++) {
      Result result = client.execute(hostile, "\"" + way + "\"", 400_000);
      lines.add(line("hostile " + way, result, group.storage(hostile)));
    }
    lines.add(token + " " + hostile);
    if (version > 1) {
      addMessages(group, hostile, lines);
    }
    return lines;
  }

  /** The calls in which versions 2 and 3 differ. */
  private static void addMessages(DirectContracts group, String hostile, List<String> lines) {
    ContractClient client = group.as(DirectContracts.DEPLOYER);
    String code = client.store(DirectContracts.module("relay")).name();
    String asking = client.store(Modules.askingInMigrate()).name();
    String relay = client.send(ContractMessage.instantiate(code, "{}", "cab-1", ""), 0).name();
    String attributes = "{\"ok\":{\"attributes\":[{\"key\":\"b\"},{\"key\":\"a\"}]}}";
    String info = "{\"wasm\":{\"contract_info\":{\"contract_addr\":\"" + relay + "\"}}}";
    for (ContractMessage message :
        List.of(
            ContractMessage.migrate(relay, code, attributes),
            ContractMessage.execute(relay, sending(relay, attributes, "always", null)),
            ContractMessage.execute(relay, sending(hostile, "\"a\"", "error", 100)),
            ContractMessage.execute(relay, sending(hostile, "\"b\"", "error", 100_000)),
            ContractMessage.migrate(relay, code, sending(relay, "{}", "never", null)),
            ContractMessage.execute(relay, "{}"),
            ContractMessage.migrate(relay, asking, info))) {
      Result result = client.send(message, 0);
      String all = result + " " + group.storage(relay) + client.contract(relay);
      lines.add(
          message.kind()
              + ": "
              + result.kind()
              + " "
              + result.gas()
              + " "
              + Programs.hash(all.getBytes(UTF_8)));
    }
  }

  private static String sending(String address, String json, String replyOn, Object gasLimit) {
    return """
    {"ok":{"messages":[{"id":1,"reply_on":"%s","gas_limit":%s,\
    "msg":{"wasm":{"execute":{"contract_addr":"%s","msg":"%s"}}}}]}}\
    """
        .formatted(replyOn, gasLimit, address, Fields.base64(json.getBytes(UTF_8)));
  }

  private static String line(String call, Result result, List<String> storage) {
    return call + ": " + result.kind() + " " + result.gas() + " " + result.text() + " " + storage;
  }
}
