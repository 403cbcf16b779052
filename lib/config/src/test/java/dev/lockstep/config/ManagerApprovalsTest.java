package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.protocol.view.View;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManagerApprovalsTest {
  private static final byte[] STATEMENT = {1, 2, 3};

  private final List<ManagerKey> keys =
      List.of(ManagerKey.generate(), ManagerKey.generate(), ManagerKey.generate());
  private final ClusterConfig cluster = cluster(keys, 2);
  private final ManagerApprovals approvals = new ManagerApprovals(cluster);
  private final byte[] approval = approvals.approve(STATEMENT, List.of(keys.get(2), keys.get(0)));

  private static ClusterConfig cluster(List<ManagerKey> managers, int needed) {
    return ClusterConfig.builder("c")
        .managers(managers, needed)
        .hosts(ClusterKeys.generate(1), List.of("127.0.0.1"), 7000)
        .build();
  }

  @Test
  void anApprovalHoldsForItsStatementClusterAndGeneration() {
    assertThat(approvals.isApproved(STATEMENT, approval)).isTrue();
    ClusterConfig restored = cluster.restoredAfter(5);
    assertThat(new ManagerApprovals(restored, restored.view(), 5).isApproved(STATEMENT, approval))
        .isTrue();
    assertThat(new ManagerApprovals(restored, restored.view(), 6).isApproved(STATEMENT, approval))
        .isFalse();
    assertThat(approvals.isApproved(new byte[] {1, 2}, approval)).isFalse();
    assertThat(new ManagerApprovals(cluster(keys, 2)).isApproved(STATEMENT, approval)).isFalse();
  }

  @Test
  void theFoundersApproveUnderTheFirstRulesAndTheViewsManagersUnderTheSecond() {
    ClusterConfig old =
        ReservedParameters.foundedUnder(
            ClusterConfig.builder("c").managers(keys, 2).local(ClusterKeys.generate(1)).build(), 1);

    byte[] founders = new ManagerApprovals(old).approve(STATEMENT, keys);
    View changed =
        old.view().managedBy(new View.Managers(List.of(ManagerKey.generate().publicKey()), 1));

    assertThat(new ManagerApprovals(old.restoredAfter(5), changed).isApproved(STATEMENT, founders))
        .isTrue();
    assertThat(
            new ManagerApprovals(old, changed.withRulesVersion(2)).isApproved(STATEMENT, founders))
        .isFalse();
  }

  @Test
  void managersSignOneAfterAnother() {
    byte[] first = approvals.extend(STATEMENT, new byte[0], List.of(keys.get(2)));
    assertThat(approvals.missing(first)).isOne();
    assertThat(approvals.extend(STATEMENT, first, List.of(keys.get(2)))).isEqualTo(first);
    assertThat(approvals.extend(STATEMENT, first, keys)).isEqualTo(approval);
    assertThatThrownBy(() -> approvals.extend(new byte[0], first, keys))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void tooFewManagersApproveNothing() {
    assertThat(approvals.areEnough(List.of(keys.get(0), keys.get(0), ManagerKey.generate())))
        .isFalse();
    assertThat(approvals.isApproved(STATEMENT, Arrays.copyOf(approval, 65))).isFalse();
    System.arraycopy(approval, 0, approval, 65, 65);
    assertThat(approvals.isApproved(STATEMENT, approval)).isFalse();
    assertThat(new ManagerApprovals(cluster(List.of(), 0)).isApproved(STATEMENT, new byte[0]))
        .isFalse();
  }

  @Test
  void aChangedPositionOrSignatureIsRefused() {
    for (int i : new int[] {0, 1, 64, 65, 66, 129}) {
      byte[] changed = approval.clone();
      changed[i] ^= (byte) (i % 2 == 0 ? 0x80 : 0x04);
      assertThat(approvals.isApproved(STATEMENT, changed)).isFalse();
    }
  }
}
