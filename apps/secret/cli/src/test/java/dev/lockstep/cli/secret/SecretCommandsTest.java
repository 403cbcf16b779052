package dev.lockstep.cli.secret;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretCommandsTest extends GroupTest {
  private static final String VALUE = "hunter2\r\n\0é";

  private int reads;

  private void start(String options) throws IOException {
    group.ok("secret init @g --base-port " + group.basePort() + " " + options);
    group.ok("up @g");
    Files.writeString(group.path("value"), VALUE);
  }

  private String get(String client) throws IOException {
    group.ok("secret get " + client + " db/root --out @read" + ++reads);
    return Files.readString(group.path("read" + reads));
  }

  @Test
  void aReaderIsGrantedRecordedAndRevokedAndEachMistakeIsOneLine() throws IOException {
    assertThat(group.refused("secret init @h --crash-only")).contains("Byzantine");
    assertThat(
            group.run("secret init @h --host-list 127.0.0.2,127.0.0.3,127.0.0.4,127.0.0.5").err())
        .contains("could read every secret", "--join");
    assertThat(group.path("h")).doesNotExist();
    assertThat(group.refused("secret init @h --no-tls")).contains("TLS");
    start("");
    group.ok("client-cert @g bob --role writer");
    assertThat(group.ok("secret put @g db/root @value --reader bob")).contains("4 of 4 members");
    assertThat(get("@g/client-bob")).isEqualTo(VALUE);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(group.path("read1"))))
        .isEqualTo("rw-------");
    group.ok("secret revoke @g db/root bob");
    assertThat(group.ok("secret history @g db/root"))
        .contains("put", "grant-reader", "read", "revoke");
    assertThat(group.ok("secret status @g")).contains("can lose 2 more");

    assertThat(group.refused("secret get @g/client-bob db/root")).contains("may not read");
    assertThat(group.refused("secret get @g db/other")).contains("no secret with this name");
    assertThat(group.refused("secret put @g db/root hunter2"))
        .contains("never from an argument")
        .doesNotContain("hunter2");
    assertThat(Commands.run("secret", "put", "g", "name", "x", "@" + group.path("value")).err())
        .isNotEmpty()
        .doesNotContain("hunter2");
    Files.write(group.path("large"), new byte[(64 << 10) + 1]);
    assertThat(group.refused("secret put @g large @large")).contains("at most 65536 bytes");
    assertThat(group.refused("secret put @g =1+1 @value")).contains("a name has");
    group.ok("secret grant @g db/root bob --owner");
    assertThat(group.refused("secret put @g/client-bob db/root @value")).contains("co-owner");
    group.ok("secret put @g/client-bob db/root @value --co-owner");
    assertThat(group.log()).content().doesNotContain("hunter2");
  }

  @Test
  @Tag("integration")
  void statusAndReplaceKnowOfMissingShares() throws Exception {
    start("");
    group.ok("secret put @g db/root @value");
    String before = Files.readString(group.path("g/cluster.yaml"));
    assertThat(group.refused("view @g replace 0 1")).contains("nothing was changed", "db/root");
    assertThat(group.path("g/cluster.yaml")).hasContent(before);
    assertThat(group.path("g/replica-4")).doesNotExist();

    assertThat(group.ok("view @g replace 0 1 --give-up db/root")).contains("secret reshare");
    Await.until("the warning", () -> group.run("status @g").out().contains("no share of 1 secret"));
    assertThat(group.ok("status @g")).contains("Members to spare: 0.");
    group.ok("down @g --replica 2");
    Await.until("the condition", () -> group.run("status @g").out().contains("[service_degraded]"));
  }

  @Tag("integration")
  @Test
  void writesThatFillTheLedgerStopNoReadAndNothingStopsARevocation() throws IOException {
    start("--ledger --parameter ledger.bytes=16KiB");
    group.ok("client-cert @g bob --role writer");
    group.ok("secret put @g db/root @value --reader bob");
    group.ok("secret put @g other @value");
    repeatUntilFull("secret put @g other @value");
    repeatUntilFull("secret grant @g other bob");

    assertThat(get("@g/client-bob")).isEqualTo(VALUE);

    repeatUntilFull("secret get @g/client-bob db/root");
    repeatUntilFull("secret revoke @g/client-bob db/root client");
    assertThat(get("@g")).as("one reader cannot use up the reserve").isEqualTo(VALUE);
    repeatUntilFull("secret get @g db/root");
    group.ok("secret revoke @g db/root bob");
    group.ok("secret delete @g other");
    // Only what has an effect passes, so the state bounds these entries.
    assertThat(group.refused("secret revoke @g db/root bob")).contains("the ledger is full");
    assertThat(group.refused("secret delete @g other")).contains("the ledger is full");

    group.ok("ledger quota @g 1MiB");
    assertThat(group.refused("secret get @g/client-bob db/root")).contains("may not read");
    group.ok("ledger mirror @g @mirror --commands");
    group.ok("trust @g @trust");
    group.ok("ledger audit @mirror --trust @trust");
  }

  private void repeatUntilFull(String line) {
    for (int calls = 0; !group.run(line).err().contains("the ledger is full"); calls++) {
      assertThat(calls).as(line).isLessThan(50);
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"--store heap", "--store disk --ledger"})
  void secretsOutliveTheirDisksAndAllFounders(String options) throws IOException {
    start(options);
    group.ok("secret put @g db/root @value");
    loseData(0);
    group.ok("up @g");
    group.ok("down @g --replica 2");
    assertThat(get("@g")).isEqualTo(VALUE);
    group.ok("up @g");

    for (int founder = 0; founder < 4; founder++) {
      group.ok("view @g replace " + founder);
      Commands.Output status = group.run("secret status @g");
      assertThat(status.code()).isOne();
      assertThat(status.out()).contains("can lose 1 more");
      if (founder == 0) {
        assertThat(group.refused("view @g replace 1"))
            .contains("would keep 2 shares", "secret reshare");
      }
      group.ok("secret reshare @g");
      group.ok("secret status @g");
    }
    assertThat(get("@g")).isEqualTo(VALUE);

    group.ok("down @g");
    group.ok("backup @g/replica-7 @backup --no-require-recent");
    for (int id = 4; id < 8; id++) {
      group.delete("g/replica-" + id + "/data");
    }
    assertThat(restore("@backup", "--store disk --accept-unvouched")).contains("signing keys");
    assertThat(group.refused("secret get @g db/root")).contains("secret resume");
    group.ok("secret resume @g --propose @p");
    assertThat(group.approve("@g", "@p")).contains("may read again");
    group.ok("view @g submit @p");
    assertThat(get("@g")).isEqualTo(VALUE);
  }
}
