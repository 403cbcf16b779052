package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Calls between contracts, with the contract that does what its message says. A test runs version 2
 * of the service until it upgrades. JSON here has single quotes.
 */
class MessagesTest {
  private static final String NOTHING = "{'ok':{}}";
  private static final String ME = "cab-1";

  private final DirectContracts group = new DirectContracts(Map.of("contract.storage", "20000B"));
  private final ContractClient client = group.as(DirectContracts.DEPLOYER);
  private final String token = group.deploy("token", "{\"supply\":100}");
  private String one;
  private String other;

  @BeforeEach
  void upgrade() {
    assertThat(client.limits()).isEmpty();
    group.microsPerCommand = 10_000_000;
    group.upgradeTo(2);
    client.store(DirectContracts.module("relay"));
    one = relay();
    other = relay();
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(json(text).getBytes(UTF_8));
  }

  private String relay() {
    return client.send(ContractMessage.instantiate("2", json(NOTHING), ME, "relay"), 0).name();
  }

  private void script(String contract, String text) {
    assertThat(client.send(ContractMessage.migrate(contract, "2", json(text)), 0).isOk()).isTrue();
  }

  private Result execute(String contract, String message) {
    return client.send(ContractMessage.execute(contract, json(message)), 0);
  }

  private static String wasm(String kind, String contract, String message) {
    return "{'wasm':{'%s':{'contract_addr':'%s','msg':'%s'}}}"
        .formatted(kind, contract, base64(message));
  }

  private static String sub(String replyOn, String body) {
    return "{'id':7,'payload':'cA==','reply_on':'%s','msg':%s}".formatted(replyOn, body);
  }

  private static String sending(String... messages) {
    return "{'ok':{'messages':[" + String.join(",", messages) + "]}}";
  }

  private String stored(String contract, String key) {
    return group.storage(contract).stream()
        .filter(each -> each.startsWith(key + "="))
        .findFirst()
        .map(each -> each.substring(key.length() + 1).replace('"', '\''))
        .orElse("");
  }

