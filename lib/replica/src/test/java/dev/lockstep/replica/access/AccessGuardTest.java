package dev.lockstep.replica.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.GovernanceCommand;
import dev.lockstep.config.GovernanceCommand.Answer;
import dev.lockstep.config.Grants;
import dev.lockstep.config.GroupProposal;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ClientRequest;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.SignatureProvider;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.View;
import java.security.Signature;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The guard's verdicts where one of two organisations lies. */
class AccessGuardTest {
  private static final ClusterKeys KEYS = ClusterKeys.generate(1);
  private static final ClientAuthority ACME = ClientAuthority.generate("acme");
  private static final ClientAuthority LIAR = ClientAuthority.generate("liar");
  private static final ClusterConfig CLUSTER =
      ClusterConfig.builder("test")
          .local(KEYS)
          .organisation("acme", List.of(ACME.certificate()), List.of(0), Access.SHARED_ROLES)
          .organisation("liar", List.of(LIAR.certificate()), List.of(), List.of("reader"))
          .build();
  private static final long DAY = 86_400_000_000L;

  private AccessGuard guard = fresh();
  private View view = CLUSTER.view();
  private long now = System.currentTimeMillis() * 1000;
  private long instance;

  private record Client(ClientId id, Bytes presented) {}

  private static AccessGuard fresh() {
    return new AccessGuard(CLUSTER.domains(), CLUSTER.verifier(), new Object());
  }

  private static Client enrol(ClientAuthority authority, String... roles) {
    ClientCredentials made =
        authority.issue(CLUSTER.clusterDigest(), "name", Duration.ofDays(30), List.of(roles));
    return new Client(made.id(), made.certified().presented(CLUSTER.trust()));
  }

  private Grants inNextBatch(Client client) {
    guard.begin(new Delivery(++instance, now, Digest.ZERO, 0, 0, List.of(), view));
    return guard.of(new Delivery.Command(0, client.id, 1, 1, null, client.presented));
  }

  private String write(Client client) {
    return guard.refusal(inNextBatch(client), now, new byte[0], CallKind.ORDERED);
  }

  private Answer govern(Client client, GovernanceCommand command) throws DecodeException {
    byte[] reply = guard.govern(inNextBatch(client), command.encode());
    String forbidden = ForbiddenException.reasonIn(reply);
    return forbidden == null ? Answer.decode(reply) : new Answer(forbidden, List.of());
  }

  private static GovernanceCommand command(int content) {
    return new GovernanceCommand.Propose(true, new Bytes(new byte[] {(byte) content}));
  }

  @Test
  void anOrganisationCannotGiveItselfARole() {
    assertThat(write(enrol(ACME, "writer"))).isNull();
    assertThat(write(enrol(LIAR, "writer", "admin"))).isEqualTo(Grants.NO_RIGHT);
    assertThat(write(enrol(LIAR, "reader", "admin"))).isEqualTo("lacks the right write");
  }

  @Test
  void anOrganisationCannotActForAnother() {
    Client genuine = enrol(ACME, "writer");
    Client own = enrol(LIAR, "writer");
    Endorsement stolen = Endorsement.decodeOrNull(genuine.presented);
    Bytes relabelled = stolen.withProof(Endorsement.decodeOrNull(own.presented).proof()).encode();
    assertThat(write(genuine)).isNull();

    for (Bytes presented :
        List.of(
            genuine.presented,
            relabelled,
            new Bytes(new byte[9]),
            Endorsement.unnamed(stolen.authority(), new Bytes(new byte[128])).encode())) {
      assertThat(write(new Client(own.id, presented))).isEqualTo(Grants.FOREIGN);
    }
    assertThat(write(new Client(own.id, Bytes.EMPTY))).isEqualTo(Grants.NO_RIGHT);
  }

