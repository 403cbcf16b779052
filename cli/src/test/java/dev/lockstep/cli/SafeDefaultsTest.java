package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.services.kv.KeyValueService;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.example.Boundless;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a new group does without further options is safe in production. */
@Tag("integration")
class SafeDefaultsTest extends GroupTest {
  @ParameterizedTest
  @CsvSource({"'', 16", "--heap 1GiB, 256"})
  void anEmbeddedOrSupervisedGroupStartsWithAQuota(String options, long mebibytes)
      throws IOException {
    group.init("--replicas 1 " + options);
    KeyValueService store = new KeyValueService();
    ServiceReplica.builder(ReplicaDirectory.open(group.path("g/replica-0")), store).start().close();
    assertThat(store.quotaBytes()).hasValue(mebibytes << 20);
  }

  @Test
  void theQuotasOfApplicationsFitTheHeap() throws IOException {
    group.ok("notary init @n --replicas 1 --heap 456MiB");
    group.ok("etcd init @e --replicas 1 --heap 400MiB");
    assertThat(ClusterDirectory.open(group.path("n")).cluster().parameters())
        .containsEntry("notary.states", "1048576");
    assertThat(ClusterDirectory.open(group.path("e")).cluster().parameters())
        .containsEntry("etcd.quota", "100 MiB");

    group.init("--replicas 1 --heap 1000GiB");
    Commands.Output started = group.run("up @g --service kv");
    assertThat(started.code()).isNotZero();
    assertThat(started.out()).contains("-Xmx", "--heap");
  }

  @Test
  void aUsersServiceStartsWhateverItsOwnQuotaIs() {
    group.init("--replicas 1");
    group.ok("up @g --service " + Boundless.class.getName());
  }

  @Test
  void aSpreadsheetDoesNotEvaluateAnExport() throws IOException {
    startOne("");
    group.ok("kv @g put -- quoted 'x");
    group.ok("kv @g put -- number -1.5e3");
    assertThat(group.run("kv @g export @plain.csv").err()).isEmpty();
    assertThat(Files.readAllLines(group.path("plain.csv")))
        .containsExactly("key,value", "number,-1.5e3", "quoted,'x");

    group.ok("kv @g put -- +key =1+1");
    assertThat(group.run("kv @g export @safe.csv").err()).contains("apostrophe", "--raw");
    group.ok("kv @g export @raw.csv --raw");
    assertThat(Files.readAllLines(group.path("safe.csv")))
        .containsExactly("'key,value", "'+key,'=1+1", "number,-1.5e3", "quoted,''x");
    assertThat(Files.readString(group.path("raw.csv"))).contains("+key,=1+1", "quoted,'x");
    for (String file : List.of("plain", "safe", "raw")) {
      group.ok("kv @g load @" + file + ".csv");
      assertThat(group.ok("kv @g range")).isEqualTo("+key\t=1+1\nnumber\t-1.5e3\nquoted\t'x\n");
    }
  }

  @Test
  void anEditedHeaderOfAnEscapedExportIsReadLikeAPlainOne() throws IOException {
    startOne("");
    Files.writeString(group.path("case.csv"), "'Key , VALUE\na,'=1\n");
    Files.writeString(group.path("title.csv"), "Prices,\n'key,value\na,'=1\n");
    Files.writeString(group.path("swapped.csv"), "value,'key\n'=1,a\n");
    Files.writeString(group.path("data.csv"), "key,value\n'key,value\n");

    assertThat(group.refused("kv @g load @title.csv")).contains("Line 2", "header");
    group.ok("kv @g load @swapped.csv");
    assertThat(group.ok("kv @g range")).isEqualTo("a\t=1\n");
    group.ok("kv @g load @case.csv");
    group.ok("kv @g load @data.csv");
    assertThat(group.ok("kv @g range")).isEqualTo("'key\tvalue\na\t=1\n");
  }
}
