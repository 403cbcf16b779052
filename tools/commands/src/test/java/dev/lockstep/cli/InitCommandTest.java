package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.LogConfig;
import dev.lockstep.storage.LogListener;
import dev.lockstep.storage.LogMode;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class InitCommandTest {
  @TempDir private Path folder;

  private record Result(int code, String out, String err) {}

  private static Result run(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine command =
        Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    return new Result(command.execute(args), out.toString(), err.toString());
  }

  private String dir() {
    return folder.resolve("cluster").toString();
  }

  @Test
  void makesAClusterOfFourOnThisMachine() throws Exception {
    Result result = run("init", dir());
    assertThat(result.code).isZero();
    assertThat(result.out)
        .contains("4 replicas, of which 1 may crash, lie or be taken over")
        .doesNotContain("WARNING");
    ClusterDirectory made = ClusterDirectory.open(Path.of(dir()));
    assertThat(made.replicas()).hasSize(4);
    ReplicaDirectory three = ReplicaDirectory.open(made.replica(3));
    assertThat(three.settings().durability()).isEqualTo(Durability.DURABLE);
    assertThat(three.settings().adminPort()).isEqualTo(7032);
    ClientDirectory.open(made.firstClient());
  }

  @Test
  void takesParametersAndTheSizeOfRequests() throws Exception {
    Result result =
        run(
            "init",
            dir(),
            "--parameter",
            "url=a=b,c",
            "--parameter",
            "empty=",
            "--request-bytes",
            "7MiB");
    assertThat(result.err).isEmpty();
    ClusterConfig cluster = ReplicaDirectory.open(Path.of(dir(), "replica-0")).cluster();
    assertThat(ReservedParameters.forService(cluster.parameters()))
        .isEqualTo(Map.of("url", "a=b,c", "empty", ""));
    assertThat(cluster.limits().requestBytes()).isEqualTo(7 << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "--parameter=fee, must be KEY=VALUE",
    "--parameter==3, name of a parameter",
    "--parameter=a=1 --parameter=a=2, names a twice",
    "--request-bytes=8MiB, to 7MiB",
    "--request-bytes=0, from 1 byte",
    "--request-bytes=much, 'much'"
  })
  void refusesABadParameterOrSize(String options, String message) {
    List<String> arguments = new ArrayList<>(List.of("init", dir()));
    arguments.addAll(List.of(options.split(" ")));
    Result result = run(arguments.toArray(String[]::new));
    assertThat(result.code).isEqualTo(2);
    assertThat(result.err).contains(message).hasLineCount(1);
    assertThat(Path.of(dir())).doesNotExist();
  }

  /** One without a vote file would have lost its votes, and such replicas never form a group. */
  @Test
  void eachReplicaGetsAnEmptyVoteFile() throws Exception {
    run("init", dir());
    ClusterDirectory made = ClusterDirectory.open(Path.of(dir()));
    for (int i = 0; i < 4; i++) {
      Path data = ReplicaDirectory.open(made.replica(i)).settings().data().orElseThrow();
      LogConfig config =
          LogConfig.of(
              made.cluster().clusterDigest(),
              made.cluster().configurationDigest(),
              i,
              LogMode.DURABLE,
              made.cluster().view().codecLimits());
      try (ReplicaLog log = ReplicaLog.open(data, config, new IgnoringListener())) {
        assertThat(log.start().kind()).isEqualTo(StartState.Kind.FRESH);
      }
    }
  }

  private static final class IgnoringListener implements LogListener {
    @Override
    public void onDurable(long ticket) {}

    @Override
    public void onFailure(Throwable cause) {
      throw new AssertionError(cause);
    }
  }

  @Test
  void makesWhatItIsAskedFor() throws Exception {
    Result result =
        run(
            "init",
            dir(),
            "--crash-only",
            "--host-list",
            "a,b,c,d,e",
            "--faults",
            "1",
            "--base-port",
            "9000",
            "--window",
            "3",
            "--open",
            "--no-tls",
            "--durability",
            "async",
            "--name",
            "lab",
            "--json");
    assertThat(result.code).isZero();
    JsonNode json = new ObjectMapper().readTree(result.out);
    assertThat(json.get("mode").asText()).isEqualTo("crash");
    assertThat(json.get("replicas")).hasSize(5);
    assertThat(json.get("replicas").get(4).get("client_port").asInt()).isEqualTo(9001);
    ClusterConfig cluster = ClusterDirectory.open(Path.of(dir())).cluster();
    assertThat(cluster.name()).isEqualTo("lab");
    assertThat(cluster.faults()).isEqualTo(1);
    assertThat(cluster.window()).isEqualTo(3);
    assertThat(cluster.mode()).isEqualTo(View.Mode.CRASH);
    assertThat(cluster.isOpen()).isTrue();
    assertThat(cluster.tls()).isFalse();
  }

  @Test
  void asManyReplicasAsTheFaultsNeed() throws Exception {
    assertThat(run("init", dir(), "--faults", "2", "--signed").code).isZero();
    ClusterConfig cluster = ClusterDirectory.open(Path.of(dir())).cluster();
    assertThat(cluster.members()).hasSize(7);
    assertThat(cluster.limits().authentication()).isEqualTo(View.RequestAuthentication.SIGNED);
  }

  @Test
  void warnsOfWhatIsForExperiments() {
    assertThat(run("init", dir(), "--open", "--no-tls").out)
        .contains("WARNING: anybody may be a client")
        .contains("neither authenticated nor encrypted");
  }

  @Test
  void saysInOneSentenceWhatIsWrong() {
    assertBad("faults is 2 but 4 replicas tolerate at most 1", "--replicas", "4", "--faults", "2");
    assertBad("--replicas is 3 but --host-list names 2", "--replicas", "3", "--host-list", "a,b");
    assertBad("--replicas is 65 but must be 1 to 64", "--replicas", "65");
    assertBad("that needs 67 replicas", "--faults", "22");
    assertBad("--faults is -1 but must be", "--faults", "-1");
    assertBad("--base-port is 65500 but must be 1 to 65496", "--base-port", "65500");
    assertBad("window is 0 but must be", "--window", "0");
    assertBad("requests is signed but must be vouched", "--signed", "--crash-only");
    assertBad("name is 'a b' but must be", "--name", "a b");
    assertBad("'' is not a valid host name", "--host-list", "a,,b");
    assertBad("--durability", "--durability", "none");
    assertThat(folder.resolve("cluster")).doesNotExist();
    assertThat(run("init", dir()).code).isZero();
    assertBad("cluster.yaml exists already");
  }

  private void assertBad(String sentence, String... options) {
    String[] args = new String[options.length + 2];
    args[0] = "init";
    args[1] = dir();
    System.arraycopy(options, 0, args, 2, options.length);
    assertOneSentence(run(args), sentence);
  }

  private static void assertOneSentence(Result result, String sentence) {
    assertThat(result.code).isEqualTo(2);
    assertThat(result.err).contains(sentence).doesNotContain("\tat ");
    assertThat(result.err.strip().lines()).hasSize(1);
    assertThat(result.out).isEmpty();
  }

  @Test
  void issuesClients() throws Exception {
    run("init", dir());
    Result result = run("client-cert", dir(), "alice", "--json");
    assertThat(result.code).isZero();
    JsonNode json = new ObjectMapper().readTree(result.out);
    assertThat(ClientDirectory.open(Path.of(json.get("directory").asText())).credentials().id())
        .hasToString(json.get("id").asText());
    assertOneSentence(run("client-cert", dir(), "alice"), "client-alice exists already");
    assertOneSentence(run("client-cert", folder.toString(), "bob"), "not a cluster folder");
  }

  @Test
  void completes() {
    Result result = run("completion");
    assertThat(result.code).isZero();
    assertThat(result.out).contains("complete -F").contains("--host-list").contains("client-cert");
  }

  @Test
  void aManagersCommandOnAReplicasMachineSaysWhereToRunIt() throws IOException {
    Path made = folder.resolve("made");
    assertThat(run("init", made.toString()).code()).isZero();
    Path machine = Files.createDirectory(folder.resolve("machine"));
    Files.copy(made.resolve("cluster.yaml"), machine.resolve("cluster.yaml"));
    Result refused = run("view", "upgrade-service", machine.toString());
    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err()).contains("run the command in the administrator's folder");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0.0.0.0,b,c,d | 0.0.0.0 is no machine's address",
        "[::],b,c,d | :: is no machine's address",
        "localhost,b,c,d | other machines cannot reach localhost",
        "a,b,c,127.0.0.2 | other machines cannot reach 127.0.0.2",
        "a,b,c,[::1] | other machines cannot reach ::1",
        "a,b,c,A. | 2 replicas are on a,"
      })
  void aDoubtfulHostListGetsAWarning(String hosts, String warning) throws Exception {
    Result result = run("init", dir(), "--host-list", hosts, "--json");
    assertThat(result.code).isZero();
    assertThat(result.err).startsWith("WARNING: " + warning).hasLineCount(1);
    assertThat(new ObjectMapper().readTree(result.out).get("replicas")).hasSize(4);
  }

  @Test
  void aGroupOnLoopbackGetsNoWarning() {
    assertThat(run("init", dir(), "--host-list", "localhost,localhost,127.0.0.2,::1").err)
        .isEmpty();
  }

  @Test
  void theReplicasRememberTheHeap() {
    assertThat(run("init", dir(), "--heap", "768MiB").code).isZero();
    assertThat(Path.of(dir(), "replica-3", "java-options")).content().endsWith("\n-Xmx768m\n");
  }
}
