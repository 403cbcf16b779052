package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every right follows the managers of the view, and their keys can be replaced. */
@Tag("integration")
class ManagersTest extends GroupTest {
  @Test
  void aReplacedKeyLosesTheQuotaToItsSuccessor() throws IOException {
    startOne("--ledger");
    for (String name : List.of("cluster.yaml", "client", "manager")) {
      group.copy("g/" + name, "thief/" + name);
    }
    group.ok("manager-keygen @g next");
    group.ok("view @g set-managers @g/manager-next/public.yaml");
    group.delete("g/manager");

    assertThat(group.refused("kv @thief quota 1KiB")).contains("manager");
    assertThat(group.refused("ledger quota @thief 1GiB")).contains("manager");
    assertThat(group.refused("view @thief revoke client")).contains("manager");
    assertThat(group.ok("kv @g quota 3MiB")).contains("Quota: 3.0 MiB");
    assertThat(group.ok("ledger quota @g 1GiB")).contains("1 GiB");
    group.ok("trust @g @trust");
    group.ok("ledger mirror @g @m --commands");
    group.ok("ledger audit @m --trust @trust --service kv");
  }

  @Test
  @Tag("slow")
  void separateOwnersSetTheQuotaAfterAFounderHasLeft() throws IOException {
    group.ok("init @g --managers members --join " + keygen("o0", 0) + "," + keygen("o1", 1));
    for (String owner : List.of("o0", "o1")) {
      group.copy("g/cluster.yaml", owner + "/cluster.yaml");
      group.ok("up @" + owner + " --service kv");
    }
    String replace = "view @g replace 1 --public " + keygen("o2", 2);
    carryOut(replace, "@o0", "@o1");
    group.copy("g/cluster.yaml", "o2/cluster.yaml");
    group.copy("g/views", "o2/views");
    group.ok("up @o2 --service kv");
    group.ok("kv @g quota 1KiB --propose @early");
    group.approve("@o0", "@early");
    group.approve("@o1", "@early");
    carryOut(replace, "@o0", "@o1");

    assertThat(group.refused("view @g submit @early")).contains("has 1");
    assertThat(group.refused("kv @g quota 2MiB")).contains("--propose");
    group.ok("kv @g quota 2MiB --propose @quota");
    assertThat(group.refused("view @o1 approve @quota")).contains("no key of a manager");
    group.copy("quota", "copy");
    assertThat(group.approve("@o0", "@quota")).contains("2 MiB", "1 of 2");
    group.approve("@o2", "@copy");
    group.ok("view @g submit @quota @copy");
    assertThat(group.ok("kv @g quota")).contains("Quota: 2.0 MiB");
    group.refused("view @g submit @quota @copy");

    group.ok("manager-keygen @o2 next");
    carryOut("view @g replace-manager 2 --public @o2/manager-next/public.yaml", "@o0", "@o2");
    group.delete("o2/manager-2");
    carryOut("kv @g quota none", "@o0", "@o2");
    assertThat(group.ok("kv @g quota")).contains("Quota: none");
  }

  @Test
  @Tag("slow")
  void aReplicasPublicFileDoesNotBringBackAReplacedKey() throws IOException {
    startOwned(2);
    group.ok("manager-keygen @g next");
    group.ok("view @g replace-manager 1 --public @g/manager-next/public.yaml");
    group.ok("backup @g/replica-0 @b");
    String first = "@g/replica-0/public.yaml";
    String stale = "@g/replica-1/public.yaml";

    assertThat(group.refused("view @g replace-manager 1 --public " + stale)).contains("replaced");
    assertThat(group.refused("view @g set-managers " + first + " " + stale)).contains("replaced");
    loseData(0, 1);
    String restore = "restore @b @g --forget-later-decisions --managers " + first + ",";
    assertThat(group.refused(restore + stale)).contains("replaced");
    group.ok(restore + "@g/manager-next/public.yaml");
  }

  @Test
  @Tag("slow")
  void anOldKeyWhosePassphraseIsForgottenCanBeMovedAway() throws IOException {
    startOne("");
    group.ok("manager-keygen @g next");
    group.ok("view @g set-managers @g/manager-next/public.yaml");
    Files.writeString(group.path("forgotten"), "forgotten");
    group.ok("passphrase @g/manager/key.pem --new-passphrase-file @forgotten");

    assertThat(group.refused("kv @g quota 2MiB")).contains("encrypted", "move its folder away");
    Files.move(group.path("g/manager"), group.path("old"));
    group.ok("kv @g quota 2MiB");
  }

