package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Owner;
import dev.lockstep.config.ViewProposal;
import dev.lockstep.protocol.view.Signed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("integration")
class ApprovalsTest {
  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  private String keygen(int id) {
    group.ok(
        "replica-keygen @o%d %d --host 127.0.0.1 --base-port %d"
            .formatted(id, id, group.basePort() + 10 * id));
    return group.path("o%d/replica-%d/public.yaml".formatted(id, id)).toString();
  }

  private void copy(String from, String to) throws IOException {
    Files.copy(group.path(from), group.path(to), StandardCopyOption.REPLACE_EXISTING);
  }

  /** The owners' folders are o0, o1 and so on. The folder g has a client and no manager key. */
  private void found(int owners, String options) throws IOException {
    String files =
        IntStream.range(0, owners).mapToObj(this::keygen).collect(Collectors.joining(","));
    group.ok("init @g --managers members --join " + files + " " + options);
    assertThat(group.path("g/manager")).doesNotExist();
    for (int id = 0; id < owners; id++) {
      copy("g/cluster.yaml", "o" + id + "/cluster.yaml");
    }
  }

  private String hash(String folder, String file) {
    return group.ok("view " + folder + " approve --dry-run " + file)
        .split("Hash: ")[1]
        .split("\\s")[0];
  }

  private void approveAndSubmit(String file, int... owners) {
    IntStream.of(owners).forEach(id -> group.approve("@o" + id, file));
    group.ok("view @g submit " + file);
  }

  @Test
  @Tag("slow")
  void threeOwnersReplaceAMemberWhoseOwnerDoesNotAnswer() throws IOException {
    found(4, "");
    IntStream.of(0, 1, 2).forEach(id -> group.ok("up @o" + id + " --service kv"));
    group.ok("kv @g put a 1");
    String replace = "view @g replace 3 --public " + keygen(4);
    assertThat(group.refused(replace)).contains("--propose");

    group.ok(replace + " --propose @first");
    assertThat(group.approve("@o0", "@first")).contains("+ learner 4 at 127.0.0.1", "1 of 3");
    group.approve("@o0", "@first");
    group.approve("@o1", "@first");
    assertThat(group.refused("view @g submit @first")).contains("3 managers and has 2");
    approveAndSubmit("@first", 2);
    assertThat(group.refused("view @g submit @first")).contains("made for view 0");
    copy("g/cluster.yaml", "o4/cluster.yaml");
    copy("g/views", "o4/views");
    group.ok("up @o4 --service kv");

    group.ok(replace + " --propose @second");
    for (int id = 0; id < 3; id++) {
      copy("second", "second" + id);
      assertThat(group.approve("@o" + id, "@second" + id))
          .contains("- member 3 ", "+ member 4 ", "of member 3", "of member 4")
          .doesNotContain("- member 2", "+ member 2", "ViewChange");
    }
    group.ok("view @g submit @second0 @second1 @second2");
    assertThat(group.ok("view @g history")).contains("replicas [0, 1, 2, 4]");

    group.ok("view @g set-limits --batch-bytes 2MiB --propose @third");
    assertThat(group.refused("view @o3 approve @third")).contains("no key of a manager");
    group.approve("@o0", "@third");
    group.approve("@o1", "@third");
    signAsRemovedOwner(group.path("third"));
    assertThat(group.refused("view @g submit @third")).contains("has 2");
    approveAndSubmit("@third", 4);
    assertThat(group.ok("view @g show")).contains("batch-bytes 2 MiB");
    assertThat(group.ok("kv @g get a")).isEqualTo("1\n");
    assertNoPrivateKeyWasCopied();
  }

  /** At the position that the owner had, which is now the newcomer's. */
  private void signAsRemovedOwner(Path file) throws IOException {
    ClusterDirectory removed = ClusterDirectory.open(group.path("o3"));
    ViewProposal proposal = ViewProposal.read(file, removed.cluster());
    List<Signed> all = new ArrayList<>(proposal.approvals());
    all.addAll(proposal.sign(removed.cluster().view(), removed.managerKeys()));
    assertThat(all).hasSize(3);
    new ViewProposal(removed.cluster(), proposal.change(), all, proposal.views()).write(file);
  }

