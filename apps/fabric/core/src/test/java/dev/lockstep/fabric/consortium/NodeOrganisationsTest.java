package dev.lockstep.fabric.consortium;

import static dev.lockstep.fabric.consortium.Directory.Role.JOINING;
import static dev.lockstep.fabric.consortium.Directory.Role.LEAVING;
import static dev.lockstep.fabric.consortium.Directory.Role.MEMBER;
import static dev.lockstep.fabric.consortium.Directory.Role.RETIRED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation.Authority;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NodeOrganisationsTest {
  private static final X509Certificate FIRST = ClientAuthority.generate("first").certificate();
  private static final X509Certificate REST = ClientAuthority.generate("rest").certificate();

  private final Set<Integer> past = new HashSet<>(List.of(0, 1, 2, 3));
  private Authority ofJoiner =
      ClientAuthority.inView(ClientAuthority.generate("new").certificate());
  private View view =
      ClusterConfig.builder("test")
          .local(ClusterKeys.generate(4))
          .organisation("node-0", List.of(FIRST), List.of(0), Access.SHARED_ROLES)
          .organisation("node-1", List.of(REST), List.of(1, 2, 3), Access.SHARED_ROLES)
          .build()
          .view();

  /** Makes all changes that the directory calls for, and returns the organisations. */
  private List<String> follow(Directory.Role... roles) {
    TreeMap<Integer, Directory.Node> nodes = new TreeMap<>();
    for (int id = 0; id < roles.length; id++) {
      Bytes key = new Bytes(new byte[] {(byte) id});
      nodes.put(
          id,
          new Directory.Node(
              new View.Member(id, 1), key, roles[id], 0, null, id < 4 ? null : ofJoiner));
    }
    Directory directory = new Directory(nodes, List.of(), new TreeMap<>(), new TreeSet<>());
    while (true) {
      ViewChange change = ViewPlan.next(directory, view, past);
      change = change != null ? change : NodeOrganisations.next(directory, view);
      if (change == null) {
        return view.access().orElseThrow().organisations().stream()
            .map(each -> each.name() + each.replicas())
            .toList();
      }
      view = ViewChangeRule.STANDARD.next(change, view, 100L * view.id(), 0);
      view.everybody().forEach(each -> past.add(each.replica()));
    }
  }

  private boolean isRevoked(X509Certificate authority) {
    return NodeOrganisations.isRevoked(view, ClientAuthority.inView(authority));
  }

  @Test
  void anOrganisationComesWithItsFirstNodeAndGoesWithItsLast() {
    assertThat(follow()).containsExactly("node-0[0]", "node-1[1, 2, 3]");
    assertThat(follow(LEAVING, MEMBER, MEMBER, MEMBER, JOINING))
        .containsExactly("node-0[0]", "node-1[1, 2, 3]", "node-4[4]");
    assertThat(isRevoked(FIRST)).isFalse();

    assertThat(follow(RETIRED, MEMBER, MEMBER, MEMBER, MEMBER))
        .containsExactly("node-1[1, 2, 3]", "node-4[4]");
    assertThat(isRevoked(FIRST)).isTrue();
  }

  @Test
  void oneThatReplacesItsOwnNodeStays() {
    ofJoiner = ClientAuthority.inView(FIRST);
    follow(LEAVING, MEMBER, MEMBER, MEMBER, JOINING);

    assertThat(follow(RETIRED, MEMBER, MEMBER, MEMBER, MEMBER))
        .containsExactly("node-0[4]", "node-1[1, 2, 3]");
    assertThat(isRevoked(FIRST)).isFalse();
  }

  @Test
  void anOutdatedDirectoryBringsNoCancelledJoinerBack() {
    follow(MEMBER, MEMBER, MEMBER, MEMBER, JOINING);
    follow(MEMBER, MEMBER, MEMBER, MEMBER, RETIRED);

    assertThat(follow(MEMBER, MEMBER, MEMBER, MEMBER, JOINING))
        .containsExactly("node-0[0]", "node-1[1, 2, 3]");
  }
}
