package dev.lockstep.fabric.frontend;

import static dev.lockstep.fabric.frontend.Clients.at;
import static dev.lockstep.fabric.frontend.Clients.newest;
import static dev.lockstep.fabric.frontend.Clients.seek;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.fabric.Samples;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.HeaderType;
import org.hyperledger.fabric.protos.orderer.DeliverResponse;
import org.hyperledger.fabric.protos.orderer.SeekInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A frontend that cannot follow the group sends its readers elsewhere. */
@Tag("slow")
class CutOffFrontendTest {
  private static final String CHANNEL = "raftsig10";

  private static Clients.Stream<Envelope, DeliverResponse> read(
      ManagedChannel client, SeekInfo seek) {
    Clients.Stream<Envelope, DeliverResponse> stream = Clients.deliver(client);
    stream.requests.onNext(
        Clients.envelope(
            Samples.user("User1", 1),
            CHANNEL,
            HeaderType.DELIVER_SEEK_INFO_VALUE,
            Instant.now(),
            seek.toByteArray()));
    return stream;
  }

  @Test
  void deliverIsUnavailableExceptForBestEffort(@TempDir Path folder) throws Exception {
    try (TestNetwork network = new TestNetwork(folder, CHANNEL)) {
      ManagedChannel client =
          Clients.connect(network.frontend("frontend", false).port(), null, null);
      try {
        var open = read(client, seek(at(0), at(-1L), true));
        assertThat(open.word()).isEqualTo("B0");
        network.node(3).close();
        assertThat(open.received.poll(25, TimeUnit.SECONDS)).as("an idle quorum").isNull();
        network.node(2).close();
        assertThat(open.word()).isEqualTo("SERVICE_UNAVAILABLE");
        SeekInfo newest = seek(newest(), newest(), false);
        assertThat(read(client, newest).word()).isEqualTo("SERVICE_UNAVAILABLE");
        SeekInfo bestEffort =
            newest.toBuilder().setErrorResponse(SeekInfo.SeekErrorResponse.BEST_EFFORT).build();
        assertThat(read(client, bestEffort).word()).isEqualTo("B0");
      } finally {
        client.shutdownNow();
      }
    }
  }
}
