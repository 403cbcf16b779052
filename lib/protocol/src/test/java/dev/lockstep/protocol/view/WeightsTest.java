package dev.lockstep.protocol.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.rules.ViewChangeRule;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WeightsTest {
  private static final Limits LIMITS = Limits.defaults(View.RequestAuthentication.VOUCHED);
  private static final View FIVE =
      View.genesis(View.Mode.BYZANTINE, 8, List.of(1, 2, 1, 1, 2), 1, LIMITS);

  private static List<Integer> after(View base, UnaryOperator<ViewChange> change) {
    return Weights.rebalanced(base, change.apply(ViewChange.of(base))).members().stream()
        .map(View.Member::weight)
        .toList();
  }

  @Test
  void heavyMembersAndOneMoreAreAQuorumAndSoAreAllButTheHeaviest() {
    for (View.Mode mode : View.Mode.values()) {
      for (int size = 1; size <= 64; size++) {
        for (int faults = 1; Weights.heavyCount(mode, size, faults) > 0; faults++) {
          int heavy = Weights.heavyCount(mode, size, faults);
          List<Integer> ids = IntStream.range(0, size).boxed().toList();
          View view =
              View.genesis(
                  mode, 8, Weights.of(mode, faults, ids, ids.subList(0, heavy)), faults, LIMITS);
          QuorumSystem quorums = new QuorumSystem(view, QuorumRule.STANDARD);

          assertThat(quorums.isVoteQuorum((1L << (heavy + 1)) - 1)).isTrue();
          assertThat(quorums.isVoteQuorum(-1L >>> (64 - size) & -1L << faults)).isTrue();
        }
      }
    }
  }

  @Test
  void weightsFollowTheMembers() {
    assertThat(after(FIVE, now -> now.withMember(new View.Member(5, 1))))
        .containsExactly(1, 3, 1, 1, 3, 1);
    assertThat(after(FIVE, now -> now.without(0))).containsExactly(1, 1, 1, 1);
    assertThat(after(FIVE, now -> now.without(1).withMember(new View.Member(5, 1))))
        .containsExactly(1, 1, 1, 2, 2);
    assertThat(after(FIVE, now -> now.withFaults(0))).containsOnly(1);
  }

  @Test
  void otherWeightsAreLeftAlone() {
    View own = View.genesis(View.Mode.BYZANTINE, 8, List.of(3, 3, 2, 2, 2), 1, LIMITS);

    assertThat(after(own, now -> now.without(4))).containsExactly(3, 3, 2, 2);
    assertThat(after(FIVE, now -> now.withMember(new View.Member(0, 2))))
        .containsExactly(2, 2, 1, 1, 2);
  }

  @Test
  void changeWithOrderAndPolicySurvivesItsBytesAndMakesTheView() throws DecodeException {
    Policy policy = Policy.DEFAULT.withReplies(Policy.Replies.EARLY);
    ViewChange change =
        ViewChange.of(FIVE)
            .withLeaderOrder(List.of(4, 1, 0, 3, 2))
            .withPolicy(policy)
            .withFaults(1);
    ViewChange.Request request = new ViewChange.Request(change, List.of(), List.of());

    View next =
        ViewChangeRule.STANDARD.next(
            ViewChange.Request.decodeOrNull(request.encode()).change(), FIVE, 10, 7);

    assertThat(LongStream.range(7, 12).mapToObj(next::leader)).containsExactly(4, 1, 0, 3, 2);
    assertThat(next.limits().policy()).isEqualTo(policy);
    Encoder out = new Encoder(512);
    next.encodeTo(out);
    assertThat(View.decode(new Decoder(out.toByteArray(), CodecLimits.DEFAULTS))).isEqualTo(next);
  }
}
