package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.ledger.ViewChain;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.HeaderChain;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.ViewHistory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Audits and copies of a log in which replica 4 takes the place of replica 0. */
class LogAcrossViewsTest {
  private static final int W = 3;
  private static final long CHANGED_AT = 5;
  private static final Digest CLUSTER = LogFixture.CLUSTER;
  private static final Domains DOMAINS = Domains.only(CLUSTER);
  private static final View FIRST =
      View.genesis(
              View.Mode.BYZANTINE,
              W,
              List.of(1, 1, 1, 1),
              1,
              Limits.defaults(View.RequestAuthentication.VOUCHED))
          .managedBy(new View.Managers(List.of(new Bytes(new byte[32])), 1));
  private static final View SECOND = replacing(0, CHANGED_AT);

  private static final Verifier VERIFIER =
      new Verifier() {
        @Override
        public boolean replica(int replica, byte[] statement, Bytes signature) {
          return signature.equals(sign(replica, statement));
        }

        @Override
        public boolean client(ClientId client, byte[] statement, Bytes signature) {
          return false;
        }

        @Override
        public boolean key(Bytes publicKey, byte[] statement, Bytes signature) {
          return false;
        }
      };

  @TempDir private Path folder;
  private final HeaderChain chain = new HeaderChain();
  private final List<Record> records = new ArrayList<>();
  private final List<Certificate> certificates = new ArrayList<>();

  private static View replacing(int replica, long decidedAt) {
    ViewChange change = ViewChange.of(FIRST).without(replica).withMember(new View.Member(4, 1));
    return ViewChangeRule.STANDARD.next(change, FIRST, decidedAt, 0);
  }

  private static Bytes sign(int replica, byte[] statement) {
    return new Bytes(
        new Encoder().digest(new Encoder().i32(replica).raw(statement).hash()).toByteArray());
  }

  private void decideUpTo(long last, int view, int... signers) {
    for (long instance = chain.last() + 1; instance <= last; instance++) {
      Request.Kind kind = instance == CHANGED_AT ? Request.Kind.RECONFIGURE : Request.Kind.ORDERED;
      Request body = new Request(kind, new ClientId(1, 1), 1, instance, Bytes.EMPTY, Bytes.EMPTY);
      Batch batch =
          new Batch(
              new Batch.Header(
                  view, instance, instance, Digest.ZERO, 0, chain.header(instance - W)),
              List.of(body.reference()));
      List<Certificate.Vote> votes = new ArrayList<>();
      for (int id : signers) {
        byte[] statement = Statements.accept(CLUSTER, view, instance, 0, batch.digest(), id);
        votes.add(new Certificate.Vote(id, sign(id, statement)));
      }
      Certificate certificate = new Certificate(instance, 0, batch.digest(), votes);
      Record.Decided decided = new Record.Decided(batch, certificate, List.of(body));
      chain.append(decided);
      records.add(decided);
      certificates.add(certificate);
    }
  }

  private void decideInBothViews() {
    decideUpTo(SECOND.firstInstance() - 1, 0, 0, 1, 2);
    decideUpTo(12, 1, 2, 3, 4);
  }

  private void certify(int... signers) {
    byte[] statement = new ViewChain(DOMAINS, VERIFIER).statement(SECOND);
    List<Signed> signatures =
        IntStream.of(signers).mapToObj(id -> new Signed(id, sign(id, statement))).toList();
    records.add(new Record.Certified(new CertifiedView(SECOND, signatures)));
  }

  private Path write(long... checkpoints) throws Exception {
    Path data = folder.resolve("data");
    ReplicaLog.create(data, CLUSTER, 1);
    LogConfig config = LogConfig.of(CLUSTER, CLUSTER, 1, LogMode.MEMORY, FIRST.codecLimits());
    try (ReplicaLog log = ReplicaLog.open(data, config, new TestListener())) {
      log.start();
      for (int i = 0; i < records.size(); i++) {
        log.append(i + 1, records.get(i));
      }
      log.flush();
    }
    for (long instance : checkpoints) {
      try (CheckpointWriter writer = CheckpointStore.open(data, CLUSTER).begin(instance)) {
        writer.complete(head(instance, SECOND));
        writer.publish();
      }
    }
    return data;
  }

