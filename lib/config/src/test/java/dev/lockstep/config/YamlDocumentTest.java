package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Format versions of the YAML files, and mistakes that an editor does not show. */
class YamlDocumentTest {
  private static final ClusterKeys KEYS = ClusterKeys.generate(4);
  private static final String NO_BREAK = Character.toString(0xa0);

  @TempDir private Path folder;

  @BeforeEach
  void create() throws IOException {
    ClusterConfig cluster =
        ReservedParameters.foundedUnder(
            ClusterConfig.builder("test").hosts(KEYS, Collections.nCopies(4, "a"), 7000).build(),
            1);
    ClusterDirectory.create(folder, cluster, KEYS, Durability.DURABLE, (data, digest, id) -> {});
  }

  private void open() throws IOException {
    ReplicaDirectory.open(folder.resolve("replica-0"));
    ClientDirectory.open(folder.resolve("client"));
  }

  private void edit(String name, String regex, String replacement) throws IOException {
    String text = Files.readString(folder.resolve(name));
    assertThat(text).containsPattern(regex);
    Files.writeString(folder.resolve(name), text.replaceFirst(regex, replacement));
  }

  private AbstractThrowableAssert<?, ?> refused(String regex, String replacement)
      throws IOException {
    Path file = folder.resolve("cluster.yaml");
    String clean = Files.readString(file);
    edit("cluster.yaml", regex, replacement);
    AbstractThrowableAssert<?, ?> thrown = assertThatThrownBy(this::open);
    Files.writeString(file, clean);
    return thrown.isInstanceOf(ConfigException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster.yaml", "replica-0/replica.yaml", "client/client.yaml"})
  void anUnknownVersionIsRefusedBeforeItsKeysAreRead(String name) throws IOException {
    // Earlier releases refuse unknown keys, so version 1 is written without the key.
    assertThat(Files.readString(folder.resolve(name))).doesNotContainPattern("(?m)^version:");
    edit(name, "^", "version: 1\n");
    open();
    edit(name, "^version: 1", "new-key: 1\nversion: 9");
    assertThatThrownBy(this::open)
        .hasMessageContaining(Path.of(name).getFileName() + " has format version 9")
        .hasMessageContaining("newer release");
  }

  @Test
  void aVersionIsAPositiveNumber() throws IOException {
    refused("^", "version: 0\n").hasMessageContaining("version is 0 but must be");
    refused("^", "version: one\n").hasMessageContaining("version is \"one\" but must be");
  }

  @Test
  void aKeyWithoutAValue() throws IOException {
    refused("name: .*", "name:").hasMessageEndingWith("name has no value");
    refused("    weight: 1", "    weight: ~").hasMessageEndingWith("[0].weight has no value");
  }

  @Test
  void aTab() throws IOException {
    refused("  period:", "\tperiod:").hasMessageContaining("is indented with a tab; use spaces");
    refused("    weight:", "  \tweight:").hasMessageContaining("is indented with a tab");
  }

  @Test
  void invisibleCharacters() throws IOException {
    String cause = "U+00A0 (no-break space)";
    refused("faults: ", "faults:" + NO_BREAK).hasMessageContaining(cause);
    refused("faults:", "faults" + NO_BREAK + ":").hasMessageContaining(cause);
    refused("faults: 1 ", "faults: 1" + NO_BREAK).hasMessageContaining(cause);
    refused("  period:", NO_BREAK + NO_BREAK + "period:").hasMessageContaining(cause);
    refused("window", "win" + Character.toString(0x200b) + "dow")
        .hasMessageContaining("U+200B (zero width space)");
  }

  @Test
  void invisibleCharactersMayStandInCommentsAndPaths() throws IOException {
    edit("cluster.yaml", "# random; ", "# random;" + NO_BREAK);
    edit("replica-0/replica.yaml", "data: \"data\"", "data: \"" + NO_BREAK + "data\"");
    edit("client/client.yaml", "^", Character.toString(0xfeff));
    open();
    edit("replica-0/replica.yaml", "data: \".*\"", "data: my" + NO_BREAK + "data");
    open();
  }

  @Test
  void aSyntaxErrorNamesTheProblemAndItsLine() throws IOException {
    Files.writeString(folder.resolve("cluster.yaml"), "name: a\nid: b\nmode: @c\n");
    assertThatThrownBy(this::open)
        .hasMessageContaining("line 3 is not valid YAML")
        .hasMessageContaining("'@'");
  }

  @Test
  void utf16IsRefused() throws IOException {
    Path file = folder.resolve("cluster.yaml");
    Files.writeString(file, Files.readString(file), StandardCharsets.UTF_16);
    assertThatThrownBy(this::open)
        .hasMessageEndingWith("is not valid UTF-8; save it in that encoding");
  }
}
