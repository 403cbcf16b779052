package dev.lockstep.cli.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.TimeWindow;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(1200)
class NotaryCommandsTest {
  private static final String SOURCE = "ab".repeat(32);

  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  private static String spend(int id, int state) {
    return " --tx %064x --input %s:%d".formatted(id, SOURCE, state);
  }

  @Test
  @Tag("slow")
  void aReceiptHoldsOnlyForItsWholeTransaction() {
    assertThat(group.refused("notary init @g --parameter notary.states=many")).contains("quota");
    group.ok(
        "notary init @g --replicas 1 --parameter notary.states=1 --base-port " + group.basePort());
    assertThat(group.refused("up @g --service kv")).contains("leave --service out");
    group.ok("up @g");
    group.ok("trust @g @trust");
    String transaction = spend(1, 0) + " --reference " + SOURCE + ":1 --until 2999-01-01T00:00:00Z";
    assertThat(group.refused("notary commit @g" + spend(1, 0) + " --until 2001-01-01T00:00Z"))
        .contains("outside the window");
    assertThat(group.refused("notary commit @g" + spend(1, 0) + " --until 2999-01-01"))
        .contains("--until", "zone");
    assertThat(group.refused("notary commit @g" + spend(1, -1))).contains("--input");
    assertThat(group.refused("notary commit @g --tx 12")).contains("64 hexadecimal");
    assertThat(group.ok("notary consumed @g " + SOURCE + ":0")).contains("is not consumed");

    String first = group.ok("notary commit @g --receipt @r1" + transaction);
    assertThat(group.ok("notary commit @g --receipt @r2" + transaction)).isEqualTo(first);
    assertThat(group.refused("notary commit @g --receipt @r3" + spend(2, 0)))
        .contains("input " + SOURCE + ":0");
    assertThat(group.path("r3")).doesNotExist();
    assertThat(group.refused("notary commit @g" + spend(1, 2))).contains("other inputs");
    assertThat(group.refused("notary commit @g" + spend(2, 2))).contains("quota");
    assertThat(group.run("status @g").out())
        .contains("DEGRADED", "1 of its 1 states")
        .doesNotContain("Delete data");

    group.ok("notary verify --trust @trust @r1" + transaction);
    group.ok("notary verify --trust @trust @r2" + transaction);
    for (String other :
        List.of(transaction.replace(":0 ", ":2 "), spend(1, 0), " --tx %064x".formatted(1))) {
      assertThat(group.refused("notary verify --trust @trust @r1" + other))
          .contains("these inputs");
    }
    group.ok("ledger receipt @g 3 --out @conflict");
    assertThat(group.refused("notary verify --trust @trust @conflict" + spend(2, 0)))
        .contains("does not show a commit");
  }

  @Test
  @Tag("integration")
  void theClientsOfAnEarlierNotaryKeepTheirRightsAndTheManagersChangeThem() {
    group.ok(
        "notary init @g --replicas 1 --founded-under 2 --parameter notary.clients=c1-2 --parameter ledger.auditors=c3-4 --base-port "
            + group.basePort());
    group.ok("up @g");
    assertThat(group.refused("notary limits @g --client client")).contains("lockstep upgrade");
    group.ok("upgrade @g --yes");
    assertThat(group.ok("view show @g")).contains("client c1-2: commit", "client c3-4: audit");
    group.ok("client-cert @g party --role writer");
    String commit = "notary commit @g/client-party";
    assertThat(group.refused(commit + spend(1, 1))).contains("lockstep grant");
    group.ok("notary limits @g --client party:1");
    group.ok(commit + spend(1, 1));
    assertThat(group.refused(commit + spend(2, 2))).contains("quota");
    group.ok("notary limits @g --remove-client party");
    assertThat(group.refused(commit + spend(2, 2))).contains("may not commit");
    group.ok("notary limits @g --all-clients");
    group.ok(commit + spend(2, 2));
  }

