package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Roles, rules, organisations and proposals, through the commands. */
@Tag("integration")
class OrganisationsTest extends GroupTest {
  private static final List<String> OWNERS = List.of("acme", "globex", "initech", "hooli");

  private String keygenOf(String name, int id) {
    group.ok(
        "replica-keygen @%s %d --organisation %1$s --host 127.0.0.1 --base-port %d"
            .formatted(name, id, group.basePort() + 10 * id));
    return "@%s/replica-%d/public.yaml".formatted(name, id);
  }

  private void found(String options) throws IOException {
    List<String> files = new ArrayList<>();
    OWNERS.forEach(name -> files.add(keygenOf(name, files.size())));
    group.ok("init @acme --managers members --join " + String.join(",", files) + options);
    for (String name : OWNERS.subList(1, 4)) {
      group.copy("acme/cluster.yaml", name + "/cluster.yaml");
    }
    OWNERS.forEach(name -> group.ok("up @" + name + " --service kv"));
  }

  /** Three owners approve what the command proposes. */
  private void decide(String command) {
    String number = group.ok(command + " --propose").split("Proposal ")[1].split(" ")[0];
    group.ok("approve @acme " + number + " --yes");
    assertThat(group.ok("approve @globex " + number + " --yes")).contains("Approvals: 2 of 3");
    assertThat(group.ok("approve @initech " + number + " --yes")).contains("has carried out");
  }

  @Test
  void aSingleOwnerGivesAndTakesRights() throws IOException {
    startOne("");
    group.ok("kv put @g shop/a 1");
    group.ok("client-cert @g alice");
    assertThat(group.refused("kv get @g/client-alice shop/a"))
        .contains("client-cert DIR alice --renew --role");
    group.ok("status @g/client-alice");

    group.ok("client-cert @g alice --renew --role reader");
    assertThat(group.ok("kv get @g/client-alice shop/a")).contains("1");
    assertThat(group.refused("kv put @g/client-alice shop/a 2")).contains("lockstep grant DIR");

    assertThat(group.ok("grant @g alice write --prefix shop/")).contains("write under 'shop/'");
    group.ok("kv put @g/client-alice shop/a 2");
    group.refused("kv put @g/client-alice other 2");
    group.ok("grant @g alice none --prefix shop/");
    group.refused("kv put @g/client-alice shop/a 3");
    assertThat(group.ok("grant @g alice write --except shop/")).contains("write except 'shop/'");
    group.ok("kv put @g/client-alice other 2");
    group.refused("kv put @g/client-alice shop/a 3");
    group.ok("grant @g alice none");
    assertThat(group.refused("grant @g alice read --prefix {organization}/"))
        .contains("no valid prefix");
    assertThat(group.refused("grant @g alice none")).contains("no rule");
    assertThat(group.refused("grant @g role:x read --prefix {organisation}")).contains("separator");
    assertThat(group.ok("view @g history"))
        .contains("approved by manager-key", "- rule for client");

    group.delete("g/client-alice/key.pem");
    assertThat(group.ok("client-revoke @g alice")).contains("alice of lockstep is revoked at all");
    assertThat(group.ok("client-revoke @g c12-34")).contains("could certify the key again");
    assertThat(group.refused("client-cert @g alice --renew")).contains("revoked");
  }

  @Test
  void aRestoreGivesNoWithdrawnRightBack() throws IOException {
    startOne("");
    group.ok("client-cert @g alice --role writer");
    group.ok("client-cert @g bob --role reader");
    group.ok("kv put @g/client-alice a 1");
    group.ok("backup @g/replica-0 @backup");
    group.ok("client-revoke @g alice");
    group.ok("grant @g role:reader none");
    loseData(0);

    group.ok("restore @backup @g --forget-later-decisions");
    group.delete("g/revoked-clients");
    group.ok("up @g");

    assertThat(group.ok("kv get @g a")).contains("1");
    assertThat(group.refused("kv get @g/client-bob a")).contains("lacks the right read");
    group.refused("kv get @g/client-alice a --timeout 2");
  }

  private void revokeAfterBackup() throws IOException {
    group.init("--replicas 1");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 10"));
    group.ok("up @g --service kv");
    group.ok("client-cert @g alice --role writer");
    for (int value = 0; value < 4; value++) {
      group.ok("kv put @g/client-alice a " + value);
    }
    group.ok("backup @g/replica-0 @backup");
    group.ok("client-revoke @g alice");
  }

