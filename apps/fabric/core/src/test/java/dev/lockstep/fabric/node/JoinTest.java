package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.Commands.Verdict;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.Test;

/** A channel is added to the service. */
class JoinTest {
  private static final String FIRST = "raftsig10";
  private static final String ADDED = "raftsig100";
  private static final ByteString GENESIS = Samples.bytes("genesis/" + ADDED + ".block");

  private final List<String> told = new ArrayList<>();
  private final OrderingService service = service();
  private long instance;

  private OrderingService service() {
    try {
      return new OrderingService(
          Map.of(FIRST, Samples.genesis(FIRST)),
          new OrderingService.Listener() {
            @Override
            public void onBlock(OrderedBlock block) {
              told.add(block.channel() + " " + block.number());
            }

            @Override
            public void onJoined(String channel, ByteString genesis) {
              assertThat(genesis).isEqualTo(GENESIS);
              told.add(channel + " joined");
            }
          });
    } catch (RefusedException e) {
      throw new IllegalStateException(e);
    }
  }

  private Verdict execute(byte[] command) throws Exception {
    return Commands.readVerdicts(ordered(command), 1).get(0);
  }

  private byte[] ordered(byte[] command) {
    MessageContext context =
        new MessageContext(
            new MessageContext.BatchContext(++instance, 0, 0, 1_795_810_000_000_000L, 0),
            new UUID(1, 2),
            1,
            instance,
            0);
    return service.executeOrdered(command, context);
  }

  private Verdict join(SigningIdentity by, String existing, ByteString genesis) throws Exception {
    return execute(Commands.join(new Envelopes(by, existing).join(genesis).toByteString()));
  }

  private Verdict message() throws Exception {
    return execute(
        Samples.submit(
            List.of(new Envelopes(Samples.user("User1", 1), ADDED).message(1, 10).toByteString())));
  }

  @Test
  void anAdminOfTheOrderersAddsAChannel() throws Exception {
    assertThat(message().info()).isEqualTo("channel does not exist");
    assertThat(join(Samples.ordererAdmin(), FIRST, GENESIS).status()).isEqualTo(Status.SUCCESS);
    assertThat(message().status()).isEqualTo(Status.SUCCESS);
    assertThat(told).containsExactly(ADDED + " joined");
    assertThat(service.executeUnordered(Commands.genesis(ADDED, RulesVersion.CURRENT), null))
        .isEqualTo(GENESIS.toByteArray());
    assertThat(join(Samples.ordererAdmin(), FIRST, GENESIS).info()).contains("exists already");
  }

  @Test
  void queriesHaveTheSameAnswerWhenTheyAreOrdered() throws Exception {
    join(Samples.ordererAdmin(), FIRST, GENESIS);
    for (byte[] query :
        List.of(Commands.genesis(ADDED, RulesVersion.CURRENT), Commands.heights())) {
      assertThat(ordered(query)).isNotEmpty().isEqualTo(service.executeUnordered(query, null));
    }
  }

  @Test
  void nobodyElseDoes() throws Exception {
    assertThat(join(Samples.user("Admin", 1), FIRST, GENESIS).status()).isEqualTo(Status.FORBIDDEN);
    assertThat(join(Samples.orderer(1), FIRST, GENESIS).status()).isEqualTo(Status.FORBIDDEN);
    assertThat(
            join(Samples.signer("extra/outsider-admin.ord", "OrdererMSP"), FIRST, GENESIS).status())
        .isEqualTo(Status.FORBIDDEN);
    assertThat(
            execute(Commands.join(Samples.bytes("envelopes/raftsig10/10-message-200.pb"))).info())
        .contains("not one to add a channel");
    assertThat(told).isEmpty();
  }

  @Test
  void whatIsNoGenesisBlockIsRefused() throws Exception {
    SigningIdentity admin = Samples.ordererAdmin();
    assertThat(join(admin, "nosuch", GENESIS).info()).isEqualTo("channel does not exist");
    assertThat(join(admin, FIRST, ByteString.copyFromUtf8("no block")).status())
        .isEqualTo(Status.BAD_REQUEST);
    assertThat(join(admin, FIRST, Samples.bytes("blocks/raftany10/0001.pb")).status())
        .isEqualTo(Status.BAD_REQUEST);
    assertThat(join(admin, FIRST, Samples.bytes("blocks/raftany10/0008.pb")).info())
        .contains("no genesis block");
    assertThat(told).isEmpty();
  }

  @Test
  void itIsInTheState() throws Exception {
    join(Samples.ordererAdmin(), FIRST, GENESIS);
    message();
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    try (Snapshot snapshot = service.snapshot()) {
      snapshot.writeTo(state);
    }
    told.clear();
    OrderingService other = service();
    other.restore(new ByteArrayInputStream(state.toByteArray()));
    assertThat(told).containsExactly(ADDED + " joined");
    assertThat(Commands.readHeights(other.executeUnordered(Commands.heights(), null)))
        .contains(new Commands.ChannelHeight(ADDED, 1, 0, 1));
  }
}
