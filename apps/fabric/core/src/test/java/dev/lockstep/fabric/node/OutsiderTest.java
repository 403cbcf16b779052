package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Directory.Role;
import dev.lockstep.fabric.consortium.Outcome.Kind;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.ImplicitMetaPolicy;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.Test;

/** No node gets a channel that its organisation is not in. */
class OutsiderTest extends ProposingNodes {
  OutsiderTest() throws Exception {
    rules = RulesVersion.V4;
  }

  private List<String> warnings(List<Integer> view) {
    return service.conditions(new ServiceHealth.Group(view, view, "")).stream()
        .filter(each -> each.severity() == ServiceCondition.Severity.WARNING)
        .map(ServiceCondition::message)
        .toList();
  }

  @Test
  void aChannelMustHaveTheOrganisationOfEveryNode() throws Exception {
    Proposal three = add(organizations.genesis("three", List.of(0, 1, 2)));
    assertThat(propose(0, three).text()).contains("until that node has run once");
    register();
    assertThat(propose(0, three).text()).contains("node 3 (Orderer3MSP) is in no organisation");
    propose(joining(0), 0, 1, 2);
    assertThat(propose(0, add(genesis)).text()).contains("node 4 (Orderer4MSP)");
    assertThat(directory().pending()).isEmpty();
  }

  @Test
  void soMustOneThatAnAdminAdds() throws Exception {
    register();
    propose(add(organizations.genesis("any", FOUNDERS, ImplicitMetaPolicy.Rule.ANY)), 0, 1, 2);
    propose(1, new Proposal.Register(record(1, organizations.orderer(0))));
    propose(2, new Proposal.Register(record(2, organizations.orderer(0))));
    Block own = organizations.genesis("own", List.of(0));
    Envelope request = new Envelopes(organizations.admin(0), "any").join(own.toByteString());
    byte[] reply = execute(Commands.withRules(rules, Commands.join(request.toByteString())));
    assertThat(Commands.readVerdicts(reply, 1).get(0).info()).contains("node 3 (Orderer3MSP)");
  }

  @Test
  void aChannelOfAnEarlierReleaseGoesOnAndIsReported() throws Exception {
    rules = RulesVersion.V2;
    register();
    propose(add(organizations.genesis("one", List.of(0, 1, 2))), 0, 1, 2);
    rules = RulesVersion.V4;
    assertThat(message().status()).isEqualTo(Status.SUCCESS);
    assertThat(warnings(FOUNDERS))
        .containsExactly("node 3 (Orderer3MSP) is in no organisation of channel one");
  }

  @Test
  void anOrganisationLeavesAChannelOnlyWithItsNode() throws Exception {
    found();
    assertThat(updateConsenters(List.of(1, 2, 3)).info()).contains("removes Orderer0MSP");
    propose(joining(0), 1, 2, 3);
    Directory.Node joiner = directory().nodes().get(4);
    assertThat(service.isKnownToAll(joiner)).isFalse();
    makeConsenters(List.of(1, 2, 3, 4));
    assertThat(service.isKnownToAll(joiner)).isTrue();
    assertThat(propose(1, new Proposal.CancelChange()).text()).contains("node 0", "would stay");
  }

  private void restore(int serviceVersion, List<Integer> members, List<Integer> learners)
      throws Exception {
    View usual = ClusterConfig.builder("any").local(ClusterKeys.generate(4)).build().view();
    View view =
        new View(
                1,
                instance + 1,
                usual.mode(),
                usual.window(),
                members.stream().map(OutsiderTest::contact).toList(),
                usual.faults(),
                members,
                0,
                usual.limits(),
                learners.stream().map(OutsiderTest::contact).toList(),
                usual.managers(),
                List.of())
            .withRulesVersion(2)
            .raisedTo(Extensions.ofService(serviceVersion));
    restores.add(new Restore(instance, view));
    restart();
    execute(Commands.paused(rules));
    restart();
  }

  @Test
  void aRestoreKeepsTheNodesOfItsView() throws Exception {
    found();
    propose(new Proposal.RemoveChannel("one"), 0);
    restore(3, List.of(1, 2, 3, 4), List.of());
    assertThat(roles())
        .containsExactly(Role.RETIRED, Role.MEMBER, Role.MEMBER, Role.MEMBER, Role.MEMBER);
    assertThat(directory().pending()).isEmpty();
    assertThat(propose(4, new Proposal.Register(record(4, organizations.orderer(4)))).kind())
        .isEqualTo(Kind.DONE);
    assertThat(warnings(List.of(1, 2, 3, 4))).isEmpty();
  }

  @Test
  void aChangeInTheBackupGoesOnOrEndsAsInTheView() throws Exception {
    found();
    propose(joining(0), 1, 2, 3);
    restore(3, FOUNDERS, List.of(4));
    assertThat(roles()).startsWith(Role.LEAVING).endsWith(Role.JOINING);
    restore(3, FOUNDERS, List.of());
    assertThat(roles()).startsWith(Role.MEMBER).endsWith(Role.RETIRED);
  }

  @Test
  void aRestoreOfAnEarlierReleaseReplaysAsItRanAndIsReported() throws Exception {
    found();
    restore(2, List.of(1, 2, 3, 4), List.of());
    assertThat(roles()).hasSize(4).containsOnly(Role.MEMBER);
    assertThat(warnings(List.of(1, 2, 3, 4))).singleElement().asString().contains("[0, 1, 2, 3]");
  }
}
