package dev.lockstep.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Service;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.cli.managers.DefaultQuota;
import dev.lockstep.cli.managers.QuotaOptions;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code lockstep kv quota DIR} on replicas with disks in this JVM. */
@Timeout(120)
@Tag("integration")
class QuotaCommandTest {
  @TempDir private Path folder;

  private final List<ServiceReplica> replicas = new ArrayList<>();
  private ClusterDirectory cluster;

  @AfterEach
  void stop() {
    replicas.forEach(ServiceReplica::close);
    replicas.clear();
  }

  private void create(int size) throws IOException {
    ClusterKeys keys = ClusterKeys.generate(size);
    ClusterConfig config =
        ClusterConfig.builder("quota")
            .quota(0)
            .managers(List.of(keys.manager()), 1)
            .hosts(keys, Collections.nCopies(size, "127.0.0.1"), TestGroup.freePorts())
            .build();
    cluster =
        ClusterDirectory.create(
            folder.resolve("c"), config, keys, Durability.MEMORY, ReplicaLog::create);
  }

  private void start(int id, Service service) throws IOException {
    ReplicaDirectory files = ReplicaDirectory.open(cluster.replica(id));
    replicas.add(
        ServiceReplica.builder(files.cluster(), files.settings(), files.credentials(), service)
            .start());
  }

  /** Returns the exit code and everything that was printed. */
  private String kv(String... arguments) {
    Commands.Output output =
        Commands.run(
            Stream.concat(
                    Stream.of("kv", cluster.path().toString(), "--timeout=60"),
                    Stream.of(arguments))
                .toArray(String[]::new));
    return output.code() + " " + output.out() + output.err();
  }

  private String setDefault() throws Exception {
    StringWriter out = new StringWriter();
    DefaultQuota.setIfNew(cluster, false, new PrintWriter(out));
    return out.toString();
  }

  private double metric(String name) {
    return replicas.get(0).metrics().get(name).gauge().value();
  }

  @Test
  void aQuotaIsSetEnforcedAndReplayed() throws Exception {
    create(1);
    start(0, new KeyValueService());
    assertThat(setDefault()).contains("a quarter of the heap");
    assertThat(metric("lockstep.state.quota.bytes") / metric("lockstep.heap.max.bytes"))
        .isBetween(0.2, 0.3);
    assertThat(kv("quota", "200B")).startsWith("0 State: 0 bytes. Quota: 200 bytes.");
    assertThat(setDefault()).isEmpty();
    assertThat(kv("put", "a", "x".repeat(50))).startsWith("0");
    assertThat(kv("put", "b", "x")).startsWith("1").contains("147 of 200 are in use");
    assertThat(kv("quota", "none")).contains("Quota: none");

    stop();
    start(0, new KeyValueService());
    assertThat(kv("count")).isEqualTo("0 1\n");
    assertThat(metric("lockstep.state.bytes")).isEqualTo(147);
    assertThat(metric("lockstep.lag.instances")).isZero();

    Files.move(cluster.path().resolve("manager"), folder.resolve("elsewhere"));
    assertThat(kv("quota", "1GiB")).startsWith("2").contains("holds the keys of 0");
  }

  @Test
  void upGivesOnlyANewGroupItsQuota() throws Exception {
    try (TestGroup group = new TestGroup(folder)) {
      group.init("--replicas 1");
      assertThat(group.ok("up @g --service map")).contains("State quota: ");
      assertThat(group.json("map @g quota").path("quota_bytes").asLong()).isPositive();
      assertThat(group.ok("status @g")).doesNotContain("quota");
      assertThat(group.run("map @g quota 1MiB").err()).doesNotContain("heap");
      assertThat(group.run("map @g quota 9TiB").err()).contains("fill the heap of replica 0");
      group.ok("map @g quota none");
      assertThat(group.ok("status @g")).contains("no state quota", "lockstep quota DIR");
      assertThat(group.ok("up @g")).doesNotContain("quota");
      assertThat(group.ok("map @g quota")).contains("Quota: none");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "17B,17",
    "2kB,2000",
    "2k,2048",
    "1.5 GiB,1610612736",
    "500mb,500000000",
    "3Mi,3145728"
  })
  void sizesHaveUnits(String size, long bytes) {
    assertThat(CommandLine.populateCommand(new QuotaOptions(), size).bytes()).hasValue(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0B", "500", "1,5GB", "lots", "9999999999TiB", ""})
  void otherSizesAreRefused(String size) {
    assertThatThrownBy(CommandLine.populateCommand(new QuotaOptions(), size)::bytes)
        .hasMessageContaining("such as 500MiB");
  }
}
