package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code lockstep call --from} on a real group. */
@Tag("integration")
class TypedLoadTest extends GroupTest {
  private static final String LOAD = "call @g pay --from @pay.csv";

  private void start() {
    group.init("--replicas 1");
    group.ok("up @g --service " + Bank.Service.class.getName());
  }

  private void write(String rows) throws IOException {
    Files.writeString(group.path("pay.csv"), "amount\n" + rows);
  }

  private String total() {
    return group.ok("call @g total").strip();
  }

  @Test
  void aLoadStopsAtARefusalAndGoesOnAfterTheCorrection() throws Exception {
    start();
    write("");
    assertThat(group.refused(LOAD)).contains("no rows");
    write("1\n10\nx\n");
    assertThat(group.refused(LOAD)).contains("Line 4", "No call was made");
    write("1\n10\n-100\n1000\n");
    assertThat(group.run(LOAD).err()).contains("Line 4", "not-positive", "2 of 4 rows");
    assertThat(total()).isEqualTo("11");

    write("1\n10\n100\n1000\n");
    group.ok("down @g");
    group.ok("up @g");
    assertThat(group.run(LOAD).out().lines()).containsExactly("111", "1111");
    assertThat(group.run(LOAD).out()).isEmpty();

    write("2\n10\n100\n1000\n");
    assertThat(group.refused(LOAD)).contains("4 rows were loaded under this name");
    assertThat(total()).isEqualTo("1111");
    group.run(LOAD + " --idempotency-key second");
    assertThat(total()).isEqualTo("2223");
  }

  @Test
  void aFileOfTheSameNameInAnotherFolderIsNeitherSkippedNorRepeated() throws Exception {
    start();
    write("1\n");
    group.run(LOAD);
    Files.writeString(
        Files.createDirectory(group.path("next")).resolve("pay.csv"), "amount\n1\n10\n");
    String other = "call @g pay --from @next/pay.csv";
    assertThat(group.refused(other)).contains("another folder", "No call was made");
    group.run(other + " --idempotency-key pay.csv");
    assertThat(total()).isEqualTo("11");

    Files.writeString(group.path("p.jsonl"), "{\"amount\":1}\n{\"amount\":1,\"amuont\":2}\n");
    assertThat(group.refused("call @g pay --from @p.jsonl"))
        .contains("Line 2", "amuont", "No call was made");
  }

  @Test
  void twoProcessesMakeEachCallOnce() throws Exception {
    start();
    write("1\n".repeat(5000));

    List.of(
            CompletableFuture.runAsync(() -> group.run(LOAD), task -> new Thread(task).start()),
            CompletableFuture.runAsync(() -> group.run(LOAD), task -> new Thread(task).start()))
        .forEach(CompletableFuture::join);
    group.run(LOAD);

    assertThat(total()).isEqualTo("5000");
  }
}
