package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceParametersTest {
  private static final ClusterKeys KEYS = ClusterKeys.generate(1);

  @TempDir private Path folder;

  private static ClusterConfig.Builder cluster() {
    return ClusterConfig.builder("test").hosts(KEYS, List.of("a"), 7000);
  }

  /** As the first release founded it, without any parameter. */
  private static ClusterConfig plain() {
    return ReservedParameters.foundedUnder(cluster().build(), 1);
  }

  private ClusterConfig read(String yaml) throws IOException {
    return ClusterFile.read(Files.writeString(folder.resolve("cluster.yaml"), yaml));
  }

  @Test
  void anyTextSurvivesTheFile() throws IOException {
    List<String> values =
        List.of(
            "",
            "010",
            "true",
            "null",
            " a: b # c ",
            "\"\\'%s",
            "1\r\n\t2\0\u0085\u2028\u00a0\ufeff",
            "größe \ud83d\ude00 \ud840\udc00");
    ClusterConfig.Builder builder = cluster().parameter("version", "x").parameter("007", "y");
    values.forEach(value -> builder.parameter("p" + values.indexOf(value), value));
    ClusterConfig written = builder.build();
    assertThat(read(ClusterFile.write(written))).isEqualTo(written);
    assertThat(
            ReservedParameters.forService(written.withPorts(0, 1, 2).restoredAfter(5).parameters()))
        .hasSize(values.size() + 2);
  }

  @Test
  void onlyAClusterWithParametersGetsAnotherDigestAndFileVersion() throws IOException {
    ClusterConfig plain = plain();
    String yaml = ClusterFile.write(plain);
    assertThat(yaml).doesNotContain("parameters", "version");
    assertThat(
            ClusterFile.write(
                ReservedParameters.foundedUnder(cluster().parameter("a", "b").build(), 4)))
        .contains("version: 2");
    assertThat(read(yaml + "parameters: {}\n").configurationDigest())
        .isEqualTo(plain.configurationDigest());
    ClusterConfig one = read(yaml + "parameters: {a: bc, d: e}\n");
    assertThat(one.parameters()).isEqualTo(Map.of("a", "bc", "d", "e"));
    assertThat(one.clusterDigest()).isEqualTo(plain.clusterDigest());
    assertThat(read(yaml + "parameters: {d: e, a: bc}\n").configurationDigest())
        .isEqualTo(one.configurationDigest());
    List<Digest> digests =
        List.of(
            plain.configurationDigest(),
            one.configurationDigest(),
            read(yaml + "parameters: {ab: c, d: e}\n").configurationDigest(),
            read(yaml + "parameters: {a: bc, d: f}\n").configurationDigest());
    assertThat(digests).doesNotHaveDuplicates();
  }

  @Test
  void theRulesAndTheQuotaAreInTheDigestAndHiddenFromServices() throws IOException {
    String yaml = ClusterFile.write(plain());
    ClusterConfig second =
        read(yaml + "parameters: {lockstep.rules: '2', lockstep.quota: '9', a: b}\n");
    assertThat(second.view().rulesVersion()).isEqualTo(2);
    assertThat(ReservedParameters.forService(second.parameters())).containsOnlyKeys("a");
    assertThat(second.configurationDigest())
        .isNotEqualTo(read(yaml + "parameters: {a: b}\n").configurationDigest());
    assertThatThrownBy(() -> read(yaml + "parameters: {lockstep.rules: '3'}\n"))
        .hasMessageContaining("upgrade");
    assertThatThrownBy(() -> read(yaml + "parameters: {lockstep.quota: '9'}\n"))
        .hasMessageContaining("rules version 2");
  }

  @Test
  void refusesWhatCouldBeMisread() {
    String yaml = ClusterFile.write(plain());
    assertThatThrownBy(() -> read(yaml + "parameters:\n  fee: 1.10\n"))
        .hasMessageContaining("parameters.fee is")
        .hasMessageContaining("in quotes");
    assertThatThrownBy(() -> read(yaml + "parameters:\n  fee:\n"))
        .hasMessageContaining("parameters.fee has no value");
    assertThatThrownBy(cluster().parameter("a b", "")::build).hasMessageContaining("'a b'");
    assertThatThrownBy(cluster().parameter("a", "\ud83d")::build).hasMessageContaining("Unicode");
    assertThatThrownBy(cluster().parameter("a", "x".repeat(65_536))::build)
        .hasMessageContaining("at most 65536");
  }
}