  @Test
  void aFolderInPlaceOfAFileIsNamed() throws IOException {
    group.init("--replicas 1");
    for (String command :
        List.of(
            "view @g approve @g/manager --dry-run",
            "passphrase @g/manager --remove",
            "passphrase @g/manager/key.pem --new-passphrase-file @g/manager")) {
      assertThat(group.refused(command)).contains("manager is a folder");
    }
  }

  private void carryOut(String command, String... owners) throws IOException {
    group.ok(command + " --propose @proposal");
    Stream.of(owners).forEach(owner -> group.approve(owner, "@proposal"));
    group.ok("view @g submit @proposal");
    group.delete("proposal");
  }

  @Test
  @Tag("slow")
  void threeOwnersRemoveAnAbsentOneWithoutLockingThemselvesOut() throws IOException {
    startOwned(4);
    group.delete("g/manager-3");

    assertThat(group.refused("view @g set-faults 0")).contains("could not approve the next");
    assertThat(group.refused("view @g remove 3")).contains("--faults 0");
    group.ok("view @g remove 3 --faults 0");
    group.ok("kv @g quota 2MiB");
  }

  @Test
  @Tag("slow")
  void aNewManagerMustShowThatItHasItsKey() throws IOException {
    startOne("");
    group.ok("manager-keygen @heir heir");
    group.copy("g/cluster.yaml", "heir/cluster.yaml");
    String change = "view @g set-managers @heir/manager-heir/public.yaml";

    assertThat(group.refused(change)).contains("could not approve the next");
    group.ok(change + " --propose @p");
    group.approve("@g", "@p");
    assertThat(group.refused("view @g submit @p")).contains("could not approve the next");
    group.approve("@heir", "@p");
    group.ok("view @g submit @p");
    assertThat(group.refused("view @g revoke c1-2")).contains("manager");
  }

  @Test
  @Tag("slow")
  void theManagersChangeWhoAuditsALedger() throws IOException {
    group.init("--ledger --replicas 1");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 10"));
    group.ok("up @g --service kv");
    group.ok("client-cert @g auditor --role monitor");
    group.ok("kv @g put a 1");
    String mirror = "ledger mirror @g/client-auditor @m --commands";
    assertThat(group.refused(mirror)).contains("ledger auditors");

    group.ok("ledger auditors @g --add auditor");
    IntStream.range(0, 10).forEach(key -> group.ok("kv @g put " + key + " 1"));
    group.ok("down @g");
    group.ok("up @g");
    group.ok(mirror);
    group.ok("ledger auditors @g --remove auditor");
    group.refused(mirror);
  }

  @Test
  void keysThatPeopleUseByHandMayHaveAPassphrase() throws IOException {
    group.init("--replicas 1");
    Files.writeString(group.path("right"), "correct horse\n");
    Files.writeString(group.path("wrong"), "staple\n");
    for (String key : List.of("g/authority/key.pem", "g/manager/key.pem")) {
      group.ok("passphrase @" + key + " --new-passphrase-file @right");
      assertThat(group.path(key)).content().startsWith("-----BEGIN ENCRYPTED PRIVATE KEY");
    }
    assertThat(group.refused("passphrase @g/client/key.pem --new-passphrase-file @right"))
        .contains("unattended");
    assertThat(group.refused("client-cert @g a")).contains("encrypted", "LOCKSTEP_PASSPHRASE_FILE");
    try {
      System.setProperty("lockstep.passphrase.file", group.path("wrong").toString());
      assertThat(group.refused("client-cert @g a")).contains("passphrase is wrong");
      System.setProperty("lockstep.passphrase.file", group.path("right").toString());
      group.ok("client-cert @g a");
      assertThat(ClusterDirectory.open(group.path("g")).managerKeys()).hasSize(1);
      group.ok("passphrase @g/authority/key.pem --remove");
    } finally {
      System.clearProperty("lockstep.passphrase.file");
    }
    group.ok("client-cert @g b");
  }

  @Test
  void aLostAuthorityIsReplaced() throws IOException {
    startOne("");
    group.delete("g/authority");
    group.ok("client-authority @g");
    group.ok("client-cert @g client --renew");
    group.ok("client-authority @g --only");
    group.ok("kv @g put a 1");
  }
}
