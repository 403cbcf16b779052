package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.cli.managers.CommandProposals;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.CommandProposal;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.config.ViewProposal;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Signs with a former manager's key, past all checks that the commands make before they send. */
final class FormerManagers {
  private FormerManagers() {}

  /** The former key stands in for the first of these managers, and the others help. */
  static void assertPowerless(
      TestGroup group,
      Consortium owners,
      List<Integer> managers,
      Workload workload,
      int number,
      Random random)
      throws Exception {
    ClusterDirectory cluster = ClusterDirectory.open(group.path("g"));
    List<ManagerKey> keys = new ArrayList<>();
    for (int manager : managers) {
      keys.add(ManagerKey.load(group.path(owners.keys.get(manager) + "/key.pem")));
    }
    ManagerKey former = owners.formerKeys.get(random.nextInt(owners.formerKeys.size()));
    List<Bytes> places = new ArrayList<>(cluster.view().managers().keys());
    places.set(places.indexOf(keys.set(0, former).publicKey()), former.publicKey());
    View claimed = cluster.view().managedBy(new View.Managers(places, keys.size()));
    try (ServiceProxy proxy =
        ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofSeconds(60))) {
      GroupManager manager = new GroupManager(cluster.cluster(), proxy, List.of());
      assertThatThrownBy(() ->
              manager.change(
                  now -> now,
                  change ->
                      new ViewProposal(cluster.cluster(), change, List.of(), List.of())
                          .sign(claimed, keys),
                  60))
          .as("former managers change the group")
          .hasMessageContaining("signatures");
      if (workload != Workload.SQL && claimed.rulesVersion() > RulesVersion.FIRST) {
        Path file = group.path(owners.newName("forged"));
        owners.ok(workload.managersCommand(number) + " --propose " + file);
        ManagerCommand command =
            CommandProposals.command(file, CommandProposal.read(file, cluster.cluster()));
        byte[] approval =
            new ManagerApprovals(cluster.cluster(), claimed).approve(command.statement(), keys);
        assertThatThrownBy(() -> command.submit(proxy, approval))
            .as("former managers give a command")
            .hasMessageMatching("(?i).*(refused|not approve|permission denied).*");
      }
    }
  }
}
