package dev.lockstep.cli.secret;

import dev.lockstep.api.Need;
import dev.lockstep.apps.secret.CreationRules;
import dev.lockstep.apps.secret.Recovery;
import dev.lockstep.apps.secret.Resumption;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretDecision;
import dev.lockstep.apps.secret.SecretService;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.backup.BackupState;
import dev.lockstep.cli.cluster.Loss;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.http.Route;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** Adds {@code lockstep secret}, and makes the core commands run and guard its groups. */
@NullMarked
public final class SecretApplication implements Application, GroupExtension {
  /** Marks a group for secrets. Its value is the version of the scheme. */
  static final String MARK = "lockstep.secret";

  static final String VERSION = "1";

  @Override
  public String name() {
    return "secret";
  }

  @Override
  public Class<?> command() {
    return SecretCommand.class;
  }

  @Override
  public Optional<GroupExtension> extension(Map<String, String> parameters) {
    String version = parameters.get(MARK);
    if (version != null && !version.equals(VERSION)) {
      throw new IllegalArgumentException(
          MARK + " is " + version + ", but this release knows only version " + VERSION);
    }
    return version == null ? Optional.empty() : Optional.of(this);
  }

  @Override
  public List<Route> routes(ServedGroup group) {
    return group.parameters().containsKey(MARK)
        ? SecretRoutes.of(group.proxy().orElseThrow())
        : List.of();
  }

  @Override
  public boolean canMoveToDisk() {
    return true;
  }

  @Override
  public Optional<String> service() {
    return Optional.of(SecretService.class.getName());
  }

  @Override
  public boolean fitsInLedger() {
    return true;
  }

  @Override
  public List<Loss> losses(GroupSession group, ViewChange before, ViewChange after) {
    Dangers dangers = new Dangers(before, after, false);
    return dangers.arePossible()
        ? dangers.to(new SecretClient(group.proxy(), Duration.ZERO).protections())
        : List.of();
  }

  @Override
  public List<Loss> losses(BackupState backup, ViewChange group) throws IOException {
    Dangers dangers = new Dangers(ViewChange.of(backup.view()), group, true);
    return dangers.arePossible()
        ? dangers.to(backup.read(SecretService::new, Recovery::list))
        : List.of();
  }

  @Override
  public Optional<String> adviceForNewMembers() {
    return Optional.of(
        "A new member has no shares. Have the owners of secrets run 'lockstep secret reshare'.");
  }

  @Override
  public Optional<ManagerCommand> managerCommand(byte[] statement) {
    return Resumption.proposedBy(statement)
        .<ManagerCommand>map(ResumeCommand.Resume::new)
        .or(() -> SecretDecision.proposedBy(statement).map(ManagerCommands.Decide::new));
  }

  /** Owners list the secrets to reshare them, and managers before they change the members. */
  @Override
  public List<AccessRule> foundingRules(Map<String, String> parameters) {
    return List.of(
        AccessRule.of(AccessRule.role(Access.WRITER), SecretService.LIST),
        AccessRule.of(AccessRule.role(Organisation.OWNER), SecretService.LIST));
  }

  @Override
  public List<AccessRule> presentRights(GroupSession group) {
    CreationRights creators =
        new CreationRights(
            new SecretClient(group.proxy(), Duration.ZERO)
                .creationRules()
                .<Map<String, List<UUID>>>map(CreationRules::creators)
                .orElse(Map.of()));
    List<AccessRule> rules = new ArrayList<>(foundingRules(Map.of()));
    rules.add(AccessRule.of(AccessRule.EVERYBODY, Need.READ, Need.WRITE, SecretService.LIST));
    rules.addAll(creators.rules());
    return rules;
  }

  @Override
  public boolean expandsArgumentFiles() {
    return false;
  }

  @Override
  public List<String> restoreWarnings() {
    return List.of(
        "Secrets, their readers and their histories go back to those of the backup; revoke again whom you have revoked since.",
        "Owners and readers go back to those of the backup. Nobody can read a value until the managers have checked 'lockstep secret list' and run 'lockstep secret resume'.",
        "A secret needs as many signing keys as its threshold, from members that had its shares at the backup. Run 'lockstep secret status' afterwards.");
  }
}