  @Test
  void aRestoreThatCannotKnowTheRevocationsMustBeToldToForgetThem() throws IOException {
    revokeAfterBackup();
    loseData(0);
    group.delete("g/revoked-clients");
    group.run("up @g --service kv --timeout 1"); // without its data, it knows no better
    loseData(0);

    assertThat(group.refused("restore @backup @g --forget-later-decisions"))
        .contains("revoked-clients", "--forget-later-revocations");

    restore("@backup", "--forget-later-revocations");
    group.ok("kv put @g/client-alice a 1");
  }

  @Test
  void aRestoreRefusesRevocationsThatAreOlderThanAnyStateThatItSees() throws IOException {
    revokeAfterBackup();
    for (int value = 0; value < 4; value++) {
      group.ok("kv put @g a " + value);
    }
    group.ok("backup @g/replica-0 @later");
    group.ok("down @g");
    Path file = group.path("g/revoked-clients");
    String complete = Files.readString(file);
    Files.writeString(file, "");

    assertThat(group.refused("restore @backup @g --forget-later-decisions --set-aside"))
        .contains("revoked-clients is out of date", "replica-0", "--forget-later-revocations");

    loseData(0);
    assertThat(group.refused("restore @later @g --forget-later-decisions"))
        .contains("revoked-clients is out of date", group.path("later").toString());

    Files.writeString(file, complete);
    restore("@later", "");
    group.refused("kv put @g/client-alice a 1 --timeout 2");
  }

  @Test
  void aReplicaWritesItsRevocationsAgainAtItsStopAndItsStart() throws IOException {
    revokeAfterBackup();
    group.delete("g/revoked-clients");
    group.ok("down @g");
    assertThat(group.path("g/revoked-clients")).content().contains("revoked by lockstep");

    group.delete("g/revoked-clients");
    group.ok("up @g");
    assertThat(group.path("g/revoked-clients")).content().contains("revoked by lockstep");

    loseData(0);
    restore("@backup", "");
    group.delete("g/revoked-clients");
    group.refused("kv put @g/client-alice a 1 --timeout 2");
  }

  @Test
  void aStartThatReplaysNothingKnowsTheRevocationsOfItsCheckpoint() throws IOException {
    revokeAfterBackup();
    for (int value = 0; value < 4; value++) {
      group.ok("kv put @g a " + value);
    }
    long checkpoint = group.json("backup @g/replica-0 @later").required("checkpoint").asLong();
    loseData(0);
    group.ok("restore @later @g --forget-later-decisions --accept-unvouched --until " + checkpoint);
    group.delete("g/revoked-clients");

    group.ok("up @g");

    assertThat(group.path("g/revoked-clients")).content().contains("revoked by lockstep");
  }

  @Test
  void aRenewalTakesNoRoleThatTheEarlierCertificateWouldKeep() throws IOException {
    startOne("");
    group.ok("client-cert @g al --role writer,clerk");
    String before = Files.readString(group.path("g/client-al/certificate.pem"));

    assertThat(group.refused("client-cert @g al --renew --role reader,clerk"))
        .contains("keep the role writer", "client-revoke DIR al", "--role clerk,writer,reader");
    assertThat(group.path("g/client-al/certificate.pem")).hasContent(before);
    group.ok("client-cert @g al --renew --role writer,clerk,reader");

    group.ok("organisation @g lockstep --roles admin,writer,reader");
    group.ok("client-cert @g al --renew --role writer,reader");

    group.ok("client-authority @g");
    group.ok("client-cert @g client --renew");
    group.ok("client-authority @g --only");
    group.ok("client-cert @g al --renew --role reader");
    group.refused("kv put @g/client-al a 1");
  }

  @Test
  void anEarlierGroupKeepsItsRightsUntilItIsClosed() {
    startOne("--founded-under 4");
    group.ok("client-cert @g alice");
    group.ok("kv put @g/client-alice a 1");
    assertThat(group.refused("grant @g alice read")).contains("lockstep upgrade");

    group.ok("upgrade @g --yes");

    group.ok("kv put @g/client-alice a 2");
    assertThat(group.ok("status @g")).contains("'lockstep grant DIR everybody none'");
    group.ok("grant @g everybody none");
    group.refused("kv put @g/client-alice a 3");
    group.ok("kv put @g a 4");
  }

  @Test
  void anAuthorityIsReplacedWithoutARestart() {
    startOne("");
    group.ok("client-cert @g old --role reader");
    group.ok("client-authority @g");
    group.ok("client-cert @g new --role writer");
    group.ok("kv put @g/client-new a 1");
    group.ok("kv get @g/client-old a");

    assertThat(group.ok("client-authority @g --only")).contains("drops its authority");

    group.refused("kv get @g/client-old a --timeout 2");
    group.ok("client-cert @g old --renew");
    group.ok("kv get @g/client-old a");
  }

