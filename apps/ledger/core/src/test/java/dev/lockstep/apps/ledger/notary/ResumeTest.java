package dev.lockstep.apps.ledger.notary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.apps.ledger.Entry;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.testkit.TestHost;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResumeTest {
  private static final long RESTORED_AFTER = 10;

  private long instance;
  private int rules = 2;
  private NotaryService notary = notary(List.of(RESTORED_AFTER));

  private NotaryService notary(List<Long> restores) {
    NotaryService made =
        new NotaryService(
            new TestHost(Map.of(NotaryParameters.STATES, "5")).restoredAfter(restores));
    made.setApprovals(
        new ManagedService.Approvals() {
          @Override
          public boolean isApproved(byte[] statement, byte[] approval) {
            return approval.length == 65;
          }

          @Override
          public int rulesVersion() {
            return rules;
          }
        });
    return made;
  }

  private MessageContext next() {
    return new MessageContext(
        new MessageContext.BatchContext(++instance, 0, 0, 1, 0), new UUID(1, 1), 1, 1, 0);
  }

  private NotaryWire.Status run(byte[] command) {
    return NotaryWire.Status.values()[notary.executeOrdered(command, next())[1]];
  }

  private static byte[] spend(int id, int from, int to) {
    return new Transaction(
            NotaryRulesTest.id(id),
            IntStream.range(from, to).mapToObj(NotaryRulesTest::state).toList(),
            List.of(),
            TimeWindow.ALWAYS)
        .command();
  }

  private static byte[] approved(NotaryChange change) {
    return Arrays.copyOf(change.statement(), change.statement().length + 65);
  }

  private void restart(List<Long> restores) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    notary.snapshot().writeTo(out);
    notary = notary(restores);
    notary.restore(new ByteArrayInputStream(out.toByteArray()));
  }

  /** Has the managers approve these discarded commits, and returns their parts of 400 bytes. */
  private List<byte[]> approve(byte[]... commits) throws Exception {
    instance = RESTORED_AFTER;
    LaterCommits later = new LaterCommits(RESTORED_AFTER, 400);
    MessageDigest sha = MessageDigest.getInstance("SHA-256");
    for (byte[] commit : commits) {
      later.add(
          new Entry(
              Entry.Kind.CALL,
              next(),
              0,
              commit.length,
              new Bytes(sha.digest(commit)),
              new Bytes(sha.digest(NotaryWire.Status.COMMITTED.alone()))),
          commit);
    }
    assertThat(later.count()).isEqualTo(commits.length);
    List<byte[]> parts = later.commands();
    NotaryChange resume = new NotaryChange.Resume(1, Digest.hash(parts.get(0)), "test");
    assertThat(run(resume.statement())).isEqualTo(NotaryWire.Status.FORBIDDEN);
    assertThat(run(approved(resume))).isEqualTo(NotaryWire.Status.FOUND);
    return parts;
  }

  @Test
  void commitsArriveInOrderAcrossRestartsAndBeyondTheQuota() throws Exception {
    assertThat(run(spend(1, 0, 1))).isEqualTo(NotaryWire.Status.COMMITTED);
    List<byte[]> parts = approve(spend(2, 1, 30), spend(3, 0, 1), spend(4, 0, 0));
    assertThat(parts).hasSizeGreaterThan(3).allMatch(part -> part.length <= 400 - 8);
    assertThat(notary.refusal(parts.get(1), next())).contains("does not await");
    for (byte[] part : parts) {
      assertThat(notary.refusal(spend(5, 29, 30), next())).contains("notary resume");
      assertThat(run(part)).isEqualTo(NotaryWire.Status.FOUND);
      restart(List.of(RESTORED_AFTER));
    }

    assertThat(run(spend(5, 29, 30))).isEqualTo(NotaryWire.Status.CONFLICT);
    assertThat(run(spend(2, 1, 30))).isEqualTo(NotaryWire.Status.REPEATED);
    assertThat(run(spend(1, 0, 1))).isEqualTo(NotaryWire.Status.REPEATED);
    assertThat(run(spend(3, 0, 1)))
        .as("the backup has another spend of it")
        .isEqualTo(NotaryWire.Status.CONFLICT);
    assertThat(run(spend(6, 40, 41))).isEqualTo(NotaryWire.Status.FULL);
  }

  @Test
  void anotherRestoreVoidsAnUnfinishedImport() throws Exception {
    byte[] part = approve(spend(2, 1, 2)).get(0);
    restart(List.of(RESTORED_AFTER, instance));

    assertThat(run(part)).isEqualTo(NotaryWire.Status.FORBIDDEN);
    assertThat(notary.refusal(spend(5, 1, 2), next())).contains("notary resume");
  }

  @Test
  void underTheFirstRulesTheNewCommandsAreMalformed() {
    rules = 1;
    byte[] limits = approved(new NotaryChange.Limits(1, NotaryParameters.of(Map.of())));

    assertThat(notary.isValid(new UUID(1, 1), limits)).isFalse();
    assertThat(notary.refusal(limits, next())).isNull();
    assertThat(List.of(run(limits), run(NotaryWire.Request.STATUS.start().toByteArray())))
        .containsOnly(NotaryWire.Status.MALFORMED);
  }
}
