package dev.lockstep.config;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Writes records as YAML, with keys in small letters and dashes. {@link Section} reads them. */
@NullMarked
public final class YamlRecords {
  private static final ObjectMapper YAML =
      new ObjectMapper(
              YAMLFactory.builder()
                  .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
                  .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
                  .build())
          .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE);

  private YamlRecords() {}

  /** Creates or replaces a file that begins with this comment. */
  public static void write(Path file, String about, Object value) throws IOException {
    DurableFile.write(file, "# " + about + "\n" + YAML.writeValueAsString(value));
  }
}
