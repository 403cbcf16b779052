package dev.lockstep.cli.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.Main;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.fabric.folder.FabricFolder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands with which organizations exchange files. No node runs. */
class FabricConsortiumCommandsTest {
  private static final Path DATA =
      Path.of("../core/src/test/resources/fabric").toAbsolutePath().normalize();
  private static final String CARDS =
      "@o0/node-0.yaml,@o1/node-1.yaml,@o2/node-2.yaml,@o3/node-3.yaml";

  @TempDir Path temp;

  /** Runs a fabric command, in which @ stands for the test's folder and % for the recorded data. */
  private String run(int expected, String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    String[] words =
        Arrays.stream(("fabric " + line).split(" "))
            .map(word -> word.replace("@", temp + "/").replace("%", DATA + "/"))
            .toArray(String[]::new);
    int code = Main.commandLine().setOut(out).setErr(out).execute(words);
    assertThat(code).as(line + ": " + text).isEqualTo(expected);
    return text.toString();
  }

  private void keygen(String folder, int id) {
    String orderer = "orderer" + (id % 4 + 1) + ".ord.example.com";
    run(
        0,
        "keygen @"
            + folder
            + " "
            + id
            + " --msp-id OrdererMSP --host 127.0.0.1 --base-port "
            + (7050 + 10 * id)
            + " --orderer %crypto/ordererOrganizations/ord.example.com/orderers/"
            + orderer);
  }

  private void assertNoSecret(String folder) throws Exception {
    try (Stream<Path> files = Files.walk(temp.resolve(folder))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(new String(Files.readAllBytes(file), "ISO-8859-1"))
            .doesNotContain("PRIVATE KEY");
      }
    }
  }

  @Test
  void noServiceIsMadeWithANodeThatAChannelDoesNotKnow() {
    String orderer = "%crypto/ordererOrganizations/ord.example.com/orderers/orderer";
    String four =
        String.join(",", Stream.of(1, 2, 3, 4).map(n -> orderer + n + ".ord.example.com").toList());
    String line = "init @s --genesis %genesis/bft10.block --orderer " + four;

    assertThat(run(2, line + ",%crypto/extra/outsider-orderer1.ord"))
        .contains("node 4 (OrdererMSP) is in no organisation of channel bft10");
    assertThat(temp.resolve("s")).doesNotExist();
  }

  @Test
  void aServiceWithoutChannelsCanHaveRoomForLargeEnvelopes() throws Exception {
    String orderer =
        "%crypto/ordererOrganizations/ord.example.com/orderers/orderer1.ord.example.com";
    String four = " --orderer " + String.join(",", Collections.nCopies(4, orderer));

    assertThat(run(0, "init @usual" + four)).contains("--envelope-bytes");
    run(0, "init @large --envelope-bytes 20MiB" + four);
    assertThat(FabricFolder.open(temp.resolve("large")).cluster().cluster().limits().requestBytes())
        .isEqualTo(21 << 20);
  }

  @Test
  @Tag("slow")
  void organizationsExchangeOnlyPublicFiles() throws Exception {
    for (int id = 0; id < 5; id++) {
      keygen("o" + id, id);
    }
    String made = run(0, "init @public --genesis %genesis/bft10.block --join " + CARDS);
    assertThat(made).contains("none of its orderer endpoints").contains("[7054, 7064, 7074, 7084]");
    String fingerprint =
        made.lines().filter(line -> line.startsWith("Fingerprint")).findFirst().orElseThrow();
    assertThat(run(0, "install @o1 @public")).contains(fingerprint);
    assertThat(run(2, "install @o4 @public")).contains("does not name the keys");
    assertThat(temp.resolve("o4/cluster.yaml")).doesNotExist();

    Path edited = temp.resolve("o1/cluster.yaml");
    Files.writeString(edited, "# edited\n", StandardOpenOption.APPEND);
    assertThat(run(0, "install @o1 @public"))
        .containsOnlyOnce("is kept as")
        .contains("cluster.yaml.old-1");
    assertThat(temp.resolve("o1/cluster.yaml.old-1")).content().endsWith("# edited\n");

    assertThat(run(2, "invite @o1 @o4/node-4.yaml @early")).contains("'lockstep fabric add-node'");
    assertNoSecret("public");

    // A service from before 0.7 has no organisations, so a founder certifies the clients.
    String founded = Files.readString(edited);
    Files.writeString(edited, founded.replaceFirst("(?m)^access:\\n( .*\\n)+", ""));
    run(0, "invite @o1 @o4/node-4.yaml @invitation");
    run(0, "install @o4 @invitation");
    assertThat(ReplicaDirectory.open(temp.resolve("o4/replica-4")).cluster().managers().needed())
        .isEqualTo(2);
    assertThat(ClientDirectory.open(temp.resolve("o4/client-frontend-4")).cluster().joined())
        .hasSize(1);
    assertThat(run(2, "invite @o4 @o4/node-4.yaml @again")).contains("a founding organization");
    assertNoSecret("invitation");
    Files.writeString(edited, founded);

    assertThat(run(0, "takeover @o1 --channel bft10 --from-folder %blocks/bft10 --copy-only"))
        .contains("up to height 33");
    assertThat(run(2, "takeover @o1 --channel ../bft10 --from-folder %blocks/bft10"))
        .contains("not a channel's name");
    assertThat(run(2, "takeover @o1 --channel bft10")).contains("either --from-folder or");

    run(0, "init @other --join " + CARDS);
    assertThat(run(2, "install @o1 @other")).contains("another ordering service");
    Path fabric = temp.resolve("public/fabric.yaml");
    Files.writeString(
        fabric, Files.readString(fabric).replace("nodes/2.pem", "replica-2/signing-key.pem"));
    assertThat(run(2, "install @o2 @public")).contains("outside genesis/ and nodes/");
    Path card = temp.resolve("o3/node-3.yaml");
    Files.writeString(card, Files.readString(card).replace("OrdererMSP", "OtherMSP"));
    assertThat(run(2, "init @third --join " + CARDS)).contains("not signed with the key");
  }
}
