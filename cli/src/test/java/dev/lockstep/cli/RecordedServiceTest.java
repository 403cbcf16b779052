package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.TestGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A data folder knows its service, and is never replayed with a guessed one. */
@Timeout(300)
@Tag("integration")
class RecordedServiceTest {
  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  @Test
  void commandsUseTheRecordedServiceAndRefuseAnother() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    group.ok("kv @g put a 1");
    group.ok("roll @g");
    assertThat(group.ok("kv @g get a").strip()).isEqualTo("1");
    for (String command : List.of("up @g", "roll @g", "view @g add", "view @g replace 0")) {
      assertThat(group.refused(command + " --service map")).contains("kv", "--change-service");
    }
    assertThat(group.path("g/replica-1")).doesNotExist();
    assertThat(group.refused("roll @g --service no.Such --change-service")).contains("no.Such");
    group.ok("view @g replace 0");
    group.ok("down @g");
    assertThat(group.refused("replica @g/replica-1 --service map")).contains("--change-service");
    group.ok("up @g");
    assertThat(group.ok("kv @g get a").strip()).isEqualTo("1");
  }

  @Test
  @Tag("slow")
  void dataWithoutARecordNeedsTheServiceNamedOnce() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    group.ok("kv @g put a 1");
    Path record = group.path("g/replica-0/data/service.yaml");
    Files.delete(record);
    group.ok("roll @g"); // the running replica says what it runs
    group.ok("down @g");
    Files.delete(record);
    assertThat(group.refused("up @g")).contains("--service");
    assertThat(group.refused("replica @g/replica-0")).contains("--service");
    group.ok("up @g --service kv");
    group.ok("down @g");
    group.ok("up @g");
    assertThat(group.ok("kv @g get a").strip()).isEqualTo("1");

    group.ok("down @g");
    Files.writeString(record, Files.readString(record).replace("version: 1", "version: 2"));
    assertThat(group.refused("up @g --service kv")).contains("service.yaml", "version 2");
    Files.move(record.getParent(), group.path("lost"));
    assertThat(group.refused("up @g")).contains("--service");
  }

  @Test
  @Tag("slow")
  void theClassPathIsRecordedAndTheServiceChangesOnlyOnRequest() throws Exception {
    group.init("--replicas 1");
    Path first = Files.createDirectory(group.path("v\"1\"#"));
    group.ok("up @g --service " + SilentService.class.getName() + " --classpath " + first);
    group.ok("down @g");
    Files.move(first, group.path("v2"));
    assertThat(group.refused("up @g")).contains(first.toString(), "--classpath");
    group.ok("up @g --classpath @v2");
    group.ok("roll @g");
    group.ok("roll @g --service echo --change-service");
    group.ok("down @g");
    group.ok("up @g");
    assertThat(group.json("status @g").at("/replicas/0/service").asText()).endsWith("EchoService");
  }
}