  @Test
  void contractPaysWithATokenOfVersionOneAndTheGasIsFixed() {
    assertThat(
            client
                .execute(
                    token,
                    json("{'transfer':{'to':'" + one + "','amount':50}}"),
                    ContractClient.MAX_GAS)
                .isOk())
        .isTrue();
    Result paid =
        execute(
            one,
            sending(
                sub("always", wasm("execute", token, "{'transfer':{'to':'c1-1','amount':7}}"))));
    assertThat(group.storage(token)).contains(one + "=43", "c1-1=7");
    assertThat(paid.gas()).isEqualTo(276_905);
    assertThat(client.contract(token).orElseThrow().code().id()).isOne();
    assertThat(client.queryWithGas(token, json("{'total':{}}"), 0).gas()).isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "never,true,true,false",
    "never,false,false,false",
    "success,true,true,true",
    "success,false,false,false",
    "error,true,true,false",
    "error,false,true,true",
    "always,true,true,true",
    "always,false,true,true"
  })
  void replyOnDecidesAndAFailureDropsItsLayer(
      String replyOn, boolean succeeds, boolean isOk, boolean replies) {
    Result result =
        execute(
            one,
            sending(sub(replyOn, wasm("execute", other, succeeds ? NOTHING : "{'error':'no'}"))));
    assertThat(result.isOk()).isEqualTo(isOk);
    assertThat(stored(one, "l").isEmpty()).isEqualTo(!isOk);
    assertThat(stored(one, "r").isEmpty()).isEqualTo(!replies);
    assertThat(stored(other, "i").contains(one)).isEqualTo(succeeds);
    assertThat(result.events().contains(other)).isEqualTo(succeeds);
  }

  @Test
  void replyHasEventsAndProtobufAndItsDataReplacesTheCallers() {
    script(one, "{'ok':{'data':'Ag=='}}");
    Result result =
        execute(
            one,
            sending(
                sub(
                    "success",
                    wasm(
                        "execute",
                        other,
                        "{'ok':{'data':'AQ==','attributes':[{'key':'b','value':' 1'},{'key':'a','value':''}]}}"))));
    assertThat(stored(one, "r").replace(other, "K").replaceFirst("used':\\d+", "used':N"))
        .isEqualTo(
            """
            {'id':7,'payload':'cA==','gas_used':N,'result':{'ok':{'events':[{'type':'execute','attributes':[{'key':'_contract_address','value':'K'}]},\
            {'type':'wasm','attributes':[{'key':'_contract_address','value':'K'},{'key':'a','value':''},{'key':'b','value':'1'}]}],'data':'CgEB',\
            'msg_responses':[{'type_url':'/cosmwasm.wasm.v1.MsgExecuteContractResponse','value':'CgEB'}]}}}\
            """);
    assertThat(result.data()).isEqualTo("Ag==");
    assertThat(
            execute(one, "{'ok':{'attributes':[{'key':'_contract_address','value':'x'}]}}").isOk())
        .isFalse();
  }

  @Test
  void messagesRunDepthFirstMayReenterAndQueriesSeeTheirWrites() {
    String back = sending(sub("never", wasm("execute", one, NOTHING)));
    String look = "{'wasm':{'raw':{'contract_addr':'" + one + "','key':'bA=='}}}";
    assertThat(
            execute(
                    one,
                    sending(
                        sub("never", wasm("execute", other, back)),
                        sub("never", wasm("execute", other, look))))
                .isOk())
        .isTrue();
    assertThat(stored(other, "q")).isEqualTo("{'ok':{'ok':'" + base64(NOTHING) + "'}}");
  }

  @Test
  void queriesThatCannotBeServedAreAnswers() {
    Map.of(
            "{'bank':{}}",
            "unsupported_request",
            "[[[[",
            "invalid_request",
            wasm("smart", "k1", "{}"),
            "no_such_contract",
            wasm("raw", other, ""),
            "{\"ok\":{\"ok\":\"\"}}",
            wasm("smart", token, "{'total':{}}"),
            base64("{'total':100}"))
        .forEach((request, answer) ->
            assertThat(client.query(one, json(request), 0).text()).contains(answer));
    assertThat(execute(one, wasm("smart", group.deploy("hostile", "{}"), "'j'")).isOk()).isTrue();
    assertThat(stored(one, "q")).contains("it wrote in a query");
  }

  @Test
  void endlessMessagesRepliesAndQueriesEnd() {
    script(one, sending(sub("never", wasm("execute", one, "{}"))));
    assertThat(execute(one, "{}").text()).contains("nested more than 10");
    script(one, sending(sub("error", "{'bank':{}}")));
    assertThat(execute(one, "{}").kind()).isEqualTo(Result.Kind.TRAPPED);
    script(one, wasm("smart", one, "{}"));
    assertThat(client.query(one, "{}", 0).text()).contains("too much memory");
  }

  @Test
  void gasLimitCapsAPart() {
    String endless = sub("error", wasm("execute", group.deploy("hostile", "{}"), "'a'"));
    assertThat(execute(one, sending(endless)).kind()).isEqualTo(Result.Kind.OUT_OF_GAS);
    assertThat(execute(one, sending(endless.replace("'id'", "'gas_limit':50000,'id'"))).isOk())
        .isTrue();
    assertThat(stored(one, "r")).contains("'gas_used':50000", "out of gas");
  }

  @Test
  void gasLimitIsInSdkGasFromVersion3() {
    group.upgradeTo(3);
    String endless = sub("error", wasm("execute", group.deploy("hostile", "{}"), "'a'"));
    Result capped = execute(one, sending(endless.replace("'id'", "'gas_limit':1000,'id'")));
    assertThat(capped.gas()).isBetween(1_217_000L, 1_500_000L);
    assertThat(stored(one, "r")).contains("'gas_used':1000,", "out of gas");
    String most = endless.replace("'id'", "'gas_limit':18446744073709551615,'id'");
    assertThat(client.send(ContractMessage.execute(one, json(sending(most))), 500_000).kind())
        .isEqualTo(Result.Kind.OUT_OF_GAS);
  }

  @ParameterizedTest
  @CsvSource({"2,3", "3,2"})
  void migrateSeesTheOldCodeFromVersion3(int version, int seen) {
    group.upgradeTo(version);
    client.store(Modules.askingInMigrate());
    String info = wasm("contract_info", one, "");
    assertThat(client.send(ContractMessage.migrate(one, "3", json(info)), 0).isOk()).isTrue();
    String answer = stored(one, json(info)).split("'")[5];
    assertThat(new String(Base64.getDecoder().decode(answer), UTF_8))
        .contains("\"code_id\":" + seen);
    ContractInfo after = client.contract(one).orElseThrow();
    assertThat(after.code().id()).isEqualTo(3);
    assertThat(after.storageBytes())
        .isGreaterThan(client.contract(other).orElseThrow().storageBytes());
  }

  @ParameterizedTest
  @CsvSource({"2,amount amount to to", "3,to amount to amount"})
  void onlyMessagesOfContractsHaveSortedAttributesFromVersion3(int version, String order) {
    group.upgradeTo(version);
    String attributes =
        "'attributes':[{'key':'to'},{'key':'amount'},{'key':'to'},{'key':'amount'}]";
    script(one, "{'ok':{" + attributes + "}}");
    String message = sub("success", wasm("execute", other, "{'ok':{" + attributes + "}}"));
    Result result = execute(one, "{'ok':{" + attributes + ",'messages':[" + message + "]}}");
    assertThat(String.join(" ", keys(result)).replace("_contract_address", "|"))
        .isEqualTo("| | %s | | amount amount to to | | %s".formatted(order, order));
    assertThat(keys(client.send(ContractMessage.migrate(one, "2", "{}"), 0)).get(0))
        .isEqualTo(version == 2 ? "_contract_address" : "code_id");
  }

  private static List<String> keys(Result result) {
    return Fields.parse(result.events()).findValuesAsText("key");
  }

  /** The stack of the executing thread must not decide a result. */
  @Test
  void messagesAndRepliesGo100DeepFromVersion3() throws Exception {
    group.upgradeTo(3);
    script(one, sending(sub("never", wasm("execute", one, "{}"))));
    FutureTask<Result> nested = new FutureTask<>(() -> execute(one, "{}"));
    new Thread(null, nested, "small stack", 1).start();
    assertThat(nested.get().text()).contains("nested more than 100 deep");
    script(
        one,
        sending(
            sub(
                "success",
                wasm("update_admin", one, "").replace("'msg'", "'admin':'" + one + "','msg'"))));
    client.send(ContractMessage.setAdmin(one, one), 0);
    Result chain = execute(one, "{}");
    assertThat(chain.text()).contains("nested more than 100 deep");
    assertThat(chain.gas()).isBetween(100 * 100_000L, 100 * 125_000L);
  }

  /** Each response stays on the heap while its messages run. */
  @Test
  void gasEndsDeepMessagesWithLongResponsesEarly() {
    group.upgradeTo(3);
    script(
        one,
        sending(sub("never", wasm("execute", one, "{}"))).replace("[", "[" + " ".repeat(15_000)));
    assertThat(client.send(ContractMessage.execute(one, "{}"), 25_000_000).kind())
        .isEqualTo(Result.Kind.OUT_OF_GAS);
  }

  @Test
  void offspringGetTheirOwnAddressesAndShareTheirRootsQuota() {
    String child =
        sub("never", "{'wasm':{'instantiate':{'code_id':2,'label':'child','msg':'e30='}}}");
    assertThat(execute(one, sending(child, child)).isOk()).isTrue();
    assertThat(client.contracts()).filteredOn(each -> each.creator().equals(one)).hasSize(2);
    assertThat(execute(one, sending(Collections.nCopies(16, child).toArray(String[]::new))).kind())
        .isEqualTo(Result.Kind.FULL);
  }

  @Test
  void oneContractGetsHalfTheQuotaAndCodeIsBounded() {
    ContractLimits next = new ContractLimits(1, 9_000_000, 9_000_000, 9_000_000, 1 << 30, 40_000);
    assertThat(client.setLimits(next, new byte[0])).isFalse();
    assertThat(client.setLimits(next, new byte[1])).isTrue();
    assertThat(client.setLimits(next, new byte[1])).isFalse();
    assertThat(client.store(DirectContracts.module("hostile")).kind()).isEqualTo(Result.Kind.FULL);
    assertThat(client.codes()).hasSize(2);
    client.quota().set(0, OptionalLong.of(200_000), statement -> new byte[1]);
    assertThat(execute(one, NOTHING + " ".repeat(101_000)).text()).contains("quota of 100000");
  }

  @Test
  void onlyTheAdminMigratesAndAFailedMigrationKeepsTheCode() {
    assertThat(group.as(new UUID(1, 1)).send(ContractMessage.migrate(one, "2", "{}"), 0).kind())
        .isEqualTo(Result.Kind.FORBIDDEN);
    assertThat(client.send(ContractMessage.migrate(one, "1", "{}"), 0).text())
        .contains("does not export migrate");
    assertThat(client.contract(one).orElseThrow().code().id()).isEqualTo(2);
    client.send(ContractMessage.setAdmin(one, other), 0);
    String migrate =
        sub("never", wasm("migrate", one, "{}").replace("'msg'", "'new_code_id':2,'msg'"));
    assertThat(execute(other, sending(migrate, sub("never", wasm("clear_admin", one, "")))).isOk())
        .isTrue();
    assertThat(stored(one, "i")).isEqualTo("{'sender':'" + other + "','old_migrate_version':null}");
    assertThat(execute(other, sending(migrate)).text()).contains("has no admin");
  }

  @Test
  void scanPaysForDeletedKeysAndSeesThoseOfADroppedLayer() {
    execute(token, "{'transfer':{'to':'" + one + "','amount':100}}");
    long before = client.queryWithGas(token, json("{'total':{}}"), 0).gas();
    assertThat(new Registry(group.host.store(), null).add(Keys.deletions(token), 10_000))
        .isEqualTo(10_001);
    assertThat(client.queryWithGas(token, json("{'total':{}}"), 0).gas())
        .isEqualTo(before + 20_000);
    String total = sub("never", wasm("execute", other, wasm("smart", token, "{'total':{}}")));
    String dropped =
        sending(
            sub("never", wasm("execute", token, "{'transfer':{'to':'c1-1','amount':100}}")),
            total,
            sub("never", "{}"));
    assertThat(execute(other, sending(sub("error", wasm("execute", one, dropped)), total)).isOk())
        .isTrue();
    assertThat(stored(other, "q")).contains(base64("{'total':100}"));
  }

  @Test
  void halfOfASurrogatePairNeverReachesAResult() {
    String half = "\\" + "ud83d";
    assertThat(execute(one, "{'ok':{'attributes':[{'key':'k','value':'" + half + "'}]}}").kind())
        .isEqualTo(Result.Kind.TRAPPED);
    assertThat(stored(one, "l")).isEmpty();
    String make =
        "{'wasm':{'instantiate':{'code_id':2,'label':'"
            + half
            + "','msg':'"
            + base64(NOTHING)
            + "'}}}";
    assertThat(execute(one, sending(sub("always", make))).isOk()).isTrue();
    assertThat(stored(one, "r")).contains("error", "label");
    String error = "{'error':'" + "a".repeat(999) + Character.toString(0x1F600) + "'}";
    assertThat(execute(one, sending(sub("never", wasm("execute", other, error)))).text())
        .contains("message 0");
    assertThat(execute(one, "{'error':'" + half + "'}").isOk()).isFalse();
  }
}
