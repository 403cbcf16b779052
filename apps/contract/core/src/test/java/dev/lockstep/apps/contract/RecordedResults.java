package dev.lockstep.apps.contract;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The results and the gas that version 1 of the rules must give on every machine. */
final class RecordedResults {
  private RecordedResults() {}

  /** Prints the content of {@code results-1.txt}. */
  public static void main(String[] args) {
    compute().forEach(System.out::println);
  }

  static List<String> compute() {
    DirectContracts group = new DirectContracts(Map.of());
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
    return lines;
  }

  private static String line(String call, Result result, List<String> storage) {
    return call + ": " + result.kind() + " " + result.gas() + " " + result.text() + " " + storage;
  }
}
