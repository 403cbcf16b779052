package dev.lockstep.cli.fabric;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.ledger.LedgerReader;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A service that the last release founded and runs is rolled once to this build. Needs {@code
 * -Dlockstep.released.jar=/absolute/path/to/lockstep.jar}.
 */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@NullMarked
class OrderingUpgradeTest {
  private static final String PROPERTY = "lockstep.released.jar";
  private static final String JAR = System.getProperty(PROPERTY, "");

  @ParameterizedTest
  @ValueSource(ints = {4, 1})
  void oneRollEndsUnderTheNewestRulesAndLosesNothing(int orderingRules, @TempDir Path temp)
      throws Exception {
    assumeTrue(!JAR.isEmpty(), "give the jar of the last release as -D" + PROPERTY + "=FILE");
    Path folder = temp.resolve("s");
    try (GatewayService service = new GatewayService(folder)) {
      runReleased(service.words(service.init()));
      Path file = folder.resolve("fabric.yaml");
      Files.writeString(
          file, Files.readString(file).replace("rules: 4", "rules: " + orderingRules));
      runReleased(service.words("up DIR --timeout 300"));

      StringWriter early = new StringWriter();
      assertThat(service.run("upgrade DIR", early)).isNotZero();
      assertThat(early.toString()).contains("by themselves");

      service.underLoad(() -> {
        service.run("roll DIR --timeout 300");
        return awaitSwitch(service);
      });
      assertThat(service.run("upgrade DIR"))
          .contains("rules version " + RulesVersion.NEWEST, "is complete");
      service.submit().get();

      List<ByteString> all = service.submitted().stream().map(Envelope::toByteString).toList();
      for (int id = 0; id < 4; id++) {
        Path chain = folder.resolve("frontend-" + id + "/blocks/bft10");
        Await.until("all envelopes are in " + chain, () -> envelopes(chain).containsAll(all));
        assertThat(envelopes(chain)).doesNotHaveDuplicates();
        service.run("fabric block verify " + chain);
      }
    }
  }

  private static boolean awaitSwitch(GatewayService service) {
    Await.until(
        "the nodes have switched", () -> service.run("upgrade DIR", new StringWriter()) == 0);
    return true;
  }

  private static List<ByteString> envelopes(Path chain) throws IOException {
    List<ByteString> all = new ArrayList<>();
    LedgerReader.read(
        chain, block -> all.addAll(Block.parseFrom(block.bytes()).getData().getDataList()));
    return all;
  }

  private static void runReleased(String[] words) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-jar", JAR));
    command.addAll(List.of(words));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
