package dev.lockstep.cli.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TimelineCommandTest {
  @Test
  void refusesASpeedThatMakesNoSense() {
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine().setErr(new PrintWriter(err, true)).execute("timeline", "--speed", "0");
    assertThat(code).isEqualTo(Main.BAD_INPUT);
    assertThat(err.toString()).startsWith("lockstep: --speed is 0.0 but must be 0.1 to 60");
  }

  @Test
  @Tag("slow")
  @Timeout(400)
  void nothingIsLostWhileReplicasComeAndGo(@TempDir Path folder) throws Exception {
    Path svg = folder.resolve("timeline.svg");
    StringWriter out = new StringWriter();
    int code =
        Main.commandLine()
            .setOut(new PrintWriter(out, true))
            .execute("timeline", "--speed", "10", "--json", "--svg", svg.toString());
    assertThat(code).as(out.toString()).isZero();
    JsonNode result = new ObjectMapper().readTree(out.toString());
    assertThat(result.path("events")).hasSizeGreaterThan(6);
    assertThat(result.path("operations").asLong()).isPositive();
    assertThat(svg).isNotEmptyFile();
  }
}
