package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.network.wire.Greeting;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual states the format versions that the code has. */
class FormatVersionsTest {
  @ParameterizedTest
  @CsvSource({
    "`cluster.yaml`, config.ClusterFile",
    "`service.yaml`, config.ServiceRecord",
    "backup folder, cli.backup.BackupManifest",
    "`views`, config.KnownViews",
    "`log.header`, storage.LogHeader#REPAIRED_VERSION",
    "segment, storage.SegmentHeader",
    "checkpoint file, storage.CheckpointFile#SHARED_VERSION",
    "manifest, storage.CheckpointManifest",
    "session table, protocol.state.Sessions#ENDORSED_VERSION",
    "'view, ', protocol.view.View",
    "view change, protocol.view.ViewChange"
  })
  void theNewestStoredVersionIsDocumented(String format, String type) throws Exception {
    List<String> versionsRead =
        ManualPage.read("upgrading.md").chapter("Stored formats").rows().stream()
            .filter(row -> row.get(0).contains(format))
            .map(row -> row.get(2))
            .toList();
    String[] names = (type + "#VERSION").split("#");
    Field version = Class.forName("dev.lockstep." + names[0]).getDeclaredField(names[1]);
    version.setAccessible(true);
    assertThat(versionsRead).singleElement().asString().endsWith(version.get(null).toString());
  }

  @Test
  void theGreetingHasTheDocumentedWireVersion() throws IOException {
    String greeting = ManualPage.read("internals/wire.md").chapter("Greeting").text();
    assertThat(Pattern.compile("\\| version\\D+(\\d+)").matcher(greeting).results())
        .singleElement()
        .satisfies(found -> assertThat(found.group(1)).isEqualTo(String.valueOf(Greeting.VERSION)));
  }
}