  @Test
  void aFounderGetsAllPowerOverOrganisationsOnlyByAskingForIt() {
    List<String> files = new ArrayList<>();
    OWNERS.forEach(name -> files.add(keygenOf(name, files.size())));
    String init = "init @acme --join " + String.join(",", files);

    assertThat(group.refused(init)).contains("--managers members", "--managers single");
    assertThat(group.ok(init + " --managers single")).contains("changes the group");
  }

  @Test
  void fourOrganisationsDecideThroughTheGroup() throws IOException {
    found(" --signed");
    group.ok("client-cert @hooli heidi --role writer");
    group.ok("client-cert @globex gus --role writer");
    group.ok("kv put @hooli/client-heidi a 1");
    assertThat(group.refused("client-cert @hooli boss --role admin"))
        .contains("[monitor, reader, writer]", "lockstep organisation DIR hooli --roles");
    assertThat(group.refused("grant @hooli everybody all")).contains("--propose");

    group.ok("grant @hooli everybody all --propose");
    group.ok("client-revoke @globex gus");
    assertThat(group.ok("proposals @acme"))
        .contains("Proposal 1 of hooli", "+ rule for everybody: all rights", "Approvals: 0 of 3")
        .doesNotContain("ViewChange[");
    assertThat(group.refused("approve @acme 1")).contains("nothing was signed");
    assertThat(group.refused("withdraw @acme 1")).contains("only hooli");
    group.ok("withdraw @hooli 1");
    group.refused("kv put @globex/client-gus a 2 --timeout 2");

    decide("kv quota @acme 50MiB");
    assertThat(group.ok("proposals @hooli --all")).contains("Approved; acme at", "; initech at");

    String replace = "view @acme replace 3 --public " + keygenOf("umbrella", 4);
    decide(replace);
    group.copy("initech/cluster.yaml", "umbrella/cluster.yaml");
    group.copy("initech/views", "umbrella/views");
    group.ok("up @umbrella --service kv");
    decide(replace);

    // These two replay the promotion, and their cluster.yaml does not know the newcomer.
    for (String name : List.of("acme", "globex")) {
      group.ok("down @" + name);
      group.ok("up @" + name);
    }
    decide("grant @acme role:clerk read");

    group.ok("client-cert @umbrella una --role writer");
    group.ok("kv put @umbrella/client-una a 3");
    group.refused("kv get @hooli/client-heidi a --timeout 2");
    assertThat(group.ok("view @globex history"))
        .contains(
            "approved by acme, globex, initech", "+ organisation umbrella", "- organisation hooli");
    assertThat(Files.exists(group.path("acme/authority")))
        .as("a founder's own authority")
        .isFalse();
  }

  @Test
  void anOrganisationNeedsNoReplica() throws IOException {
    startOne("");
    group.copy("g/cluster.yaml", "auditor/cluster.yaml");
    assertThat(group.ok("client-authority @auditor --organisation auditor"))
        .contains("lockstep organisation DIR auditor");

    group.ok(
        "organisation @g auditor --authority @auditor/authority/certificate.pem --roles reader");

    group.ok("kv put @g a 1");
    group.ok("client-cert @auditor ann --role reader");
    group.ok("kv get @auditor/client-ann a");

    // The auditors certify a key that its own organisation has revoked.
    group.ok("client-cert @g sam --role reader");
    group.copy("g/client-sam", "auditor/client-sam");
    group.ok("client-cert @auditor sam --renew");
    group.ok("kv get @auditor/client-sam a");
    group.ok("client-revoke @g sam");
    assertThat(group.refused("kv get @auditor/client-sam a --timeout 2")).contains("revoked");

    group.ok("organisation @g auditor --remove");
    group.refused("kv get @auditor/client-ann a --timeout 2");
    assertThat(group.refused("organisation @g lockstep --remove")).contains("runs replicas");
  }

  @Test
  void aBackupBringsItsPolicyToAFolderThatKnowsOnlyTheFirst() throws IOException {
    startOne("");
    group.ok("client-cert @g bob --role reader");
    group.ok("grant @g role:reader none");
    group.ok("kv put @g a 1");
    group.ok("backup @g/replica-0 @backup");
    loseData(0);
    group.delete("g/views");

    group.ok("restore @backup @g --forget-later-decisions");
    group.ok("up @g");

    assertThat(group.refused("kv get @g/client-bob a")).contains("lacks the right read");
  }
}
