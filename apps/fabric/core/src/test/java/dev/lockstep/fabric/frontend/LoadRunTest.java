package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.Durability;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.folder.FabricInit;
import dev.lockstep.fabric.load.Load;
import dev.lockstep.fabric.sample.TestOrganizations;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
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

  @Test
  @Tag("slow")
  void aGatewaysLoadOutlastsTheFrontendOfItsReceiver(@TempDir Path temp) throws Exception {
    List<Integer> nodes = List.of(0, 1, 2, 3);
    TestOrganizations organizations = new TestOrganizations(temp.resolve("crypto"), 4);
    Path genesis =
        Files.write(temp.resolve("genesis"), organizations.genesis("trade", nodes).toByteArray());
    int port = RunningService.freePorts(40);
    new FabricInit(
            nodes.stream().map(organizations::ordererFolder).toList(),
            nodes.stream().map(TestOrganizations::mspId).toList(),
            List.of(genesis),
            Collections.nCopies(4, "127.0.0.1"),
            port,
            false,
            List.of(),
            Durability.MEMORY)
        .write(temp.resolve("service"));
    try (RunningService service = new RunningService()) {
      for (int id : nodes) {
        service.start(temp.resolve("service"), id);
      }
      service.serve();
      Load.Settings settings =
          new Load.Settings(
              nodes.stream()
                  .map(id -> new InetSocketAddress("localhost", port + 10 * id + 4))
                  .toList(),
              organizations.authorities(),
              "trade",
              organizations.admin(0),
              200,
              1,
              1,
              1,
              1,
              15,
              ConsensusKind.BFT);
      AtomicBoolean isStopped = new AtomicBoolean();
      Load.Result result =
          new Load(settings)
              .run(() -> {
                if (!isStopped.getAndSet(true)) {
                  service.stop(0);
                }
              });
      assertThat(result.envelopesPerSecond()).isPositive();
    }
  }
}
