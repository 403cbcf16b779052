package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.load.Load;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The load generator of {@code fabric bench}, on a frontend and four nodes. */
@Tag("integration")
@Timeout(300)
class LoadRunTest {
  private static final String CHANNEL = "raftsig500";

  @Test
  void itsEnvelopesAreAcceptedAndComeBackInBlocks(@TempDir Path folder) throws Exception {
    try (TestNetwork network = new TestNetwork(folder, CHANNEL)) {
      List<InetSocketAddress> frontends =
          List.of(new InetSocketAddress("localhost", network.frontend("frontend", false).port()));
      double rate = 0;
      // A busy machine needs longer for its first block.
      for (int seconds = 4; rate == 0 && seconds <= 64; seconds *= 2) {
        Load.Settings settings =
            new Load.Settings(
                frontends,
                TestNetwork.tls("ca.crt"),
                CHANNEL,
                Samples.user("User1", 1),
                200,
                2,
                20,
                1,
                0,
                seconds);
        rate = new Load(settings).run(() -> {}).envelopesPerSecond();
      }
      assertThat(rate).isPositive();
    }
  }
}
