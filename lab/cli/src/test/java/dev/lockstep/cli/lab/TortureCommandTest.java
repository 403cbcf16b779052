package dev.lockstep.cli.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.Main;
import dev.lockstep.testsupport.Sizes;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TortureCommandTest {
  static void survives(String... options) throws Exception {
    StringWriter out = new StringWriter();
    int code = Main.commandLine().setOut(new PrintWriter(out, true)).execute(options);
    assertThat(code).as(out.toString()).isZero();
    JsonNode result = new ObjectMapper().readTree(out.toString());
    assertThat(result.path("ok").asBoolean()).isTrue();
    assertThat(result.path("acknowledged_appends").asLong()).isPositive();
  }

  @Test
  @Tag("slow")
  @Timeout(600)
  void norWhenThePowerFails() throws Exception {
    survives("torture", "--kill-all", "--rounds", "" + Sizes.of(2, 3), "--lose-unsynced", "--json");
  }

  @Test
  @Tag("slow")
  @Timeout(600)
  void norWhileOneLies() throws Exception {
    survives("torture", "--kill-all", "--rounds", "" + Sizes.of(2, 3), "--with-liar", "--json");
  }

  @Test
  @Tag("slow")
  @Timeout(1200)
  void norWithDamagedDisks() throws Exception {
    survives(
        "torture",
        "--kill-all",
        "--rounds",
        "" + Sizes.of(3, 10),
        "--wipe-one",
        "--flip-bytes",
        "--json");
  }
}
