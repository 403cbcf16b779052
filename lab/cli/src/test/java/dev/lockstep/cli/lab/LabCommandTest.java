package dev.lockstep.cli.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.Commands;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class LabCommandTest {
  private static final String MATRIX =
      "site,a,Zürich,c\na,0,20,100.5\nZürich,20,0,60\nc,100.5,60,0\n";

  @TempDir private Path folder;

  private Commands.Output lab(String matrix, Charset charset, String... options)
      throws IOException {
    Path file = Files.writeString(folder.resolve("matrix.csv"), matrix, charset);
    return Commands.run(
        Stream.concat(
                Stream.of("lab", "--matrix", file.toString(), "--crash-only", "--seconds", "2"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  @Test
  void printsLatenciesAndDrawsThem() throws IOException {
    Path svg = folder.resolve("out.svg");

    Commands.Output output =
        lab(
            MATRIX.replace("Zürich", "<b>"),
            StandardCharsets.UTF_8,
            "--json",
            "--svg",
            svg.toString());

    JsonNode result = new ObjectMapper().readTree(output.out());
    assertThat(result.at("/writes/0/median_ms").asDouble()).isBetween(20.0, 21.0);
    assertThat(result.at("/replicas/0/sent_bytes_per_call").asLong()).isPositive();
    assertThat(Files.readString(svg)).contains("&lt;b").doesNotContain("<b>");
    assertThat(lab(MATRIX, StandardCharsets.UTF_8, "--svg", svg.toString()).err())
        .contains("exists");
  }

  @Test
  void readsMatricesAsSpreadsheetsSaveThem() throws IOException {
    String clean = lab(MATRIX, StandardCharsets.UTF_8).out();

    assertThat(clean).contains("Zürich");
    assertThat(
            lab(
                    "\ufeff" + MATRIX.replace(',', ';').replace('.', ',').replace("\n", ";\r\n"),
                    StandardCharsets.UTF_8)
                .out())
        .isEqualTo(clean);
    assertThat(lab(MATRIX.replace(',', '\t'), StandardCharsets.UTF_16).out()).isEqualTo(clean);
    assertThat(
            lab(
                    ",a,\"Zürich\", c\n\nc,100.5 ms,60\na,-,20,100.5\nZürich,20,,60",
                    StandardCharsets.UTF_8)
                .out())
        .isEqualTo(clean);
  }

  @Test
  void namesWhatIsWrong() throws IOException {
    Map<String, String> matrices =
        Map.of(
            "",
            "first row",
            MATRIX.replace("60,0", "-1,0"),
            "from c to Zürich is '-1'",
            MATRIX.replace("\nc,", "\nd,"),
            "'d' has no column",
            MATRIX.replace(",c\n", ",a\n"),
            "repeated",
            MATRIX + "\"",
            "not valid CSV");
    for (Map.Entry<String, String> each : matrices.entrySet()) {
      assertRefused(lab(each.getKey(), StandardCharsets.UTF_8), each.getValue());
    }
    assertRefused(lab(MATRIX, StandardCharsets.ISO_8859_1), "UTF-8");
    assertRefused(lab(MATRIX, StandardCharsets.UTF_8, "--leader", "mars"), "no site 'mars'");
    assertRefused(lab(MATRIX, StandardCharsets.UTF_8, "--weights", "5,1,1"), "weight");
    assertRefused(lab(MATRIX, StandardCharsets.UTF_8, "--rate", "-1"), "--rate");
  }

  private static void assertRefused(Commands.Output output, String cause) {
    assertThat(output.code()).isEqualTo(Main.BAD_INPUT);
    assertThat(output.err()).contains(cause).hasLineCount(1);
  }
}