  @Test
  void anOrganisationRevokesOnlyItsOwnClients() throws DecodeException {
    Client alice = enrol(ACME, "writer");

    govern(enrol(LIAR, "owner"), new GovernanceCommand.Revoke(alice.id, Bytes.EMPTY));
    assertThat(write(alice)).isNull();

    govern(enrol(ACME, "owner"), new GovernanceCommand.Revoke(alice.id, Bytes.EMPTY));
    assertThat(write(alice)).isEqualTo(Grants.REVOKED);
  }

  @Test
  void anotherOrganisationCannotCertifyARevokedKeyAgain() throws Exception {
    ClientCredentials alice = ACME.issue(CLUSTER.clusterDigest(), "alice");
    ClientCertificate again =
        LIAR.certify(
            CLUSTER.clusterDigest(),
            "thief",
            alice.certificate().getPublicKey(),
            Duration.ofDays(1));
    Client thief = new Client(alice.id(), again.presented(CLUSTER.trust()));
    String subject = AccessRule.client(thief.id.high(), thief.id.low());
    view = view.withAccess(CLUSTER.access().and(List.of(AccessRule.of(subject, "write"))));
    assertThat(write(thief)).isNull();

    govern(
        enrol(ACME, "owner"),
        new GovernanceCommand.Revoke(alice.id(), ClientRequest.of(alice).proof()));
    byte[] hostPart = guard.fix(instance, () -> new byte[0]).get();
    assertThat(write(thief)).isEqualTo(Grants.REVOKED);
    guard = fresh();
    guard.restore(hostPart);
    assertThat(write(thief)).isEqualTo(Grants.REVOKED);
  }

  @Test
  void nothingElseThatAClientHasSignedPassesForItsRequest() throws Exception {
    ClientCredentials alice = ACME.issue(CLUSTER.clusterDigest(), "alice");
    byte[] own = ClientRequest.of(LIAR.issue(CLUSTER.clusterDigest(), "own")).proof().array();
    byte[] point = alice.publicKey().point().array();
    byte[] relabelled = own.clone();
    System.arraycopy(point, 0, relabelled, 0, point.length);
    byte[] call = new Encoder().label("LOCKSTEP-REQUEST").raw(new byte[100]).toByteArray();
    Signature signer = SignatureProvider.best().p256Signer(alice.key());
    signer.update(call);
    byte[] overheard = new Encoder().raw(point).raw(signer.sign()).raw(call).toByteArray();

    for (byte[] forged : List.of(own, relabelled, overheard, point, new byte[1], new byte[200])) {
      GovernanceCommand revoke = new GovernanceCommand.Revoke(alice.id(), new Bytes(forged));
      assertThat(govern(enrol(LIAR, "owner"), revoke).refusal()).contains("has not signed");
    }
    assertThat(write(new Client(alice.id(), alice.certified().presented(CLUSTER.trust()))))
        .isNull();
  }

  @Test
  void aClientDoesNotEscapeByPresentingNothing() throws DecodeException {
    Client alice = enrol(ACME);
    Client bob = enrol(ACME);
    view =
        view.withAccess(
            CLUSTER
                .access()
                .and(
                    List.of(
                        AccessRule.of(
                            AccessRule.client(alice.id.high(), alice.id.low()), "write"))));
    assertThat(write(alice)).isNull();
    assertThat(write(new Client(alice.id, Bytes.EMPTY))).isEqualTo(Grants.NO_RIGHT);

    view = view.withAccess(CLUSTER.access().and(List.of(AccessRule.of("everybody", "write"))));
    assertThat(write(new Client(bob.id, Bytes.EMPTY))).isNull();
    govern(enrol(ACME, "owner"), new GovernanceCommand.Revoke(bob.id, Bytes.EMPTY));
    assertThat(write(new Client(bob.id, Bytes.EMPTY))).isEqualTo(Grants.REVOKED);
  }