  private void assertNoPrivateKeyWasCopied() throws IOException {
    List<String> keys = new ArrayList<>();
    try (Stream<Path> files = Files.walk(group.path("."))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (text.contains("PRIVATE KEY")) {
          keys.add(text);
        }
      }
    }
    // Four of each owner, and the client and the authority of the folder that has founded it.
    assertThat(keys).hasSize(5 * 4 + 2).doesNotHaveDuplicates();
  }

  @Test
  @Tag("slow")
  void theManagersFollowEveryChangeOfMembers() throws IOException {
    found(2, "");
    IntStream.of(0, 1).forEach(id -> group.ok("up @o" + id + " --service kv"));
    String newcomer = keygen(2);
    group.ok("view @g add --public " + newcomer + " --propose @add");
    approveAndSubmit("@add", 0, 1);
    copy("g/cluster.yaml", "o2/cluster.yaml");
    copy("g/views", "o2/views");
    group.ok("up @o2 --service kv");
    assertThat(group.refused("view @g promote 2 --propose @promote")).contains("public.yaml");
    group.ok("view @g promote 2 --public " + newcomer + " --propose @promote");
    approveAndSubmit("@promote", 0, 1);
    group.ok("view @g remove 0 --propose @remove");
    approveAndSubmit("@remove", 0, 1, 2);
    group.ok("view @g set-weights 1=2 --propose @weights");
    approveAndSubmit("@weights", 1, 2);
    group.ok("leader @g move 2 --propose @lead");
    assertThat(group.approve("@o1", "@lead")).contains("+ leader 2");
    approveAndSubmit("@lead", 2);
    assertThat(Owner.keysOf(ClusterDirectory.open(group.path("g")).view())).containsOnlyKeys(1, 2);
  }

  @Test
  void aProposalChangesNothingUntilItIsSubmitted() throws IOException {
    group.init("--replicas 1");
    group.ok("up @g --service counter");
    String cluster = Files.readString(group.path("g/cluster.yaml"));
    group.ok("view @g set-address 0 --base-port " + (group.basePort() + 50) + " --propose @move");
    group.ok("view @g --propose @revoke revoke c12ab-34cd");
    assertThat(group.path("g/cluster.yaml")).hasContent(cluster);
    assertThat(group.refused("view @g set-faults 1 --propose @bad")).contains("needs 4");
    assertThat(group.refused("view @g revoke c1-2 --propose @move")).contains("exists already");
    assertThat(group.refused("view @g add --propose @bad")).contains("--public");
    assertThat(group.refused("view @g show --propose @bad")).contains("--propose");
    assertThat(group.path("bad")).doesNotExist();
    assertThat(group.refused("view @g approve @g/cluster.yaml")).contains("not a proposal");
    assertThat(group.ok("view @g approve --dry-run @revoke"))
        .contains("+ revoked c12ab-34cd", "0 of 1");
    assertThat(group.refused("view @g submit @revoke")).contains("has 0");
    assertThat(group.refused("view @g submit @revoke @move")).contains("different changes");
    group.approve("@g", "@revoke");
    group.ok("view @g submit @revoke");
    assertThat(group.refused("view @g approve @move")).contains("made for view 0");

    String damaged =
        Files.readString(group.path("move")).replaceFirst("change: \"....", "change: \"");
    Files.writeString(group.path("move"), damaged);
    assertThat(group.refused("view @g approve @move")).contains("damaged");
    assertThat(group.path("move")).hasContent(damaged);

    assertThat(group.ok("trust @g @trust")).contains("view 1");
    assertThat(group.refused("trust @g @revoke")).contains("not a trust file");
  }

  @Test
  @Tag("slow")
  void anOfflineManagerSeesAllThatItSignsAndNeverStepsBack() throws IOException {
    group.init("--replicas 1");
    group.ok("up @g --service counter");
    Files.createDirectory(group.path("offline"));
    copy("g/cluster.yaml", "offline/cluster.yaml");
    group.ok("view @g revoke c1-1 --propose @old");
    group.ok("view @g revoke c1-2");
    group.ok("view @g revoke c1-3 --propose @new");
    group.ok("view @g revoke c1-4 --propose @swapped");
    Files.move(group.path("g/manager"), group.path("offline/manager"));

    String unsigned = Files.readString(group.path("new"));
    assertThat(group.ok("view @offline approve --dry-run @new"))
        .contains("+ revoked c1-3", "    member 0 at", "    manager-key ", "    revoked c1-2");
    assertThat(group.refused("view @offline approve @new")).contains("--expect");
    assertThat(group.refused("view @offline approve @new --expect " + hash("@g", "@swapped")))
        .contains("another change");
    assertThat(group.path("new")).hasContent(unsigned);
    assertThat(group.path("offline/views")).doesNotExist();

    group.approve("@offline", "@new");
    assertThat(group.refused("view @offline approve --dry-run @old")).contains("made for view 0");
  }

  @Test
  @Tag("slow")
  void aSuccessorOfARestoreGetsANewManagerKey() throws IOException {
    found(2, "");
    for (int id = 0; id < 2; id++) {
      Files.move(group.path("o%d/replica-%d".formatted(id, id)), group.path("g/replica-" + id));
    }
    Path cluster = group.path("g/cluster.yaml");
    Files.writeString(cluster, Files.readString(cluster).replace("period: 10000", "period: 20"));
    group.ok("up @g --service kv");
    for (int i = 0; i < 25; i++) {
      group.ok("kv @g put a 1");
    }
    group.ok("down @g");
    group.ok("backup @g/replica-1 @b --no-require-recent");
    Files.move(group.path("g/replica-0"), group.path("lost"));
    Files.move(group.path("g/replica-1/data"), group.path("lost-data"));
    group.ok("restore @b @g --replace 0 --forget-later-decisions --accept-unvouched");
    group.ok("up @g --service kv");
    assertThat(Owner.keysOf(ClusterDirectory.open(group.path("g")).view())).containsOnlyKeys(1, 2);

    copy("g/cluster.yaml", "o0/cluster.yaml");
    copy("g/cluster.yaml", "o1/cluster.yaml");
    group.ok("view @g revoke c1-2 --propose @revoke");
    assertThat(group.refused("view @o0 approve @revoke")).contains("no key of a manager");
    group.approve("@g", "@revoke");
    approveAndSubmit("@revoke", 1);
    assertThat(group.ok("kv @g get a")).isEqualTo("1\n");
  }

  @Test
  void ownersNeedKeysOfTheirOwn() throws IOException {
    assertThat(group.refused("init @g --managers members")).contains("--join");
    String first = keygen(0);
    Path second = Path.of(keygen(1));
    String whole = Files.readString(second);
    Files.writeString(second, whole.replaceAll(" +organisation:.*\n", ""));
    assertThat(group.refused("init @g --join " + second)).contains("organisation is missing");
    Files.writeString(second, whole);
    Files.writeString(second, Files.readString(second).replaceAll(" +manager-key.*\n", ""));
    assertThat(group.refused("init @g --managers members --join " + first + "," + second))
        .contains("replica 1", "manager-key");
    assertThat(group.path("g")).doesNotExist();
    group.ok("init @g --join " + first + "," + second);
  }
}
