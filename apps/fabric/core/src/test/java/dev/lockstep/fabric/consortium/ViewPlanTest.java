package dev.lockstep.fabric.consortium;

import static dev.lockstep.fabric.consortium.Directory.Role.JOINING;
import static dev.lockstep.fabric.consortium.Directory.Role.LEAVING;
import static dev.lockstep.fabric.consortium.Directory.Role.MEMBER;
import static dev.lockstep.fabric.consortium.Directory.Role.RETIRED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ViewPlanTest {
  private final Set<Integer> past = new HashSet<>(List.of(0, 1, 2, 3));
  private View view = ClusterConfig.builder("test").local(ClusterKeys.generate(4)).build().view();

  private static Directory directory(Directory.Role... roles) {
    TreeMap<Integer, Directory.Node> nodes = new TreeMap<>();
    for (int id = 0; id < roles.length; id++) {
      Bytes key = new Bytes(new byte[] {(byte) id});
      nodes.put(id, new Directory.Node(new View.Member(id, 1), key, roles[id], 0, null, null));
    }
    return new Directory(nodes, List.of(), new TreeMap<>(), new TreeSet<>());
  }

  /** Makes all changes that the directory calls for, and describes the view. */
  private String follow(Directory.Role... roles) {
    Directory directory = directory(roles);
    for (ViewChange change = ViewPlan.next(directory, view, past);
        change != null;
        change = ViewPlan.next(directory, view, past)) {
      view = ViewChangeRule.STANDARD.next(change, view, 100L * view.id(), 0);
      view.everybody().forEach(each -> past.add(each.replica()));
    }
    return ids(view.members()) + " " + ids(view.learners());
  }

  private static List<Integer> ids(List<View.Member> members) {
    return members.stream().map(View.Member::replica).toList();
  }

  @Test
  void aReplacementIsALearnerFirstAndAnOutdatedDirectoryUndoesNothing() {
    assertThat(follow(LEAVING, MEMBER, MEMBER, MEMBER, JOINING)).isEqualTo("[0, 1, 2, 3] [4]");
    assertThat(follow(RETIRED, MEMBER, MEMBER, MEMBER, MEMBER)).isEqualTo("[1, 2, 3, 4] []");
    assertThat(view.managers().keys())
        .extracting(key -> (int) key.array()[0])
        .containsExactly(1, 2, 3, 4);
    follow(LEAVING, MEMBER, MEMBER, MEMBER, JOINING);
    follow(MEMBER, MEMBER, MEMBER, MEMBER);
    follow();
    assertThat(view.id()).isEqualTo(2);
  }

  @Test
  void theRulesSwitchOnlyWhenEveryNodeCanFollow() {
    view =
        ReservedParameters.foundedUnder(
                ClusterConfig.builder("test").local(ClusterKeys.generate(4)).build(), 2)
            .view();
    assertThat(RulesVersion.inForce(view, RulesVersion.V3)).isEqualTo(RulesVersion.V3);
    assertThat(ViewPlan.rulesSwitch(directory(), view, Set.of(0, 1, 2))).as("a member").isNull();
    Directory joining = directory(MEMBER, MEMBER, MEMBER, MEMBER, JOINING);
    assertThat(ViewPlan.rulesSwitch(joining, view, Set.of(0, 1, 2, 3))).as("a joiner").isNull();
    follow(MEMBER, MEMBER, MEMBER, MEMBER, JOINING);
    assertThat(ViewPlan.rulesSwitch(directory(), view, Set.of(0, 1, 2, 3)))
        .as("a learner")
        .isNull();

    Set<Integer> all = Set.of(0, 1, 2, 3, 4);
    view = ViewChangeRule.STANDARD.next(ViewPlan.rulesSwitch(joining, view, all), view, 200, 0);
    assertThat(view.hasNewestRules()).isTrue();
    assertThat(RulesVersion.inForce(view, RulesVersion.V3)).isEqualTo(RulesVersion.CURRENT);
    assertThat(ViewPlan.rulesSwitch(joining, view, all)).isNull();
  }

  @Test
  void weightsFollowTheNodes() {
    view =
        ClusterConfig.builder("test")
            .local(ClusterKeys.generate(5))
            .weights(List.of(2, 2, 1, 1, 1))
            .build()
            .view();
    past.add(4);

    follow(LEAVING, MEMBER, MEMBER, MEMBER, MEMBER, JOINING);
    follow(RETIRED, MEMBER, MEMBER, MEMBER, MEMBER, MEMBER);
    assertThat(view.members()).extracting(View.Member::weight).containsExactly(2, 1, 1, 1, 2);
    follow(RETIRED, MEMBER, RETIRED, MEMBER, MEMBER, MEMBER);
    assertThat(view.members()).extracting(View.Member::weight).containsExactly(1, 1, 1, 1);
  }

  @Test
  void aCancelledLearnerIsDropped() {
    follow(MEMBER, MEMBER, MEMBER, MEMBER, JOINING);
    assertThat(follow(MEMBER, MEMBER, MEMBER, MEMBER, RETIRED)).isEqualTo("[0, 1, 2, 3] []");
  }

  @Test
  void faultsAndManagersGrowWithTheGroup() {
    follow(MEMBER, MEMBER, MEMBER, MEMBER, MEMBER, MEMBER, MEMBER);
    assertThat(view.faults()).isEqualTo(2);
    assertThat(view.managers().needed()).isEqualTo(3);
  }
}
