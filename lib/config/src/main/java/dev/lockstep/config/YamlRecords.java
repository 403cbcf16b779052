package dev.lockstep.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reads and writes records as YAML, with keys in small letters and dashes. */
@NullMarked
public final class YamlRecords {
  private static final ObjectMapper YAML =
      new ObjectMapper(
              YAMLFactory.builder()
                  .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
                  .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
                  .build())
          .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

  private YamlRecords() {}

  /**
   * Reads a file.
   *
   * @param defaults for the top-level keys that files of earlier releases lack
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static <T> T read(Path file, Class<T> type, Map<String, ?> defaults) throws IOException {
    try {
      ObjectNode tree = YamlDocument.read(file, 1).without(YamlDocument.VERSION);
      defaults.forEach((key, value) -> tree.putIfAbsent(key, YAML.valueToTree(value)));
      return YAML.treeToValue(tree, type);
    } catch (JsonProcessingException e) {
      String key =
          e instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()
              ? ", key "
                  + mapping.getPath().stream()
                      .map(
                          step ->
                              step.getFieldName() == null
                                  ? "" + step.getIndex()
                                  : step.getFieldName())
                      .collect(Collectors.joining("."))
              : "";
      throw new IOException(
          file + key + ": " + e.getOriginalMessage().lines().findFirst().orElse(""), e);
    }
  }

  /** Creates or replaces a file that begins with this comment. */
  public static void write(Path file, String about, Object value) throws IOException {
    DurableFile.write(file, "# " + about + "\n" + YAML.writeValueAsString(value));
  }
}
