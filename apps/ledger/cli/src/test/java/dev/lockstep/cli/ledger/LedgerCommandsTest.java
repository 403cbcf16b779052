package dev.lockstep.cli.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(900)
class LedgerCommandsTest {
  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  @Test
  void aStrangerVerifiesAFileAndBadInputChangesNothing() throws IOException {
    for (String bad :
        List.of(
            "--crash-only",
            "--durability memory",
            "--parameter ledger.auditors=bob",
            "--parameter ledger.bytes=5",
            "--parameter ledger.byte=5GiB")) {
      group.refused("init @g --ledger " + bad);
      assertThat(group.path("g")).doesNotExist();
    }
    group.init("--replicas 1 --ledger");
    assertThat(group.ok("up @g --service kv")).contains("State quota");
    Files.writeString(group.path("deed"), "a deed");
    group.ok("kv @g put a 1");
    int index = Integer.parseInt(group.ok("ledger append @g @deed").split(" ")[1]);
    String entries = (index + 1) + " entries";
    assertThat(group.refused("ledger append @g @deed")).contains("exists already");
    assertThat(group.refused("ledger append @g @missing")).contains("No such file");
    assertThat(group.refused("ledger receipt @g 99 --out @none")).contains(entries);
    group.ok("ledger receipt @g 0 --out @call");
    group.ok("trust @g @trust");
    assertThat(group.refused("ledger mirror @g @g")).contains("neither empty nor a mirror");
    group.ok("client-cert @g bob --role reader");
    String byBob = "ledger mirror @g/client-bob @bobs --commands";
    assertThat(group.refused(byBob)).contains("ledger auditors");
    group.ok("ledger mirror @g/client-bob @public");
    String forBob = "ledger receipt @g/client-bob " + index;
    assertThat(group.ok(forBob + " --out @blinded")).contains("It is blinded");
    assertThat(group.refused(forBob + " --out @renewed --renew @call")).contains("not for entry");
    group.ok(forBob + " --out @renewed --renew @deed.tlog-proof");
    group.ok("ledger verify --trust @trust @renewed --file @deed");
    assertThat(group.ok("ledger verify --trust @trust @blinded"))
        .contains("blinded")
        .doesNotContain("SHA-256");
    assertThat(group.refused("ledger verify --trust @trust @blinded --file @deed"))
        .contains("its caller or an auditor");
    group.ok("ledger auditors @g --add bob");
    assertThat(group.json("ledger auditors @g").get("auditors")).hasSize(1);
    group.ok(byBob);
    group.ok("ledger auditors @g --remove bob");
    assertThat(group.refused("ledger auditors @g --remove bob")).contains("no rule");
    group.refused(byBob);
    assertThat(group.refused("ledger audit @public --trust @trust --service kv"))
        .contains("--commands");
    group.ok("ledger mirror @g @m --commands");
    group.ok("down @g");

    assertThat(group.ok("ledger audit @m --trust @trust --service kv")).contains("All " + entries);
    assertThat(group.refused("ledger audit @m --trust @trust --service map")).contains("entry 0 ");
    assertThat(group.refused("ledger verify --trust @trust @deed.tlog-proof --command @deed"))
        .contains("no command was executed");
    assertThat(group.refused("ledger verify --trust @trust @call --file @deed"))
        .contains("not for an appended file");
    String verify = "ledger verify --trust @trust @deed.tlog-proof --file ";
    assertThat(group.ok(verify + "@deed")).startsWith("Valid: entry " + index);
    assertThat(group.refused(verify + "@trust")).contains("hash differs");
    assertThat(group.refused("ledger verify --trust @trust @deed")).contains("is not a receipt");
    assertThat(group.refused("ledger verify --trust @deed.tlog-proof @deed.tlog-proof"))
        .contains("deed.tlog-proof");
    String receipt = Files.readString(group.path("deed.tlog-proof"));
    Files.writeString(
        group.path("deed.tlog-proof"),
        receipt.replace("\n", " \r\n") + "\r\n",
        StandardCharsets.UTF_16);
    group.ok(verify + "@deed");
  }

  @Test
  @Tag("slow")
  void aFullLedgerRefusesCallsAndCanStillBeManaged() throws IOException {
    group.init("--replicas 1 --ledger --parameter ledger.bytes=1216B");
    group.ok("up @g --service kv");
    String put = "kv @g put a " + "x".repeat(500);
    group.ok(put);
    assertThat(group.refused(put)).contains("ledger is full", "lockstep ledger quota");
    Files.writeString(group.path("deed"), "a deed");
    assertThat(group.refused("ledger append @g @deed")).contains("ledger is full");
    assertThat(group.path("deed.tlog-proof")).doesNotExist();
    assertThat(group.run("status @g").out()).contains("of its 1216 bytes", "DEGRADED");

    assertThat(group.ok("kv @g get a")).startsWith("xxx");
    group.ok("ledger receipt @g 1 --out @receipt");
    group.ok("ledger mirror @g @m --commands");
    group.ok("view @g revoke c12ab-34cd");
    assertThat(group.refused("ledger quota @g 2")).contains("SIZE", "GiB");
    assertThat(group.refused("ledger quota @g 100B")).contains("already uses");
    assertThat(group.ok("ledger quota @g 1MiB")).contains("quota of 1 MiB");
    group.ok("status @g");
    group.ok(put);
    group.ok("down @g");
    group.ok("up @g");
    assertThat(group.ok("ledger quota @g/client")).contains("quota of 1 MiB");
    group.ok("trust @g @trust");
    group.ok("ledger mirror @g @m --commands");
    assertThat(group.ok("ledger audit @m --trust @trust --service kv")).contains("All 3 entries");
  }

  @Test
  void aGroupWithoutALedgerIsNamedAsSuch() {
    group.init("--replicas 1");
    assertThat(group.refused("ledger receipt @g 0")).contains("init --ledger");
  }

  @Test
  @Tag("slow")
  void theLastCopiesOfTheArchiveAreNotRemovedOrBackedUpWithGaps() throws Exception {
    group.init("--replicas 1 --ledger");
    Path cluster = group.path("g/cluster.yaml");
    Files.writeString(cluster, Files.readString(cluster).replace("period: 10000", "period: 20"));
    group.ok("up @g --service kv");
    for (int i = 0; i < 25; i++) {
      group.ok("kv @g put a " + i);
    }
    group.ok("down @g");
    Files.delete(group.path("g/replica-0/data/service/ledger/commands"));
    assertThat(group.refused("backup @g/replica-0 @b --no-require-recent")).contains("incomplete");
    group.ok("up @g");
    Await.until("a warning", () -> group.run("status @g").out().contains("archive lacks"));
    group.ok("view @g add");
    assertThat(group.refused("view @g --timeout 10 remove 0")).contains("whole ledger archive");
    group.ok("view @g remove 0 --force");
  }
}