  private Bytes head(long instance, View decided) {
    ViewHistory views = new ViewHistory(1, FIRST, QuorumRule.STANDARD);
    views.decide(decided);
    views.onDelivered(instance);
    return new CheckpointHead(
            instance,
            LongStream.rangeClosed(instance - W + 1, instance).mapToObj(chain::header).toList(),
            certificates.subList((int) instance - W, (int) instance),
            List.of(Bytes.EMPTY, Bytes.EMPTY, views.snapshot(), Bytes.EMPTY))
        .encode();
  }

  private static ProvenViews views(Domains domains) {
    return new ProvenViews(FIRST, domains, VERIFIER, view -> {});
  }

  private static LogVerifier.Report verify(Path data) throws Exception {
    return LogVerifier.verify(data, CLUSTER, views(DOMAINS));
  }

  private StateCopy.Result copy(Path data, Domains domains) throws Exception {
    return new StateCopy(data, CLUSTER, views(domains)).to(folder.resolve("copy"), 2);
  }

  @Test
  void aCopyCarriesTheChainOfViewsAndTheServiceRecord() throws Exception {
    decideInBothViews();
    certify(1);
    certify(0, 1, 2);
    Path data = write(9);
    Files.writeString(data.resolve("service.yaml"), "service: kv");
    assertThat(verify(data).problems()).isEmpty();
    assertThat(copy(data, DOMAINS).checkpoint()).isEqualTo(9);
    LogVerifier.Report copied = verify(folder.resolve("copy"));
    assertThat(copied.problems()).isEmpty();
    assertThat(copied.lastDecision()).isEqualTo(12);
    assertThat(folder.resolve("copy/service.yaml")).hasContent("service: kv");
  }

  @Test
  void anotherGenerationsConfigurationIsNamedAsTheOnlyCause() throws Exception {
    decideUpTo(4, 0, 0, 1, 2);
    Path data = write();
    Digest other = new Digest(1, 2, 3, 4);
    Domains restored = new Domains(CLUSTER, List.of(new Domains.Restored(1, other)));
    Path copy = folder.resolve("copy");
    assertThatThrownBy(() -> new StateCopy(data, other, views(restored)).backUpTo(copy, 1))
        .hasMessageContaining("written under the configuration")
        .hasMessageContaining("restore")
        .hasMessageNotContaining("bad vote");
    assertThat(copy).doesNotExist();
    assertThat(LogVerifier.verify(data, other, views(restored)).problems())
        .singleElement()
        .asString()
        .contains("written under the configuration");
  }

  @Test
  void aRefusedCopyNamesOnlyTheFirstProblems() throws Exception {
    decideUpTo(4, 0, 0, 1, 2);
    decideUpTo(40, 0, 0, 1, 7);
    Path data = write();
    assertThatThrownBy(() -> copy(data, DOMAINS))
        .hasMessageContaining("instance 5 has a certificate with a bad vote")
        .hasMessageNotContaining("instance 8 ");
  }

  @Test
  void removedReplicasAndOldViewsDecideNothing() throws Exception {
    decideInBothViews();
    certify(0, 1, 2);
    decideUpTo(13, 1, 0, 1, 2);
    decideUpTo(14, 0, 0, 1, 2);
    decideUpTo(15, 2, 2, 3, 4);
    assertThat(verify(write()).problems())
        .contains(
            "the decision of instance 13 has a certificate with a bad vote of replica 0",
            "the decision of instance 14 names view 0, but view 1 orders it",
            "the decision of instance 15 names view 2, but view 1 orders it");
  }

  @Test
  void auditAndCopyEndBeforeAViewThatIsNotCertified() throws Exception {
    decideInBothViews();
    certify(1);
    Path data = write(6, 9);
    LogVerifier.Report report = verify(data);
    assertThat(report.problems()).isEmpty();
    assertThat(report.lastDecision()).isEqualTo(7);
    assertThat(report.unchecked()).isEqualTo(5);
    StateCopy.Result copied = copy(data, DOMAINS);
    assertThat(copied.checkpoint()).isEqualTo(6);
    assertThat(copied.lastDecision()).isEqualTo(7);
  }

  @Test
  void theViewOfARestoreReplacesThePendingOneInTheCheckpoint() throws Exception {
    decideUpTo(6, 0, 0, 1, 2);
    View restored = replacing(3, 7 - W);
    copy(write(6), new Domains(CLUSTER, List.of(new Domains.Restored(6, Digest.ZERO, restored))));
    try (CheckpointReader copied = CheckpointStore.open(folder.resolve("copy"), CLUSTER).open(6)) {
      assertThat(copied.manifest().head()).isEqualTo(head(6, restored));
    }
  }
}
