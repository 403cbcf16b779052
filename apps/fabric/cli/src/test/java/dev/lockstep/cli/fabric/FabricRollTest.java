package dev.lockstep.cli.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A gateway needs three of four frontends, and dials a lost one with back-off. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FabricRollTest {
  @TempDir Path temp;

  @Test
  void noSubmissionFailsDuringARoll() throws Exception {
    try (GatewayService service = new GatewayService(temp.resolve("s"))) {
      service.run(service.init());
      service.run("up DIR --timeout 300");
      assertThat(service.underLoad(() -> service.run("roll DIR")))
          .contains("for its clients to connect again");

      assertThat(
              service.run(
                  "fabric bench DIR --channel bft10 --user %s --gateway 4 --warm-up 0 --seconds 2"
                      .formatted(GatewayService.USER)))
          .contains("envelopes/s");
    }
  }
}
