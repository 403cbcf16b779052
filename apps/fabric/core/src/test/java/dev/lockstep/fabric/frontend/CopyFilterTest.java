package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.fabric.node.KnownEnvelopes;
import dev.lockstep.protocol.bytes.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.Test;

/** Four frontends on virtual time, before a group that orders an envelope in 5 ms. */
class CopyFilterTest {
  private static final List<Integer> ALL = List.of(0, 1, 2, 3);
  private static final Map<String, ChannelConfig> CHANNELS =
      Map.of("bft10", Samples.config("bft10"), "raftsig10", Samples.config("raftsig10"));

  private final VirtualTime time = new VirtualTime();
  private final List<KnownEnvelopes> processes = new ArrayList<>();
  private final List<CopyFilter> frontends = new ArrayList<>();
  private final List<ByteString> submitted = new ArrayList<>();
  private Verdict verdict = Verdict.ORDERED;

  CopyFilterTest() {
    for (int id : ALL) {
      processes.add(new KnownEnvelopes(true));
      frontends.add(
          new CopyFilter(
              CHANNELS::get,
              processes.get(id),
              () -> new CopyFilter.Seats(ALL, id),
              this::order,
              time,
              () -> time.nowMicros() * 1000));
    }
  }

  private CompletableFuture<Verdict> order(ByteString envelope) {
    submitted.add(envelope);
    CompletableFuture<Verdict> answer = new CompletableFuture<>();
    time.after(
        5_000,
        () -> {
          if (verdict.equals(Verdict.ORDERED)) {
            processes.forEach(each -> each.onOrdered(Digest.hash(envelope.toByteArray())));
          }
          answer.complete(verdict);
        });
    return answer;
  }

  /** A message whose digest falls to this frontend. */
  private static ByteString message(String channel, int owner) {
    Envelopes envelopes = new Envelopes(Samples.user("User1", 1), channel);
    return Stream.generate(() -> envelopes.message(0, 8).toByteString())
        .filter(each -> Math.floorMod(Digest.hash(each.toByteArray()).a(), 4) == owner)
        .findFirst()
        .orElseThrow();
  }

  /** Sends it as a gateway does, and returns the microseconds until all have answered. */
  private long send(ByteString envelope, List<Integer> to) {
    long start = time.nowMicros();
    List<CompletableFuture<Verdict>> answers =
        to.stream().map(id -> frontends.get(id).openStream().apply(envelope)).toList();
    while (!answers.stream().allMatch(CompletableFuture::isDone)) {
      assertThat(time.step()).as("something is left to happen").isTrue();
    }
    assertThat(answers).extracting(CompletableFuture::join).containsOnly(verdict);
    return time.nowMicros() - start;
  }

  @Test
  void oneCopyIsSubmittedAndALateOneIsAnsweredImmediately() {
    for (int owner : ALL) {
      ByteString envelope = message("bft10", owner);
      assertThat(send(envelope, ALL)).isEqualTo(5_000);
      assertThat(send(envelope, ALL)).isZero();
    }
    assertThat(submitted).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void aSilentFrontendDelaysAFewEnvelopesAndIsThenPassedOver() {
    ALL.forEach(owner -> send(message("bft10", owner), ALL));
    List<Long> waits =
        Stream.generate(() -> send(message("bft10", 0), List.of(1, 2, 3))).limit(5).toList();
    assertThat(waits.subList(0, 3)).allMatch(micros -> micros > 50_000 && micros < 100_000);
    assertThat(waits.subList(3, 5)).containsOnly(5_000L);
    assertThat(submitted).hasSize(9);

    time.after(3_000_000, () -> {});
    while (time.step()) {
      assertThat(submitted).hasSize(9);
    }
    send(message("bft10", 0), ALL);
    assertThat(submitted).as("it is back").hasSize(10);
  }

  @Test
  void oneFrontendAloneGetsEveryEnvelopeOrdered() {
    assertThat(send(message("bft10", 0), List.of(3))).isBetween(2_000_000L, 2_020_000L);
    assertThat(send(message("raftsig10", 0), List.of(3))).isEqualTo(5_000);
  }

  @Test
  void refusedEnvelopesGetTheirAnswerAndBlameNobody() {
    verdict = new Verdict(Status.FORBIDDEN, "no", -1);
    for (int i = 0; i < 4; i++) {
      send(message("bft10", 0), List.of(1));
    }
    verdict = Verdict.ORDERED;
    submitted.clear();
    send(message("bft10", 0), ALL);
    assertThat(submitted).hasSize(1);
  }

  @Test
  void aLongStreamKeepsItsOrderAndDoesNotWait() {
    List<ByteString> envelopes = Stream.generate(() -> message("bft10", 0)).limit(3).toList();
    envelopes.forEach(frontends.get(2).openStream()::apply);
    assertThat(submitted).isEqualTo(envelopes);
  }
}
