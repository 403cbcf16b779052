package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.CallKind;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.Remote;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class ContractAccessTest {
  @Test
  void eachRoleMayDoOnlyItsOwn() {
    try (LocalCluster<ContractService> cluster =
        LocalCluster.hosting(1, 0, ContractService::new).managed().start()) {
      ContractClient admin = new ContractClient(cluster.client());
      byte[] module = DirectContracts.module("token");
      String hash = admin.store(module).name();
      String token = admin.instantiate(hash, "{\"supply\":1}", ContractClient.MAX_GAS).name();
      AccessTable<Operation> table = new AccessTable<>(cluster, () -> usage(admin));
      for (Operation operation : Operation.values()) {
        ByteWriter command = Remote.command(Operation.FORMAT, operation);
        if (operation == Operation.STORE) {
          command.bytes(module);
        } else {
          command
              .text(operation == Operation.INSTANTIATE ? hash : token)
              .bytes("{\"supply\":1}".getBytes(UTF_8))
              .i64(ContractClient.MAX_GAS);
        }
        String[] roles =
            switch (operation) {
              case STORE -> new String[0];
              case INSTANTIATE, EXECUTE, SEND -> new String[] {"writer"};
              case QUERY, ASK, CONTRACTS, CODES, MODULE, IS_KNOWN ->
                  new String[] {"writer", "reader"};
              case GET_DEPLOYERS, SET_DEPLOYERS, GET_LIMITS, SET_LIMITS ->
                  new String[] {"writer", "reader", "monitor"};
            };
        table.check(operation, CallKind.ORDERED, command.toByteArray(), roles);
        table.check(operation, CallKind.UNORDERED, command.toByteArray(), roles);
      }
      assertThatThrownBy(() -> admin.setDeployers(Deployers.NONE.next(List.of()), new byte[0]))
          .hasMessageContaining("lockstep grant");
    }
  }

  /** A read that is slow gets ordered, and then tells nothing. */
  private static Object usage(ContractClient client) {
    return Stream.generate(client.quota()::usage).flatMap(Optional::stream).findFirst();
  }
}