  /** Commits one by one, so that there are instances enough for checkpoints. */
  private void commitMany(int from, int count) throws IOException {
    try (ServiceProxy proxy =
        ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofMinutes(2))) {
      LedgerClient ledger = new LedgerClient(proxy);
      for (int i = from; i < from + count; i++) {
        List<StateRef> input = List.of(StateRef.parse(SOURCE + ":" + i));
        ledger.call(
            new Transaction(TxId.parse("%064x".formatted(i)), input, List.of(), TimeWindow.ALWAYS)
                .command());
      }
    }
  }

  @Test
  @Tag("slow")
  void withRollWeightsANewMembershipBackupAndRestore() throws Exception {
    group.ok("notary init @g --base-port " + group.basePort());
    Path cluster = group.path("g/cluster.yaml");
    Files.writeString(cluster, Files.readString(cluster).replace("period: 10000", "period: 50"));
    group.ok("up @g --timeout 300");
    group.ok("trust @g @trust");
    group.ok("notary commit @g --receipt @early" + spend(0, 0));
    commitMany(1, 299);
    group.ok("ledger mirror @g @before");
    group.ok("roll @g --timeout 300");
    group.ok("view @g --timeout 300 add");
    group.ok("view @g --timeout 300 set-weights 0=2 1=2");
    group.ok("notary commit @g --receipt @weighted" + spend(300, 300));
    group.ok("trust @g @trust");
    group.ok("notary verify --trust @trust @weighted" + spend(300, 300));

    group.ok("view @g --timeout 300 replace 0 1 2 3 4");
    assertThat(group.ok("trust @g @newer")).contains("[5, 6, 7, 8, 9]");
    group.ok("trust @newer @trust");
    assertThat(group.refused("notary verify --trust @trust @early" + spend(0, 0)))
        .contains("gives a new receipt");
    assertThat(group.run("notary verify --trust @trust --view 0 @early" + spend(0, 0)).err())
        .startsWith("WARNING");
    group.ok("ledger receipt @g 0 --out @renewed");
    group.ok("notary verify --trust @trust @renewed" + spend(0, 0));
    assertThat(group.refused("notary commit @g" + spend(999, 0))).contains("is consumed");
    assertThat(group.ok("ledger mirror @g @before")).contains("302 entries");

    group.ok("backup @g/replica-5 @backup");
    assertThat(group.path("backup/service/ledger/entries")).exists();
    group.ok("notary commit @g --receipt @forgotten" + spend(400, 400));
    group.ok("down @g");
    for (int id = 5; id < 10; id++) {
      Files.move(group.path("g/replica-" + id + "/data"), group.path("lost-" + id));
    }
    assertThat(group.ok("restore @backup @g --forget-later-decisions"))
        .contains("notary resume", "new origin");
    group.ok("up @g --timeout 300");
    group.ok("notary resume @g --accept-loss");
    group.ok("notary commit @g --receipt @again" + spend(401, 400));
    assertThat(group.refused("notary commit @g" + spend(999, 0))).contains("is consumed");
    assertThat(group.refused("trust @g @trust")).contains("restored");
    group.ok("trust @g @restored");
    group.ok("notary verify --trust @trust @forgotten" + spend(400, 400));
    group.ok("notary verify --trust @restored @again" + spend(401, 400));
    assertThat(group.refused("notary verify --trust @trust @again" + spend(401, 400)))
        .contains("generation");
    assertThat(group.refused("ledger mirror @g @before")).contains("before a restore");
    group.ok("ledger mirror @g @after --commands");
    assertThat(group.ok("ledger audit @after --trust @restored")).contains("All 305 entries");
  }

  @Test
  @Tag("integration")
  void aMirrorIsReadWithTheTrustFileOfTheFirstDay() throws IOException {
    group.ok("notary init @g --replicas 1 --base-port " + group.basePort());
    group.ok("up @g");
    group.ok("trust @g @trust");
    group.ok("view replace @g 0");
    group.ok("backup @g/replica-1 @backup");
    group.ok("notary commit @g" + spend(1, 0));
    group.ok("ledger mirror @g @mirror --commands");
    group.ok("down @g");
    assertThat(group.ok("ledger audit @mirror --trust @trust")).contains("All 1 entries");
    group.ok("restore @backup @g --set-aside --forget-later-decisions");
    group.ok("up @g");
    group.copy("mirror", "unproven");
    group.delete("unproven/proof");
    group.refused("notary resume @g --mirror @unproven --trust @trust");
    group.ok("notary resume @g --mirror @mirror --trust @trust");
    assertThat(group.refused("notary commit @g" + spend(2, 0))).contains("is consumed");
  }
}
