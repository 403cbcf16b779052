package dev.lockstep.cli.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractLimits;
import dev.lockstep.apps.contract.ContractMessage;
import dev.lockstep.apps.contract.Result;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.services.ServiceException;
import dev.lockstep.services.command.Status;
import org.jspecify.annotations.NullMarked;

/** Calls a group in the way that its version of the service has. */
@NullMarked
record Contracts(ContractClient client, boolean isUpgraded) {
  static final String UPGRADE = "this needs version 2 of the service; run 'lockstep upgrade DIR'";

  static ContractLimits limitsOf(ContractClient client) {
    return client.limits().orElseThrow(() -> new CommandFailure(UPGRADE));
  }

  Result send(ContractMessage message, long gas) {
    String json = new String(message.json().array(), UTF_8);
    if (isUpgraded) {
      return client.send(message, gas);
    } else if (message.kind() == ContractMessage.Kind.EXECUTE) {
      return client.execute(message.address(), json, orMost(gas));
    } else if (message.equals(ContractMessage.instantiate(message.code(), json, "", ""))) {
      return client.instantiate(message.code(), json, orMost(gas));
    }
    throw new ServiceException(Status.MALFORMED, UPGRADE);
  }

  Result query(String address, String json, long gas) {
    return isUpgraded
        ? client.queryWithGas(address, json, gas)
        : client.query(address, json, orMost(gas));
  }

  private static long orMost(long gas) {
    return gas == ContractClient.GROUP_LIMIT ? ContractClient.MAX_GAS : gas;
  }
}
