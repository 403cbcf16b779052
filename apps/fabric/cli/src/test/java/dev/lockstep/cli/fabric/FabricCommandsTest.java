package dev.lockstep.cli.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.Main;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands of the ordering service make and say, without processes. */
@Tag("integration")
class FabricCommandsTest {
  private static final Path DATA =
      Path.of("../core/src/test/resources/fabric").toAbsolutePath().normalize();
  private static final String ORDERERS =
      DATA.resolve("crypto/ordererOrganizations/ord.example.com/orderers").toString();

  @TempDir Path temp;

  private record Result(int code, String out, String err) {}

  private static Result run(String... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(words);
    return new Result(code, out.toString(), err.toString());
  }

  private static String orderers(int count) {
    List<String> folders = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      folders.add(ORDERERS + "/orderer" + i + ".ord.example.com");
    }
    return String.join(",", folders);
  }

  private Result init(String genesis, int nodes, String... more) {
    List<String> words = new ArrayList<>(List.of("fabric", "init", temp.resolve("o").toString()));
    words.addAll(List.of("--genesis", DATA.resolve(genesis).toString()));
    words.addAll(List.of("--orderer", orderers(nodes)));
    words.addAll(List.of(more));
    return run(words.toArray(String[]::new));
  }

  private static void badInput(Result result, String sentence) {
    assertThat(result.code).isEqualTo(2);
    assertThat(result.out).isEmpty();
    assertThat(result.err.lines()).hasSize(1);
    assertThat(result.err).contains(sentence);
  }

  @Test
  void initRefusesAPolicyThatOneNodeSatisfies() {
    badInput(init("genesis/raftany10.block", 4), "could forge blocks");
    assertThat(temp.resolve("o")).doesNotExist();
  }

  @Test
  void initMakesAFolder() {
    Result made = init("genesis/raftsig10.block", 4);
    assertThat(made.err).isEmpty();
    assertThat(made.code).isZero();
    assertThat(made.out)
        .contains("4 nodes, of which 1 may be faulty")
        .contains("frontend-3 listens at 127.0.0.1:7084");
    assertThat(temp.resolve("o/fabric.yaml")).exists();
    badInput(
        run("replica", temp.resolve("o/replica-0").toString(), "--service=kv"),
        "leave --service out");
  }

  @Test
  void aQuorumPolicyIsNotWarnedOf() {
    assertThat(init("genesis/raftsig10.block", 4, "--base-port", "7046").out)
        .doesNotContain("WARNING");
  }

  @Test
  void theConsentersOfABftChannelAreTheNodes() {
    assertThat(init("genesis/bft10.block", 4, "--base-port", "7046", "--json").out)
        .contains("\"warnings\" : [ ]");
  }

  @Test
  void badInputGetsOneSentence() {
    badInput(init("genesis/raftsig10.block", 3), "at least four nodes");
    badInput(init("genesis/raftsig10.json", 4), "is no block");
    badInput(init("blocks/raftany10/0001.pb", 4), "is block 1, not 0");
    badInput(init("genesis/nothing.block", 4), "No such file");
    badInput(init("genesis/raftsig10.block", 4, "--host-list", "a,b"), "--host-list names 2");
    badInput(init("genesis/raftsig10.block", 4, "--base-port", "99999"), "--base-port");
    badInput(run("fabric", "up", temp.resolve("nowhere").toString()), "'lockstep fabric init'");
    badInput(run("fabric", "node", temp.toString()), "not a replica folder");
    badInput(run("fabric", "block", "verify", temp.toString()), "no folder of a chain");
    badInput(run("fabric"), "Missing command");
  }

  @Test
  void aChannelThatIsNamedTwiceLeavesNoFolder() {
    String again = DATA.resolve("genesis/bft10.block").toString();

    badInput(init("genesis/bft10.block", 4, "--genesis", again), "second genesis block");
    assertThat(temp.resolve("o")).doesNotExist();
  }

  @Test
  void anIdentityThatIsUsedTwiceIsWarnedOf() {
    assertThat(init("genesis/raftsig10.block", 3, "--orderer", orderers(1)).out)
        .contains("node 3 has the identity of another node");
  }

  @Test
  void aMissingClientRootLeavesNoFolder() {
    badInput(init("genesis/bft10.block", 4, "--client-ca", temp + "/none.pem"), "none.pem");
    assertThat(temp.resolve("o")).doesNotExist();
  }

  @Test
  void whatIsNoBlockIsNamed() throws Exception {
    Path empty = Files.createFile(temp.resolve("blocks"));
    Path huge = temp.resolve("huge");
    try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
      sparse.setLength(3L << 30);
    }

    badInput(run("fabric", "block", "show", empty.toString()), "is no block");
    badInput(run("fabric", "block", "show", huge.toString()), "larger than any block");
    badInput(init(huge.toString(), 4), "larger than any block");
    badInput(init("genesis", 4), "genesis is a folder");
  }

  @Test
  void anEmptyChainDoesNotVerify() throws Exception {
    Files.createFile(temp.resolve("blocks"));

    Result result = run("fabric", "block", "verify", temp.toString());

    assertThat(result.out).contains("no genesis block");
    assertThat(result.code).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--receivers=0",
        "--envelope=-1",
        "--envelope=2000000000",
        "--warm-up=-1",
        "--streams=1000000"
      })
  void benchWantsNumbersInRange(String option) {
    badInput(
        run("fabric", "bench", temp.toString(), "--channel=c", "--user=u", option),
        option.split("=")[0] + " is ");
  }

  @Test
  void nothingIsOverwritten() {
    init("genesis/raftsig10.block", 4);
    badInput(init("genesis/raftsig10.block", 4), "never overwritten");
  }

  @Test
  void evaluateWantsSizesThatCanBe() {
    String folder = temp.resolve("e").toString();
    badInput(run("fabric", "evaluate", folder, "--nodes", "4,3"), "at least 4");
    badInput(run("fabric", "evaluate", folder, "--receivers", "0"), "at least 1");
    badInput(run("fabric", "evaluate", temp.toString()), "exists");
    badInput(run("fabric", "evaluate", temp.toString(), "--envelope", "2000000000"), "at most");
    badInput(run("fabric", "evaluate", temp.toString(), "--base-port", "65500"), "at most");
  }

  @Test
  @Tag("slow")
  void evaluateMeasuresAndDraws() throws Exception {
    Path folder = temp.resolve("e");
    Result result =
        run(
            ("fabric evaluate "
                    + folder
                    + " --nodes 4 --block 10,100 --envelope 40 --receivers 1,2")
                .concat(" --warm-up 5 --seconds 2 --base-port 24050")
                .split(" "));
    assertThat(result.err).isEmpty();
    assertThat(result.out).contains("blocks-of-100, 4 nodes, data 40 B").contains("threads sign");
    assertThat(folder.resolve("results.json")).exists();
    assertThat(Files.readAllLines(folder.resolve("results.md"))).hasSize(2 + 4);
    assertThat(folder.resolve("signatures.svg")).exists();
    assertThat(folder.resolve("nodes-4-blocks-of-100.svg")).exists();
  }

  @Test
  void aBlockOfAFileIsShown() {
    Result shown =
        run("fabric", "block", "show", DATA.resolve("blocks/raftany10/0007.pb").toString());
    assertThat(shown.code).isZero();
    assertThat(shown.out).contains("number           7").contains("envelopes        5");
    assertThat(Files.exists(temp.resolve("o"))).isFalse();
  }
}
