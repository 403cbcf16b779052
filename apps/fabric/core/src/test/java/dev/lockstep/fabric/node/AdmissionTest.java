package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.api.MessageContext;
import dev.lockstep.fabric.Cases;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestEnvelope;
import dev.lockstep.fabric.block.EnvelopeForm;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.protocol.bytes.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.Test;

/** What a node vouches for, whatever a frontend has checked. */
class AdmissionTest {
  private static final UUID CLIENT = new UUID(1, 2);

  private static OrderingService service(String channel) throws Exception {
    OrderingService service =
        new OrderingService(Map.of(channel, Cases.genesis(channel)), block -> {});
    service.admit(Samples::nodes);
    return service;
  }

  private static byte[] submit(ByteString envelope) {
    return Commands.submit(List.of(envelope));
  }

  private static Status execute(OrderingService service, byte[] command) throws Exception {
    MessageContext context =
        new MessageContext(
            new MessageContext.BatchContext(1, 0, 0, Cases.NOW.toEpochMilli() * 1000, 0),
            CLIENT,
            1,
            1,
            0);
    return Commands.readVerdicts(service.executeOrdered(command, context), 1).get(0).status();
  }

  @Test
  void theCommandAloneDecidesByWhichRulesItIsExecuted() throws Exception {
    byte[] command = submit(Cases.bytes("plain/ed25519.envelope"));
    OrderingService service = service("plain");
    assertThat(execute(service, command)).isEqualTo(Status.FORBIDDEN);
    assertThat(execute(service, Commands.withRules(RulesVersion.V2, command)))
        .isEqualTo(Status.SUCCESS);
  }

  @Test
  void aConsenterThatIsNoNodeIsNotAdmitted() throws Exception {
    assertThat(service("fifth").isValid(CLIENT, submit(Cases.uncheckedConfig("fifth")))).isFalse();
  }

  @Test
  void aConfigurationIsAdmittedBeforeAndAfterItIsExecuted() throws Exception {
    OrderingService service = service("maint");
    byte[] command = submit(Cases.uncheckedConfig("maint"));
    assertThat(service.isValid(CLIENT, command)).isTrue();
    assertThat(execute(service, command)).isEqualTo(Status.SUCCESS);
    assertThat(service.isValid(CLIENT, command)).isTrue();
  }

  @Test
  void aConfigurationOfAChannelThatIsNotKnownYetIsNotAdmitted() throws Exception {
    assertThat(service("plain").isValid(CLIENT, submit(Cases.uncheckedConfig("maint")))).isFalse();
  }

  @Test
  void whatStopsAPeerIsNotAdmittedFromAnyFrontend() throws Exception {
    for (String channel : List.of("capv3", "noeps", "acls", "maintplus")) {
      byte[] command = submit(Cases.uncheckedConfig(channel));
      assertThat(service(channel).isValid(CLIENT, command)).as(channel).isFalse();
    }
    OrderingService plain = service("plain");
    ByteString longTag = Cases.bytes("plain/long-tag.envelope");
    assertThat(plain.isValid(CLIENT, submit(longTag))).isFalse();
    assertThat(plain.isValid(CLIENT, submit(EnvelopeForm.canonicalOrNull(longTag)))).isTrue();
    assertThat(plain.isValid(CLIENT, submit(Cases.overflowingPayload("plain").toByteString())))
        .isFalse();
  }

  @Test
  void aSignatureThatTheProcessKnowsIsNotVerifiedAgain() throws Exception {
    OrderingService service = service("plain");
    ByteString unsigned =
        TestEnvelope.message("plain", 1).signedBy(Samples.user("User1", 1)).toBuilder()
            .setSignature(ByteString.copyFromUtf8("none"))
            .build()
            .toByteString();
    assertThat(service.isValid(CLIENT, submit(unsigned))).isFalse();

    service.knownEnvelopes().onSigned(ParsedEnvelope.of(unsigned.toByteArray()));
    assertThat(service.isValid(CLIENT, submit(unsigned))).isTrue();
    assertThat(execute(service, submit(unsigned))).isEqualTo(Status.SUCCESS);
    assertThat(service.isValid(CLIENT, submit(unsigned))).as("a later copy").isTrue();
  }

  @Test
  void anUnverifiedStateAcknowledgesNothing() throws Exception {
    OrderingService service = service("plain");
    List<Digest> ordered = new ArrayList<>();
    service.knownEnvelopes().watch(ordered::add);
    Envelopes make = new Envelopes(Samples.user("User1", 1), "plain");
    execute(service, submit(make.message(1, 8).toByteString()));
    service.onUnverified();
    execute(service, submit(make.message(2, 8).toByteString()));
    assertThat(ordered).hasSize(1);
  }
}
