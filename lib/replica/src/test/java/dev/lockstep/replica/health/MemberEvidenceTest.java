package dev.lockstep.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.PeerStatus;
import dev.lockstep.protocol.replica.transfer.TransferStatus;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.peers.Links;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class MemberEvidenceTest {
  private static final View VIEW =
      ClusterConfig.builder("g").local(ClusterKeys.generate(4)).build().view();

  /**
   * The fault of a peer after 15 s, in which this replica delivers so many instances between two
   * looks.
   */
  private static String after(int instances, LongFunction<PeerStatus> atInstance) {
    MemberEvidence evidence = new MemberEvidence();
    String fault = "";
    for (int look = 0; look < 30; look++) {
      long at = 100 + look * instances;
      CoreStatus own =
          new CoreStatus(VIEW, 0, true, at, at, false, false, true, 0, 0, 0, TransferStatus.NONE);
      MemberEvidence.Sight sight =
          new MemberEvidence.Sight(true, atInstance.apply(at), own, false, false);
      evidence.look(sight, true, false);
      fault = evidence.fault(sight).orElse("");
    }
    assertThat(evidence.isLongUnavailable()).isEqualTo(!fault.isEmpty());
    return fault;
  }

  @Test
  void aMemberCountsWhileItIsIdleOrALittleLate() {
    assertThat(after(0, at -> new PeerStatus(300_000, true, 0, 0, at, 0))).isEmpty();
    assertThat(after(20, at -> new PeerStatus(0, true, at / 50, 0, at - 50, 0))).isEmpty();
  }

  @Test
  void followingIsNotEnough() {
    assertThat(after(20, at -> new PeerStatus(0, true, 0, 0, at, 0))).contains("has not voted");
    assertThat(after(0, at -> new PeerStatus(0, false, 0, 0, at, 0))).contains("does not answer");
    assertThat(after(0, at -> new PeerStatus(0, true, 0, 0, at - 1, 0))).contains("behind");
    assertThat(after(0, at -> new PeerStatus(0, true, 0, 1, at, 0))).contains("another leader");
    assertThat(after(0, at -> new PeerStatus(0, true, 0, 0, at, Signals.FAULTY)))
        .contains("cannot vote");
  }

  @Test
  void aReturningMemberCountsOnceItHasWhatItMissed() {
    MemberEvidence evidence = new MemberEvidence();
    CoreStatus own =
        new CoreStatus(VIEW, 0, true, 100, 100, false, false, true, 0, 0, 0, TransferStatus.NONE);
    PeerStatus old = new PeerStatus(0, true, 0, 0, 10, 0);
    evidence.look(new MemberEvidence.Sight(false, old, own, false, false), true, false);
    assertThat(evidence.fault(new MemberEvidence.Sight(true, old, own, false, false)))
        .contains("is behind");
    PeerStatus level = new PeerStatus(0, true, 0, 0, 100, 0);
    assertThat(evidence.fault(new MemberEvidence.Sight(true, level, own, false, false))).isEmpty();
  }

  @Test
  void aMemberThatCouldNotElectALeaderOrRunsTwiceDoesNotCount() {
    assertThat(after(0, at -> new PeerStatus(0, true, 0, 0, at, Signals.UNABLE)))
        .contains("cannot vote");
    CoreStatus own = CoreStatus.before(VIEW);
    PeerStatus level = new PeerStatus(0, true, 0, 0, 0, 0);
    assertThat(new MemberEvidence().fault(new MemberEvidence.Sight(true, level, own, false, true)))
        .contains("runs twice");
  }

  @Test
  void anotherGenerationAndACloneAreNamedAndDegradeTheReplica() {
    Links links =
        (Links)
            Proxy.newProxyInstance(
                Links.class.getClassLoader(),
                new Class<?>[] {Links.class},
                (self, method, peer) ->
                    peer[0].equals(method.getName().equals("isCloned") ? 2 : 1));
    List<Condition> found = MemberWatch.ofIdentities(links, List.of(1, 2, 3));
    assertThat(found)
        .extracting(Condition::code)
        .containsExactly(Condition.Code.OTHER_GENERATION, Condition.Code.CLONED)
        .allMatch(code -> code.severity() == Condition.Severity.DEGRADED);
    assertThat(found.get(1).message()).contains("replica 2");
  }
}
