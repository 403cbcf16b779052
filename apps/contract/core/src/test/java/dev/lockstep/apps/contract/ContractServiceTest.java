package dev.lockstep.apps.contract;

import static dev.lockstep.apps.contract.ContractClient.MAX_GAS;
import static dev.lockstep.apps.contract.DirectContracts.DEPLOYER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.contract.Result.Kind;
import dev.lockstep.apps.contract.wasm.Trap;
import dev.lockstep.services.command.Remote;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContractServiceTest {
  private static final UUID OTHER = new UUID(0xab, 2);

  private DirectContracts group = new DirectContracts(Map.of());

  private Result transfer(String token, String to, int amount) {
    return group
        .as(DEPLOYER)
        .execute(
            token, "{\"transfer\":{\"to\":\"" + to + "\",\"amount\":" + amount + "}}", MAX_GAS);
  }

  @Test
  void onlyNamedClientsStoreCodeAndAnApprovalCountsOnce() {
    ContractClient other = group.as(OTHER);
    byte[] module = DirectContracts.module("token");
    assertThat(other.store(module).kind()).isEqualTo(Kind.FORBIDDEN);
    Deployers both = other.deployers().next(List.of(DEPLOYER, OTHER));
    assertThat(other.setDeployers(both, new byte[0])).isFalse();
    assertThat(other.setDeployers(both, new byte[1])).isTrue();
    assertThat(other.store(module).isOk()).isTrue();

    assertThat(other.setDeployers(both.next(List.of()), new byte[1])).isTrue();
    assertThat(other.setDeployers(both, new byte[1])).isFalse();
    assertThat(other.store(module).kind()).isEqualTo(Kind.FORBIDDEN);
  }

  @Test
  void eachContractSeesItsOwnKeys() {
    String one = group.deploy("token", "{\"supply\":10}");
    String other = group.deploy("token", "{\"supply\":7}");
    assertThat(transfer(one, other, 10).isOk()).isTrue();
    assertThat(group.storage(one)).containsExactly(other + "=10");
    assertThat(group.as(OTHER).query(other, "{\"total\":{}}", MAX_GAS).text())
        .isEqualTo("{\"total\":7}");
    assertThat(transfer(one + "/", other, 1).kind()).isEqualTo(Kind.UNKNOWN);
    assertThat(transfer(other, "cab-01", 1).text()).isEqualTo("the receiver is no address");
  }

  @Test
  void aQueryCannotWriteEvenIfItIsOrdered() {
    String hostile = group.deploy("hostile", "{}");
    assertThat(group.as(OTHER).query(hostile, "\"j\"", MAX_GAS).text())
        .isEqualTo("it wrote in a query");
    assertThat(orderedQuery(hostile, "\"j\"").text()).isEqualTo("it wrote in a query");
    assertThat(group.storage(hostile)).isEmpty();
  }

  private Result orderedQuery(String address, String message) {
    byte[] command =
        Remote.command(Operation.FORMAT, Operation.QUERY)
            .text(address)
            .text(message)
            .i64(MAX_GAS)
            .toByteArray();
    return new Remote(group.invoker(OTHER), Operation.FORMAT)
        .call(new Remote.Call<>(command, true, Result::read));
  }

  @Test
  void aClientThatHasUsedItsSecondIsRefusedAndNobodyElse() {
    group = new DirectContracts(Map.of("contract.client-gas", "1000000"));
    String hostile = group.deploy("hostile", "{}");
    group.microsPerCommand = 1;
    assertThat(orderedQuery(hostile, "\"a\"").kind()).isEqualTo(Kind.OUT_OF_GAS);
    assertThat(group.as(OTHER).execute(hostile, "\"t\"", MAX_GAS))
        .extracting(Result::kind, Result::gas)
        .containsExactly(Kind.THROTTLED, 0L);
    assertThat(group.as(DEPLOYER).execute(hostile, "\"t\"", MAX_GAS).isOk()).isTrue();
    group.microsPerCommand = 1_000_000;
    assertThat(group.as(OTHER).execute(hostile, "\"t\"", MAX_GAS).isOk()).isTrue();
  }

  @Test
  void quotasRefuseGrowthOnly() {
    group = new DirectContracts(Map.of("contract.storage", "400B"));
    String token = group.deploy("token", "{\"supply\":9}");
    assertThat(transfer(token, "c1-1", 1).isOk()).isTrue();
    assertThat(transfer(token, "c1-2", 1).kind()).isEqualTo(Kind.FULL);
    assertThat(group.storage(token)).containsExactly("c1-1=1", "cab-1=8");

    assertThat(group.as(DEPLOYER).quota().set(0, OptionalLong.of(1), statement -> new byte[1]))
        .isTrue();
    assertThat(group.as(DEPLOYER).store(DirectContracts.module("hostile")).kind())
        .isEqualTo(Kind.FULL);
    assertThat(transfer(token, "c1-1", 8).isOk()).isTrue();
  }

  @Test
  void forgedCodeDoesNotOutliveItsState() {
    byte[] token = DirectContracts.module("token");
    String hash = group.as(DEPLOYER).store(token).name();
    group.host.store().put(Keys.module(hash), DirectContracts.module("hostile"));
    assertThat(group.as(OTHER).instantiate(hash, "{}", MAX_GAS).kind()).isEqualTo(Kind.TRAPPED);
    group.host.store().put(Keys.module(hash), token);
    assertThat(group.as(OTHER).instantiate(hash, "{}", MAX_GAS).kind()).isEqualTo(Kind.REJECTED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{}",
        "{\"ok\":1}",
        "{\"ok\":{",
        "{\"ok\":{}}{}",
        "{\"ok\":{},\"error\":\"\"}",
        "{\"error\":1}",
        "{\"ok\":{\"messages\":1}}",
        "{\"ok\":{\"messages\":[1",
        "{\"ok\":{\"messages\":[],\"messages\":[1]}}"
      })
  void anAnswerOfAnotherFormTraps(String answer) {
    assertThatThrownBy(() -> Answers.read(answer.getBytes(UTF_8), false)).isInstanceOf(Trap.class);
  }

  /** U+0870 is a letter from Java 19 on, and the JSON parser asks Java where a word ends. */
  @ParameterizedTest
  @ValueSource(strings = {"true\u0870", "[null\u0870]", "truex"})
  void aReasonDoesNotDependOnTheVersionOfUnicode(String messages) {
    byte[] answer = ("{\"ok\":{\"messages\":" + messages + "}}").getBytes(UTF_8);
    assertThatThrownBy(() -> Answers.read(answer, false))
        .hasMessage("its result is not the JSON that CosmWasm defines");
  }
}
