package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A notary keeps its promise across restores, and its managers can change its limits. */
@Tag("integration")
class NotaryYearsTest extends GroupTest {
  private void start(String options) {
    group.ok("notary init @g --replicas 1 --base-port " + group.basePort() + " " + options);
    group.ok("up @g");
  }

  /** The options of a transaction that consumes some states. */
  static String spend(int transaction, int... states) {
    return " --tx %064x".formatted(transaction)
        + IntStream.of(states)
            .mapToObj(state -> " --input %064x:%d".formatted(0, state))
            .collect(Collectors.joining());
  }

  private void keepEvidence(String name) {
    group.ok("trust @g @%s.yaml".formatted(name));
    group.ok("ledger mirror @g @%s --commands".formatted(name));
  }

  @Test
  @Tag("slow")
  void aRestoredNotaryTakesTheLaterCommitsFromAMirror() throws IOException {
    start("");
    group.ok("notary commit @g --receipt @kept" + spend(1, 1));
    group.ok("backup @g/replica-0 @b");
    group.ok("notary commit @g --receipt @cut" + spend(2, 2));
    keepEvidence("first");
    loseData(0);
    restore("@b", "");

    assertThat(group.refused("notary commit @g" + spend(3, 2))).contains("notary resume");
    assertThat(group.run("status @g").out()).contains("DEGRADED", "notary resume");
    assertThat(group.ok("notary resume @g --mirror @first --trust @first.yaml"))
        .contains("1 commit");
    assertThat(group.refused("notary commit @g" + spend(3, 2))).contains("is consumed");
    group.ok("notary commit @g" + spend(2, 2));
    group.ok("notary commit @g" + spend(4, 4));
    keepEvidence("second");
    group.ok("ledger audit @second --trust @second.yaml");
    assertThat(group.ok("ledger restores @g")).contains("the first 1 entries");
    assertThat(group.refused("ledger verify --trust @second.yaml @kept"))
        .contains("kept", "ledger receipt");
    assertThat(group.refused("ledger verify --trust @second.yaml @cut")).contains("discarded");

    loseData(0);
    restore("@b", "");
    assertThat(group.refused("notary resume @g --mirror @first --trust @first.yaml"))
        .contains("--accept-loss");
    assertThat(group.refused("notary resume @g --mirror @second --trust @first.yaml"))
        .contains("does not fit --trust");
    group.ok("notary resume @g --mirror @second --trust @second.yaml --propose @p");
    assertThat(group.approve("@g", "@p")).contains("2 commits");
    group.ok("view @g submit @p");
    group.refused("notary commit @g" + spend(5, 5));
    group.ok("notary resume @g --mirror @second --trust @second.yaml");
    group.refused("notary commit @g" + spend(5, 2));
    group.refused("notary commit @g" + spend(5, 4));
    group.ok("notary commit @g" + spend(5, 5));
  }

  @Test
  @Tag("slow")
  void aMirrorOfTheDiscardedHistoryIsNeverOverwritten() throws IOException {
    start("");
    group.ok("notary commit @g" + spend(1, 1));
    group.ok("backup @g/replica-0 @b");
    group.ok("notary commit @g" + spend(2, 2));
    keepEvidence("first");
    loseData(0);
    restore("@b", "");

    String again = "ledger mirror @g @first --commands";
    assertThat(group.refused(again)).contains("new folder").doesNotContain("delete");
    group.copy("first/checkpoint", "checkpoint");
    group.delete("first/checkpoint");
    assertThat(group.refused(again)).contains("new folder");
    group.copy("checkpoint", "first/checkpoint");
    assertThat(group.ok("notary resume @g --mirror @first --trust @first.yaml"))
        .contains("1 commit");
  }

  @Test
  @Tag("slow")
  void aLossIsAcceptedOnlyExplicitlyAndOnlyOnce() throws IOException {
    start("");
    group.ok("notary commit @g" + spend(1, 1));
    group.ok("backup @g/replica-0 @b");
    loseData(0);
    restore("@b", "");
    assertThat(group.refused("notary resume @g")).contains("--mirror", "--accept-loss");
    group.ok("notary resume @g --accept-loss --propose @p");
    group.approve("@g", "@p");
    group.ok("view @g submit @p");
    group.ok("notary commit @g" + spend(2, 2));

    loseData(0);
    restore("@b", "");
    group.refused("view @g submit @p");
    group.refused("notary commit @g" + spend(3, 2));
  }

  @Test
  @Tag("slow")
  void aNotaryUnderTheFirstRulesIsRestoredUnderTheNewestAndWaits() throws IOException {
    start("--founded-under 1");
    group.ok("notary commit @g" + spend(1, 1));
    assertThat(group.refused("notary limits @g --states 9")).contains("lockstep upgrade");
    group.ok("backup @g/replica-0 @b");
    loseData(0);
    restore("@b", "");
    assertThat(group.refused("notary commit @g" + spend(3, 3))).contains("notary resume");
  }

  @Test
  void theManagersGiveAFullNotaryRoomAndChangeItsClients() {
    start("--parameter notary.states=2");
    group.ok("client-cert @g party");
    group.ok("client-cert @g other --role writer");
    group.ok("notary commit @g" + spend(1, 1, 2));
    assertThat(group.refused("notary commit @g" + spend(2, 3))).contains("notary limits");

    group.ok("notary limits @g --states 10 --client party:1");
    assertThat(group.refused("notary commit @g/client-other" + spend(2, 3)))
        .contains("may not commit");
    group.ok("notary commit @g/client-party" + spend(2, 3));
    group.refused("notary commit @g/client-party" + spend(3, 4));
    group.ok("notary limits @g --all-clients");
    group.ok("notary commit @g/client-other" + spend(3, 4));
  }

  @Test
  void aReplicaThatWouldNotSignDoesNotStart() throws IOException {
    group.ok("notary init @g --replicas 1 --base-port " + group.basePort());
    group.edit(
        "g/replica-0/replica.yaml",
        text -> text.replace("\ndurability: durable", "\ndurability: async"));
    Commands.Output started = group.run("up @g");
    assertThat(started.code()).isNotZero();
    assertThat(started.out()).contains("durability");
  }
}