  @Test
  void anOpenSessionEndsWithItsCertificateItsRoleAndItsOrganisation() {
    Client alice = enrol(ACME, "writer");
    Access founded = CLUSTER.access();
    assertThat(write(alice)).isNull();

    view =
        view.withAccess(
            founded.with(founded.organisation("acme").orElseThrow().withRoles(List.of())));
    assertThat(write(alice)).isEqualTo(Grants.NO_RIGHT);
    view = view.withAccess(founded.without("acme"));
    assertThat(write(alice)).isEqualTo(Grants.FOREIGN);
    view = CLUSTER.view();
    now += 31 * DAY;
    assertThat(write(alice)).isEqualTo(Grants.EXPIRED);
  }

  @Test
  void aReadAndAWriteAreRefusedForTheSameReason() throws Exception {
    ClientCredentials made = ACME.issue(CLUSTER.clusterDigest(), "alice");
    Client alice = new Client(made.id(), made.certified().presented(CLUSTER.trust()));
    govern(
        enrol(ACME, "owner"),
        new GovernanceCommand.Revoke(alice.id, ClientRequest.of(made).proof()));
    view = view.withAccess(CLUSTER.access().without("acme"));

    Grants reader = guard.ofRead(alice.id, Endorsement.decodeOrNull(alice.presented), view);

    assertThat(guard.refusal(reader, now, new byte[0], CallKind.UNORDERED))
        .isEqualTo(Grants.FOREIGN);
    assertThat(write(alice)).isEqualTo(Grants.FOREIGN);
  }

  @Test
  void aRevocationIsUndoneWithItsBatchAndOutlastsACheckpoint() throws DecodeException {
    Client alice = enrol(ACME, "writer");
    Client owner = enrol(ACME, "owner");
    byte[] rest = {1, 2};
    govern(owner, new GovernanceCommand.Revoke(alice.id, Bytes.EMPTY));
    assertThat(guard.fix(instance - 1, () -> rest).get()).isEqualTo(rest);
    guard.rollBack(instance);
    assertThat(write(alice)).isNull();

    govern(owner, new GovernanceCommand.Revoke(alice.id, Bytes.EMPTY));
    guard.deliver(instance, false);
    assertThat(guard.revocations().describe()).as("of an unverified state").isEmpty();
    byte[] hostPart = guard.fix(instance, () -> rest).get();
    guard = fresh();

    assertThat(guard.restore(hostPart)).isEqualTo(rest);
    assertThat(write(alice)).isEqualTo(Grants.REVOKED);
    assertThat(guard.fix(instance, () -> rest).get()).isEqualTo(hostPart);
  }

  @Test
  void oneOrganisationsProposalsLeaveTheOthersAlone() throws DecodeException {
    Client liar = enrol(LIAR, "owner");
    Client acme = enrol(ACME, "owner");
    for (int i = 0; i < GroupProposal.MOST_OPEN; i++) {
      assertThat(govern(liar, command(i)).refusal()).isEmpty();
    }
    assertThat(govern(liar, command(99)).refusal()).contains("at most 8");
    long number = govern(acme, command(0)).proposals().get(0).number();

    assertThat(govern(enrol(ACME, "writer"), command(1)).refusal()).contains("role owner");
    assertThat(govern(liar, new GovernanceCommand.Withdraw(number)).refusal())
        .contains("only acme");
    ManagerKey stranger = ManagerKey.generate();
    ManagerApprovals managers = new ManagerApprovals(CLUSTER, view);
    for (ManagerKey named : List.of(stranger, KEYS.manager())) {
      assertThat(
              govern(
                      liar,
                      new GovernanceCommand.Approve(
                          number, named.publicKey(), managers.sign(new byte[1], stranger)))
                  .refusal())
          .contains("no manager's signature");
    }
    govern(
        liar,
        new GovernanceCommand.Approve(
            number, KEYS.manager().publicKey(), managers.sign(new byte[1], KEYS.manager())));
    now += 15 * DAY;

    assertThat(govern(acme, new GovernanceCommand.Show()).proposals())
        .singleElement()
        .satisfies(kept -> assertThat(kept.number()).isEqualTo(number))
        .satisfies(kept -> assertThat(kept.isApproved()).isTrue());
  }
}
