package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.api.MessageContext;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.config.ConfigEnvelopes;
import dev.lockstep.fabric.config.ConfigUpdates;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.load.Envelopes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The service's listener and request verifier learn nothing from an unverified state. */
class UnverifiedStateTest {
  private static final String FIRST = "raftsig10";
  private static final String ADDED = "raftsig100";
  private static final UUID CLIENT = new UUID(1, 2);
  private static final long NOW_MICROS = 1_795_810_000_000_000L;

  private final List<String> events = new ArrayList<>();
  private OrderingService service;

  private final class Recorder implements OrderingService.Listener {
    @Override
    public void onBlock(OrderedBlock block) {
      events.add("block " + block.number() + " of " + block.data().size());
    }

    @Override
    public void onWaiting(String channel, long dueMicros, int leader) {
      events.add("waiting " + channel);
    }

    @Override
    public void onJoined(String channel, ByteString genesis) {
      events.add("joined " + channel);
    }

    @Override
    public void onRestored(List<OrderingService.ChannelTip> tips) {
      tips.forEach(tip -> events.add("tip " + tip.channel() + " " + tip.header().getNumber()));
    }

    @Override
    public void awaitStored() {
      events.add("stored");
    }
  }

  @BeforeEach
  void start() throws RefusedException {
    service = new OrderingService(Map.of(FIRST, Samples.genesis(FIRST)), new Recorder());
  }

  private static ByteString genesis(String channel) {
    return Samples.bytes("genesis/" + channel + ".block");
  }

  /** A channel at its genesis block, with envelopes whose batch is overdue. */
  private static ChannelSnapshot channel(String id, ByteString genesis, String... pending)
      throws RefusedException {
    RulesAtConfig rules = RulesAtConfig.ofBlock(id, Samples.genesis(id));
    ChannelState state = new ChannelState(id, genesis, Samples.genesis(id).getHeader(), 0, rules);
    for (String envelope : pending) {
      state.cutter.add(
          new BatchCutter.Pending(ByteString.copyFromUtf8(envelope), 1), rules.batchLimits(), 0);
    }
    return ChannelSnapshot.of(state);
  }

  private static ChannelSnapshot first(String... pending) throws RefusedException {
    return channel(FIRST, ByteString.EMPTY, pending);
  }

  private void install(ChannelSnapshot... channels) throws IOException {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    ChannelSnapshot.write(List.of(channels), Directory.EMPTY, RestorePause.NONE, state);
    service.onUnverified();
    service.restore(new ByteArrayInputStream(state.toByteArray()));
  }

  private void execute(byte[] command) {
    service.executeOrdered(
        command,
        new MessageContext(
            new MessageContext.BatchContext(1, 0, 0, NOW_MICROS, 0), CLIENT, 1, 1, 0));
  }

  private void joinAdded() {
    execute(
        Commands.join(
            new Envelopes(Samples.ordererAdmin(), FIRST).join(genesis(ADDED)).toByteString()));
  }

  private static Envelopes user(String channel) {
    return new Envelopes(Samples.user("User1", 1), channel);
  }

  @Test
  void aForgedStateLeavesNoTrace() throws Exception {
    install(first("invented"), channel(ADDED, genesis(ADDED)));
    execute(Commands.tick());
    assertThat(events).isEmpty();

    install(first());
    service.onVerified();
    assertThat(events).containsExactly("tip " + FIRST + " 0");
  }

  @Test
  void withheldEventsFollowVerification() throws Exception {
    install(first("one", "two"));
    joinAdded();
    execute(Samples.submit(List.of(user(FIRST).message(1, 10).toByteString())));
    assertThat(events).isEmpty();

    service.onVerified();
    assertThat(events)
        .containsExactly(
            "joined " + ADDED,
            "block 1 of 2",
            "tip " + FIRST + " 1",
            "tip " + ADDED + " 0",
            "waiting " + FIRST);

    events.clear();
    execute(Samples.submit(List.of(user(ADDED).message(2, 10).toByteString())));
    assertThat(events).containsExactly("waiting " + ADDED);
  }

  /** A forged last configuration number is signed too, and vanishes with the next configuration. */
  @Test
  void blocksBeforeAConfigurationAreLeftToBeFetched() throws Exception {
    install(first("one", "two"));
    ConfigUpdates.Proposal update =
        ConfigUpdates.propose(Samples.config(FIRST), Samples.UPDATES.get(0));
    execute(
        Samples.submit(
            List.of(ConfigEnvelopes.wrap(update, Samples.orderer(1), Samples.NOW).toByteString())));
    service.onVerified();
    assertThat(events).containsExactly("block 2 of 1", "tip " + FIRST + " 2");
  }

  @Test
  void aSnapshotOfAnUnverifiedStateWaitsOnlyForEarlierBlocks() throws Exception {
    install(first("invented"));
    execute(Commands.tick());
    service.snapshot().writeTo(OutputStream.nullOutputStream());
    assertThat(events).containsExactly("stored");
  }

  /** The verifier checks a signature only if its rules know the channel and the signer. */
  private boolean verifierKnows(String channel) {
    ByteString badSignature =
        user(channel).message(1, 10).toBuilder()
            .setSignature(user(channel).message(2, 10).getSignature())
            .build()
            .toByteString();
    return !service.isValid(CLIENT, Samples.submit(List.of(badSignature)));
  }

  @Test
  void theVerifierKeepsTheLastVerifiedRules() throws Exception {
    install(first(), channel(ADDED, genesis(ADDED)));
    assertThat(verifierKnows(FIRST)).isTrue();
    assertThat(verifierKnows(ADDED)).isFalse();

    install(first());
    joinAdded();
    assertThat(verifierKnows(ADDED)).isFalse();

    service.onVerified();
    assertThat(verifierKnows(ADDED)).isTrue();
  }

  @Test
  void aForgedStateDoesNotDecideWhichStatesAreAcceptedLater() throws Exception {
    install(first(), channel(FIRST, genesis(FIRST)));
    install(first());
    service.onVerified();
    assertThat(events).containsExactly("tip " + FIRST + " 0");
  }
}
