package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static dev.lockstep.apps.shards.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.DirectQueries;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.kv.KeyValueService;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BalancerTest {
  private final Map<String, List<KeyRange>> owned =
      new TreeMap<>(Map.of("a", List.of(KeyRange.ALL), "b", List.of()));
  private long nanos;

  /** What a replica reports after 10 s with 1,000 calls/s. */
  private List<Load.Sample> sample(IntFunction<String> keys) throws RefusedException {
    LoadSampler sampler = new LoadSampler(() -> nanos);
    for (int i = 0; i < 10_000; i++) {
      sampler.record(bytes(keys.apply(i)));
      nanos += 1_000_000;
    }
    return Wire.decode(Wire.encode(sampler::writeTo), Load::read);
  }

  private static Load load(List<Load.Sample> samples) {
    return new Load(List.of(List.of(samples)));
  }

  @Test
  void theLoadIsHalvedDespiteALyingReplica() throws RefusedException {
    IntFunction<String> keys = i -> "k" + (100 + i % 100);
    List<Load.Sample> lie = List.of(new Load.Sample(new Bytes(bytes("z")), 1e9));
    Load load = new Load(List.of(List.of(lie, sample(keys), sample(keys))));
    Balancer.Proposal move = Balancer.propose(owned, load, (group, range) -> 0).orElseThrow();
    assertThat(move.target()).isEqualTo("b");
    assertThat(move.sourceRate()).isBetween(990.0, 1010.0);
    assertThat(
            IntStream.range(0, 100)
                .filter(i -> move.ranges().get(0).contains(bytes(keys.apply(i)))))
        .hasSizeBetween(38, 62);
  }

  @Test
  void theRangeWithLessDataIsMoved() throws RefusedException {
    Load load = load(sample(i -> "k" + (100 + i % 100)));
    Balancer.Proposal move =
        Balancer.propose(owned, load, (group, range) -> range.contains(bytes("k105")) ? 9999 : 1)
            .orElseThrow();
    assertThat(move.bytes()).isEqualTo(1);
  }

  @Test
  void nothingIsProposedForOneKeyAnEvenLoadOrNoLoad() throws RefusedException {
    assertThat(Balancer.propose(owned, load(sample(i -> "hot")), (group, range) -> 0)).isEmpty();
    assertThat(Balancer.propose(owned, load(List.of()), (group, range) -> 0)).isEmpty();
    Map<String, List<KeyRange>> split =
        Map.of("a", List.of(range("", "k150")), "b", List.of(range("k150", null)));
    assertThat(
            Balancer.propose(split, load(sample(i -> "k" + (100 + i % 100))), (group, range) -> 0))
        .isEmpty();
  }

  @Test
  void oldCallsAreForgottenAndLongKeysFitAnAnswer() throws RefusedException {
    LoadSampler sampler = new LoadSampler(() -> nanos);
    for (int i = 0; i < 10_000; i++, nanos += 1_000_000) {
      sampler.record(new byte[KeyValueService.KEY_BYTES_MAX]);
    }
    assertThat(Wire.encode(sampler::writeTo)).hasSizeLessThan(DirectQueries.MAX_ANSWER_BYTES);
    nanos += TimeUnit.SECONDS.toNanos(5);
    assertThat(Wire.decode(Wire.encode(sampler::writeTo), Load::read)).isEmpty();
  }
}
