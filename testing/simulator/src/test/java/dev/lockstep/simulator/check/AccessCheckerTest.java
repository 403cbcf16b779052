package dev.lockstep.simulator.check;

import static dev.lockstep.simulator.Consortium.ACME;
import static dev.lockstep.simulator.Consortium.CLERK;
import static dev.lockstep.simulator.Consortium.ROGUE;
import static dev.lockstep.simulator.check.CheckFixture.ALICE;
import static dev.lockstep.simulator.check.CheckFixture.MALLORY;
import static dev.lockstep.simulator.check.CheckFixture.assertViolation;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.Enrolment;
import dev.lockstep.config.GovernanceCommand;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Consortium;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.SimCrypto;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AccessCheckerTest {
  private static final View VIEW =
      CheckFixture.four(1)
          .view()
          .withRulesVersion(RulesVersion.NEWEST)
          .withAccess(Consortium.FIRST);
  private static final Bytes WRITE = KvOperation.add(Consortium.registerOf(ACME), 1).encode();
  private static final Enrolment CLERK_OF_ACME = Enrolment.of(ACME, "client", CLERK);

  private final SimCrypto crypto = new SimCrypto(1);
  private final AccessChecker checker =
      new AccessChecker(
          new CheckContext(VIEW, Digest.ZERO, crypto, Set.of(), true, Set.of(), 1, 1, 1));
  private long instance;

  private Request deliver(ClientId client, String organisation, String role, Bytes operation) {
    Endorsement claims = Consortium.claims(organisation, Long.MAX_VALUE, List.of(role));
    Bytes presented = crypto.endorse(Consortium.keyOf(organisation), client, claims).encode();
    Request request =
        new Request(Request.Kind.ORDERED, client, ++instance, 1, operation, Bytes.EMPTY);
    Delivery.Command command = new Delivery.Command(0, client, instance, 1, request, presented);
    checker.saw(
        0,
        new Sighting.Delivered(
            1, new Delivery(instance, instance, Digest.ZERO, 0, 0, List.of(command), VIEW)));
    return request;
  }

  private void revokeAliceAs(String organisation) {
    byte[] revoke = new GovernanceCommand.Revoke(ALICE, Bytes.EMPTY).encode();
    deliver(
        MALLORY,
        organisation,
        "owner",
        new Bytes(CallEnvelope.wrap(CallEnvelope.Purpose.GOVERNANCE, "", revoke)));
  }

  private void serviceGets(Map<Integer, Enrolment> callers) {
    checker.saw(0, new Sighting.Admitted(1, instance, callers));
  }

  @Test
  void aRoleThatTheOrganisationMayNotGiveCountsForNothing() {
    Request request = deliver(MALLORY, ROGUE, "admin", WRITE);
    serviceGets(Map.of());
    assertViolation("I27", () -> serviceGets(Map.of(0, Enrolment.of(ROGUE, "client", "admin"))));
    assertViolation("I27", () -> checker.saw(0, new Sighting.Answered(request, Bytes.EMPTY)));
  }

  @Test
  void onlyItsOwnOrganisationRevokesAClient() {
    revokeAliceAs(ROGUE);
    deliver(ALICE, ACME, CLERK, WRITE);
    serviceGets(Map.of(0, CLERK_OF_ACME));
    assertViolation("I27", () -> serviceGets(Map.of()));

    revokeAliceAs(ACME);
    deliver(ALICE, ACME, CLERK, WRITE);
    serviceGets(Map.of());
    assertViolation("I27", () -> serviceGets(Map.of(0, CLERK_OF_ACME)));
  }
}
