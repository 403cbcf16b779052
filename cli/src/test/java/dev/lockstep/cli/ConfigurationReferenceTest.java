package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ReplicaDirectory;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * docs/reference/configuration.md has every key that a parser accepts, and the values that init
 * writes.
 */
class ConfigurationReferenceTest {
  private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());

  /** Keys whose values are random or depend on the machine. */
  private static final Set<String> WITHOUT_DEFAULT =
      Set.of(
          "id",
          "bind",
          "clients.authority",
          "replicas[].id",
          "replicas[].host",
          "replicas[].tls-pin",
          "replicas[].signing-key",
          "managers.keys[].key",
          "access.organisations[].authorities[].key",
          "access.organisations[].authorities[].expires");

  @TempDir private static Path folder;

  @BeforeAll
  static void init() {
    assertThat(Commands.run("init", folder.resolve("c").toString()).code()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster.yaml", "replica-0/replica.yaml", "client/client.yaml"})
  void keysAndDefaultsMatchTheCode(String name) throws IOException {
    Path file = folder.resolve("c").resolve(name);
    ObjectNode root = (ObjectNode) YAML.readTree(file.toFile());
    Map<String, String> actual = new TreeMap<>();
    collect(file, root, root, "", actual);

    Map<String, String> documented = new TreeMap<>();
    for (List<String> row : chapter(file.getFileName().toString()).rows()) {
      ManualPage.code(row.get(0)).forEach(key -> documented.put(key, row.get(1).replace("`", "")));
    }
    assertThat(documented).containsExactlyInAnyOrderEntriesOf(actual);
  }

  private static void collect(
      Path file, ObjectNode root, ObjectNode section, String prefix, Map<String, String> defaults)
      throws IOException {
    for (String key : acceptedKeys(file, root, section)) {
      JsonNode value = section.path(key);
      String name = prefix + key;
      if (key.equals("parameters")) {
        defaults.put(name, ""); // its keys are free
      } else if (value instanceof ObjectNode inner) {
        collect(file, root, inner, name + ".", defaults);
      } else if (value.path(0) instanceof ObjectNode first) {
        collect(file, root, first, name + "[].", defaults);
      } else {
        defaults.put(name, WITHOUT_DEFAULT.contains(name) ? "" : value.asText());
      }
    }
  }

  /** The parser lists all keys of a section, optional ones too, when it refuses an unknown one. */
  private static List<String> acceptedKeys(Path file, ObjectNode root, ObjectNode section)
      throws IOException {
    String original = Files.readString(file);
    section.put("not-a-key-of-any-file", 1);
    YAML.writeValue(file.toFile(), root);
    Throwable refusal =
        catchThrowable(() -> {
          ReplicaDirectory.open(folder.resolve("c/replica-0"));
          ClientDirectory.open(folder.resolve("c/client"));
        });
    section.remove("not-a-key-of-any-file");
    Files.writeString(file, original);
    assertThat(refusal).hasMessageContaining("the keys there are ");
    return List.of(refusal.getMessage().split("the keys there are ")[1].split(", "));
  }

  @ParameterizedTest
  @CsvSource({
    "sql.yaml, dev.lockstep.sql.client.SqlClusterFile",
    "fabric.yaml, dev.lockstep.fabric.folder.FabricFile",
    "node.yaml, dev.lockstep.fabric.folder.NodeFile",
    "frontend.yaml, dev.lockstep.fabric.folder.FrontendFile"
  })
  void applicationKeysMatchTheirRecords(String file, Class<?> type) throws IOException {
    assertThat(chapter(file).names()).containsExactlyInAnyOrderElementsOf(keys(type, ""));
  }

  private static List<String> keys(Class<?> type, String prefix) {
    List<String> keys = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      String key =
          prefix + new PropertyNamingStrategies.KebabCaseStrategy().translate(component.getName());
      if (component.getGenericType() instanceof ParameterizedType list
          && list.getActualTypeArguments()[0] instanceof Class<?> element
          && element.isRecord()) {
        keys.addAll(keys(element, key + "[]."));
      } else {
        keys.add(key);
      }
    }
    return keys;
  }

  private static ManualPage chapter(String file) throws IOException {
    return ManualPage.read("reference/configuration.md").chapter(file);
  }
}
