package dev.lockstep.cli.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.apps.ledger.Admission;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica process with a second version of its service, which would undo signed entries. */
@Timeout(300)
@Tag("integration")
class LedgerChangedServiceTest {
  private static final String UP = "up @g --no-replay --change-service --service ";

  private TestGroup group;
  private int receipts;

  /** Has no state, and lets everybody append. */
  public static class First implements Service {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public byte[] executeUnordered(byte[] query, MessageContext context) {
      return query;
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  /** Lets nobody append. */
  public static final class Second extends First implements Admission {
    @Override
    public String refusal(byte[] command, MessageContext context) {
      return "closed";
    }
  }

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
    group.init("--replicas 1 --ledger");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 20"));
    group.ok(UP + First.class.getName());
  }

  @AfterEach
  void end() {
    group.close();
  }

  private String append() throws IOException {
    String name = "deed" + receipts++;
    Files.writeString(group.path(name), name);
    return group.ok("ledger append @g @" + name);
  }

  private void assertOnlyTheFirstVersionStarts() {
    Commands.Output second = group.run(UP + Second.class.getName());
    assertThat(second.out() + second.err())
        .contains("conflict with the signed ledger", "version of the service that ran before");
    group.ok(UP + First.class.getName());
  }

  @Test
  void aRestartKeepsTheSignedEntries() throws IOException {
    append();
    group.ok("down @g");
    assertOnlyTheFirstVersionStarts();
    group.ok("ledger receipt @g 0 --out @again");
    assertThat(group.path("again")).hasSameBinaryContentAs(group.path("deed0.tlog-proof"));
  }

  @Test
  @Tag("slow")
  void soDoesARestore() throws IOException {
    restoreAfter(25);
  }

  @Test
  void soDoesARestoreWithoutACheckpoint() throws IOException {
    restoreAfter(1);
  }

  private void restoreAfter(int entries) throws IOException {
    while (receipts < entries) {
      append();
    }
    group.ok("down @g");
    group.ok("backup @g/replica-0 @b --no-require-recent");
    group.ok("up @g");
    append();
    group.ok("down @g");
    Path signed = group.path("g/replica-0/data/service/ledger-signed");
    byte[] later = Files.readAllBytes(signed);
    group.delete("g/replica-0/data");
    group.ok("restore @b @g --forget-later-decisions --accept-unvouched");
    assertThat(signed).exists();
    Files.write(signed, later); // as if the last entry had been signed during the backup
    assertOnlyTheFirstVersionStarts();
    assertThat(append().split(" ")[1]).isEqualTo("" + entries);
  }
}
