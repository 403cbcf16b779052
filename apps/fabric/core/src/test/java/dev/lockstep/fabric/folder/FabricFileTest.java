package dev.lockstep.fabric.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FabricFileTest {
  @TempDir Path folder;

  @Test
  void aNumberMayBeQuoted() throws IOException {
    Path file = folder.resolve(FabricFile.NAME);
    new FabricFile(List.of(), List.of()).write(folder);
    Files.writeString(file, Files.readString(file) + "rules: \"3\"\n");
    assertThat(FabricFile.read(file).configuredRules()).isEqualTo(RulesVersion.V3);
  }

  @Test
  void aRepeatedNodeIsRefused() throws IOException {
    List<FabricFile.Node> nodes =
        List.of(
            new FabricFile.Node(1, "a:7050", "OrdererMSP", List.of("a.pem")),
            new FabricFile.Node(1, "b:7050", "OrdererMSP", List.of("b.pem")));
    new FabricFile(List.of(), nodes).write(folder);
    Path file = folder.resolve(FabricFile.NAME);
    assertThatThrownBy(() -> FabricFile.read(file))
        .isInstanceOf(IOException.class)
        .hasMessage(file + ": nodes.id 1 appears twice");
  }

  @Test
  void aNodeWithMoreCertificatesThanItCanRegisterIsRefused() throws IOException {
    assertThat(recordWithOldCertificates(7, RulesVersion.CURRENT).certificates()).hasSize(8);
    assertThatThrownBy(() -> recordWithOldCertificates(8, RulesVersion.CURRENT))
        .isInstanceOf(IOException.class)
        .hasMessage("fabric.yaml, node 0: a node has 1 to 8 certificates, not 9");
  }

  @Test
  void theFirstRulesHaveNoSuchLimit() throws IOException {
    assertThat(recordWithOldCertificates(8, RulesVersion.V1).certificates()).hasSize(9);
  }

  @Test
  void aNewFileNamesNoRulesAndAnExistingKeyIsKept() throws IOException {
    Path file = folder.resolve(FabricFile.NAME);
    new FabricFile(List.of(), List.of()).write(folder);
    assertThat(file).content().doesNotContain("rules");
    assertThat(FabricFile.read(file).configuredRules()).isEqualTo(RulesVersion.V1);

    Files.writeString(file, Files.readString(file) + "rules: 3\n");
    FabricFile.read(file).write(folder);
    assertThat(FabricFile.read(file).configuredRules()).isEqualTo(RulesVersion.V3);
  }

  private NodeRecord recordWithOldCertificates(int count, RulesVersion rules) throws IOException {
    String pem = NodeRecord.pem(Samples.orderer(2)).toStringUtf8();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      names.add(i + ".pem");
      Files.writeString(folder.resolve(i + ".pem"), pem + "\n".repeat(i));
    }
    FabricFile.Node node = new FabricFile.Node(0, "127.0.0.1:7050", "OrdererMSP", names);
    return new FabricFile(List.of(), List.of(node))
        .recordOf(folder, 0, Samples.orderer(1), new Bytes(new byte[32]), rules);
  }
}
