package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Receipts, mirrors and trust files survive maintenance, damage and mail. */
@Tag("integration")
class EvidenceTest extends GroupTest {
  private static final String AUDIT = "ledger audit @m --trust @trust --service kv";

  @Test
  @Tag("slow")
  void receiptsAndMirrorsOutliveTwoOfFourSigners() throws IOException {
    group.init("--ledger");
    group.ok("up @g --service kv");
    Files.writeString(group.path("deed"), "deed");
    group.ok("ledger append @g @deed");
    group.ok("ledger mirror @g @m --commands");
    assertThat(Files.readAllLines(group.path("deed.tlog-proof")))
        .filteredOn(line -> line.contains("/replica-"))
        .hasSize(4);

    group.ok("view @g replace 0 1");
    group.ok("trust @g @trust");
    group.ok("ledger verify --trust @trust @deed.tlog-proof");
    group.ok(AUDIT);

    group.ok("view @g replace 2");
    group.ok("trust @g @trust");
    assertThat(group.refused("ledger verify --trust @trust @deed.tlog-proof"))
        .contains("ledger receipt", "--view 5");
    Commands.Output audit = group.run(AUDIT);
    assertThat(audit.code()).isEqualTo(Main.BAD_INPUT);
    assertThat(audit.err()).contains("ledger mirror", "--view 5");
    group.ok(AUDIT + " --view 5");
    group.ok("ledger mirror @g @m --commands");
    group.ok(AUDIT);
  }

  private void load(int rows) throws IOException {
    Files.write(
        group.path("rows.csv"), IntStream.range(0, rows).mapToObj(row -> row + ",v").toList());
    group.ok("kv @g load @rows.csv");
  }

  @Test
  @Tag("slow")
  void anyDamagedFileOfAMirrorIsNoticedAndRepaired() throws IOException {
    startOne("--ledger");
    load(300);
    group.ok("trust @g @trust");
    group.ok("ledger mirror @g @m --commands");
    try (Stream<Path> files = Files.walk(group.path("m"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        byte[] whole = Files.readAllBytes(file);
        if (whole.length == 0 || file.endsWith("cluster.yaml") || file.endsWith("proof")) {
          continue;
        }
        byte[] flipped = whole.clone();
        flipped[file.endsWith("checkpoint") ? 90 : whole.length / 2] ^= 1;
        Files.write(file, flipped);
        group.refused(AUDIT);
        assertThat(group.ok("ledger mirror @g @m --commands")).as("%s", file).contains("repaired");
        assertThat(file).hasBinaryContent(whole);
        Files.delete(file);
        group.refused(AUDIT);
        group.ok("ledger mirror @g @m --commands");
        assertThat(file).hasBinaryContent(whole);
      }
    }
    group.ok(AUDIT);
    assertThat(group.path("m")).isDirectoryNotContaining("glob:**/evidence-*");
  }

  @Test
  @Tag("slow")
  void twoMirrorCommandsTakeTurns() throws IOException {
    startOne("--ledger");
    load(5000);
    group.ok("trust @g @trust");
    List<CompletableFuture<String>> runs =
        Stream.generate(() ->
                CompletableFuture.supplyAsync(
                    () -> group.ok("ledger mirror @g @m --commands"),
                    task -> new Thread(task).start()))
            .limit(3)
            .toList();
    runs.forEach(run -> assertThat(run.join()).doesNotContain("repaired"));
    group.ok(AUDIT);
  }

  @Test
  void commandsStayPrivateAndWrappedFilesVerify() throws IOException {
    startOne("--ledger");
    group.ok("kv @g put salary secret");
    group.ok("ledger mirror @g @public");
    assertThat(group.refused("ledger mirror @g @public --commands")).contains("public");
    assertThat(group.path("public/commands")).doesNotExist();
    group.ok("ledger mirror @g @m --commands");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(group.path("m"))))
        .isEqualTo("rwx------");

    group.ok("trust @g @trust --offline");
    group.ok("ledger receipt @g 1 --out @receipt");
    group.ok("view @g revoke c1-2 --propose @proposal");
    for (String file : List.of("trust", "receipt", "proposal")) {
      group.edit(file, text -> text.replaceAll("(.{72})(?=.)", "$1\r\n"));
    }
    group.ok("ledger verify --trust @trust @receipt");
    group.approve("@g", "@proposal");
    group.edit("g/cluster.yaml", text -> text.replaceAll("(.{76})(?=.)", "$1\n"));
    assertThat(group.refused("status @g")).contains("wrapped");
  }

  @Test
  void aTrustFileIsNeverUpdatedWithAStrangersKeys() throws IOException {
    group.init("--ledger --replicas 1");
    group.ok("init @other --ledger --replicas 1");
    String id =
        Files.readAllLines(group.path("g/cluster.yaml")).stream()
            .filter(line -> line.startsWith("id:"))
            .findFirst()
            .orElseThrow();
    group.edit("other/cluster.yaml", text -> text.replaceFirst("(?m)^id:.*", id));
    String ours = group.ok("trust @g @trust --offline");
    String theirs = group.ok("trust @other @newer --offline");

    assertThat(group.refused("trust @newer @mistyped")).contains("no file");
    assertThat(group.refused("trust @newer @trust")).contains("founders");
    assertThat(ours.split("fingerprint")[1]).isNotEqualTo(theirs.split("fingerprint")[1]);
  }
}
