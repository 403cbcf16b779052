package dev.lockstep.cli.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.SmallHeap;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An audit keeps the state where the group does. */
@Tag("integration")
class AuditOnDiskTest extends GroupTest {
  private static final String AUDIT = "ledger audit @m --trust @trust --service kv";

  private void mirror(int values) throws IOException {
    startOne("--ledger --store disk --disk 20GiB");
    try (ServiceProxy proxy =
        ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofMinutes(1))) {
      KeyValueStore store = new KeyValueStore(proxy);
      for (int i = 0; i < values; i++) {
        store.put(("key " + i).getBytes(UTF_8), new byte[64 << 10]);
      }
    }
    group.ok("trust @g @trust");
    group.ok("ledger mirror @g @m --commands");
    group.ok("down @g");
  }

  @Test
  void itNamesItsFolderAndRemovesIt() throws IOException {
    mirror(1);
    Commands.Output audit = group.run(AUDIT);
    assertThat(audit.out()).contains("are reproduced");
    Matcher folder = Pattern.compile("state in (.*)\\.").matcher(audit.err());
    assertThat(folder.find()).as(audit.err()).isTrue();
    assertThat(Path.of(folder.group(1))).doesNotExist();
  }

  @Test
  @Tag("release")
  void aStateOfFourTimesTheHeap() throws Exception {
    mirror(4 * 40 * 16);
    String[] arguments = group.arguments(AUDIT).toArray(String[]::new);
    SmallHeap.run(
        Files.createDirectory(group.path("auditor")),
        40,
        heap -> assertThat(Commands.run(arguments).out()).contains("are reproduced"));
  }
}
