package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationException.Outcome;
import dev.lockstep.api.MessageContext;
import dev.lockstep.fabric.Cases;
import dev.lockstep.fabric.OrderedOnly;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestEnvelope;
import dev.lockstep.fabric.block.EnvelopeForm;
import dev.lockstep.fabric.follow.CertifiedBlock;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.KnownEnvelopes;
import dev.lockstep.fabric.node.OrderedBlock;
import dev.lockstep.fabric.node.OrderingService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The inputs of {@link Cases} through a frontend's checks, and a node's admission and execution.
 */
class RecordedCasesTest {
  private static final UUID CLIENT = new UUID(1, 2);
  private static final int REQUEST_BYTES = 1 << 20;

  @TempDir Path folder;
  private final List<OrderedBlock> blocks = new ArrayList<>();
  private final Map<String, FrontendChannel> channels = new HashMap<>();
  private final List<FrontendChannel> all = new ArrayList<>();
  private OrderingService service;
  private RulesVersion rules = RulesVersion.CURRENT;
  private byte[] lastCommand;
  private SigningIdentity identity = Samples.orderer(1);

  private void start(String... ids) throws Exception {
    Map<String, Block> genesis = new HashMap<>();
    for (String id : ids) {
      genesis.put(id, Cases.genesis(id));
      channels.put(id, open(id));
    }
    service = new OrderingService(genesis, blocks::add);
    service.admit(Samples::nodes);
  }

  private FrontendChannel open(String id) throws IOException {
    Ledger ledger =
        Ledger.open(
            id,
            folder.resolve("chain-" + all.size()),
            Cases.bytes(id + "/genesis.block").toByteArray());
    all.add(new FrontendChannel(ledger, -1, () -> {}, List::of));
    return all.get(all.size() - 1);
  }

  @AfterEach
  void close() throws IOException {
    for (FrontendChannel channel : all) {
      channel.ledger().close();
    }
  }

  private Orders orders(Function<String, FrontendChannel> known) {
    OrderedOnly group =
        new OrderedOnly() {
          @Override
          public CompletableFuture<byte[]> invokeOrderedAsync(byte[] command) {
            lastCommand = command;
            return service.isValid(CLIENT, command)
                ? CompletableFuture.completedFuture(service.executeOrdered(command, at(Cases.NOW)))
                : CompletableFuture.failedFuture(
                    new InvocationException(Outcome.REFUSED, "refused"));
          }
        };
    return new Orders(
        known,
        "raftsig10"::equals,
        new SignatureChecks(Runnable::run),
        new Submitter(group, REQUEST_BYTES, () -> rules),
        identity,
        Samples::nodes,
        new KnownEnvelopes(false));
  }

  private static MessageContext at(Instant time) {
    return new MessageContext(
        new MessageContext.BatchContext(1, 0, 0, time.toEpochMilli() * 1000, 0), CLIENT, 1, 1, 0);
  }

  private CompletableFuture<Commands.Verdict> send(
      Function<String, FrontendChannel> known, String file) {
    return orders(known).take(EnvelopeForm.canonicalOrNull(Cases.bytes(file)));
  }

  /** Hands the blocks so far to a frontend. */
  private void deliver(FrontendChannel channel) throws IOException {
    for (OrderedBlock block : blocks) {
      if (block.channel().equals(channel.ledger().channel()) && block.number() == channel.next()) {
        channel.take(
            new CertifiedBlock(block.header(), block.data(), block.lastConfig(), List.of()));
      }
    }
  }

  @Test
  void eachIsAnsweredAsFabricAnsweredIt() throws Exception {
    start("plain", "capv3", "noeps", "acls", "maintplus", "maint", "fifth");
    for (JsonNode recorded : Samples.json("cases/answers.json").get("answers")) {
      Commands.Verdict verdict = send(channels::get, recorded.get("file").asText()).get();
      assertThat(verdict.status() + " " + verdict.info())
          .isEqualTo(recorded.get("status").asText() + " " + recorded.get("info").asText());
      deliver(channels.get("maint"));
    }
    assertThat(send(channels::get, "fifth/update.envelope").get().status())
        .isEqualTo(Status.BAD_REQUEST);
    service.executeOrdered(Commands.tick(), at(Cases.NOW.plusSeconds(60)));
    assertThat(blocks).extracting(OrderedBlock::channel).containsExactly("maint", "plain");
    assertThat(Samples.hex(blocks.get(1).data().get(0))).endsWith("1801");
  }

  @Test
  void anOrdinaryEnvelopeIsOrderedUnderTheRulesInForce() throws Exception {
    start("plain");
    rules = RulesVersion.V3;
    assertThat(send(channels::get, "plain/long-tag.envelope").get().status())
        .isEqualTo(Status.SUCCESS);
    assertThat(lastCommand).startsWith(Commands.withRules(RulesVersion.V3, new byte[0]));
    rules = RulesVersion.CURRENT;
    assertThat(send(channels::get, "plain/long-tag.envelope").get().status())
        .isEqualTo(Status.SUCCESS);
    assertThat(lastCommand).startsWith(Commands.withRules(RulesVersion.CURRENT, new byte[0]));
  }

  @Test
  void aFrontendThatIsBehindAnswersLikeOneThatIsNot() throws Exception {
    start("maint");
    FrontendChannel behind = open("maint");
    assertThat(send(channels::get, "maint/update.envelope").get().status())
        .isEqualTo(Status.SUCCESS);
    var update = send(id -> behind, "maint/update.envelope");
    var message = send(id -> behind, "maint/by-org1.envelope");
    deliver(behind);
    assertThat(update.get().status()).isEqualTo(Status.SUCCESS);
    assertThat(message.get().info()).contains("maintenance mode");
    assertThat(blocks).hasSize(1);
  }

  @Test
  void anEnvelopeBeyondTheGroupsLimitGetsAFinalStatus() throws Exception {
    start("plain");
    Envelope large =
        TestEnvelope.message("plain", REQUEST_BYTES).signedBy(Samples.user("User1", 1));
    Commands.Verdict verdict = orders(channels::get).take(large.toByteString()).get();
    assertThat(verdict.status()).isEqualTo(Status.BAD_REQUEST);
    assertThat(verdict.info()).contains("limits.request-bytes");
  }

  @Test
  void aPayloadThatOnlyJavaParsesIsRefused() throws Exception {
    start("plain");
    assertThat(
            orders(channels::get)
                .take(Cases.overflowingPayload("plain").toByteString())
                .get()
                .status())
        .isEqualTo(Status.BAD_REQUEST);
  }

  @Test
  void aChannelThatIsComingGetsNoFinalStatus() throws Exception {
    assertThat(send(any -> null, "../envelopes/raftsig10/12-burst-00.pb").get().status())
        .isEqualTo(Status.SERVICE_UNAVAILABLE);
    assertThat(send(any -> null, "../envelopes/bft10/12-burst-00.pb").get().status())
        .isEqualTo(Status.BAD_REQUEST);
  }

  @Test
  void aFrontendWhoseCertificateHasExpiredSaysSo() throws Exception {
    start("maint");
    identity = Samples.signer("extra/expired-orderer.ord", "OrdererMSP");

    assertThat(send(channels::get, "maint/update.envelope").get().info())
        .contains("its own certificate expired");
  }
}
