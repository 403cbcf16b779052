package dev.lockstep.cli.contract;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractLimits;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.apps.contract.ContractService;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.http.Route;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.AccessRule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Adds {@code lockstep contract}, and makes the core commands run its groups. */
@NullMarked
public final class ContractApplication implements Application, GroupExtension {
  @Override
  public String name() {
    return "contract";
  }

  @Override
  public Class<?> command() {
    return ContractCommand.class;
  }

  @Override
  public Optional<GroupExtension> extension(Map<String, String> parameters) {
    if (!parameters.containsKey(ContractParameters.MARK)) {
      return Optional.empty();
    }
    ContractLimits.first(parameters);
    return Optional.of(this);
  }

  @Override
  public List<Route> routes(ServedGroup group) {
    return group.parameters().containsKey(ContractParameters.MARK)
        ? ContractRoutes.of(group)
        : List.of();
  }

  @Override
  public boolean canMoveToDisk() {
    return true;
  }

  @Override
  public Optional<String> service() {
    return Optional.of(ContractService.class.getName());
  }

  @Override
  public boolean fitsInLedger() {
    return true;
  }

  @Override
  public Optional<ManagerCommand> managerCommand(byte[] statement) {
    return ContractLimits.proposedBy(statement).map(LimitsCommand.SetLimits::new);
  }

  @Override
  public List<AccessRule> presentRights(GroupSession group) throws IOException {
    List<AccessRule> rules = new ArrayList<>(GroupExtension.super.presentRights(group));
    rules.addAll(DeployersCommand.asRules(new ContractClient(group.proxy()).deployers()));
    return rules;
  }

  @Override
  public boolean expandsArgumentFiles() {
    return false;
  }

  @Override
  public List<String> restoreWarnings() {
    return List.of("The limits go back to those of the backup; check 'lockstep contract limits'.");
  }
}
