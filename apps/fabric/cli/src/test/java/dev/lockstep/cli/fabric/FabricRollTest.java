package dev.lockstep.cli.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.load.Gateway;
import dev.lockstep.fabric.msp.MspFolder;
import io.grpc.Grpc;
import io.grpc.TlsChannelCredentials;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A gateway needs three of four frontends, and dials a lost one with back-off. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FabricRollTest {
  private static final Path DATA =
      Path.of("../core/src/test/resources/fabric").toAbsolutePath().normalize();
  private static final String ORDERER =
      DATA + "/crypto/ordererOrganizations/ord.example.com/orderers/orderer%d.ord.example.com";
  private static final Path USER =
      DATA.resolve("crypto/peerOrganizations/org1.example.com/users/User1@org1.example.com/msp");

  @TempDir Path temp;

  private String run(String line, Object... values) {
    StringWriter out = new StringWriter();
    String[] words = line.formatted(values).replace("DIR", temp + "/s").split(" ");
    PrintWriter both = new PrintWriter(out, true);
    assertThat(Main.commandLine().setOut(both).setErr(both).execute(words))
        .as(line + ": " + out)
        .isZero();
    return out.toString();
  }

  @Test
  void noSubmissionFailsDuringARoll() throws Exception {
    int port = TestGroup.freePorts();
    run(
        "fabric init DIR --genesis %s --orderer %s --base-port %d",
        DATA.resolve("genesis/bft10.block"),
        String.join(",", Stream.of(1, 2, 3, 4).map(id -> ORDERER.formatted(id)).toList()),
        port);
    TlsChannelCredentials.Builder tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(Path.of(ORDERER.formatted(1), "tls/ca.crt").toFile());
    Envelopes envelopes = new Envelopes(MspFolder.signer(USER, "Org1MSP"), "bft10");
    try (Gateway gateway =
        new Gateway(
            ConsensusKind.BFT,
            Stream.of(4, 14, 24, 34).map(offset -> "localhost:" + (port + offset)).toList(),
            endpoint -> Grpc.newChannelBuilder(endpoint, tls.build()).build())) {
      run("up DIR --timeout 300");
      gateway.submit(envelopes.message(0, 100)).get();
      CompletableFuture<String> roll = CompletableFuture.supplyAsync(() -> run("roll DIR"));
      List<CompletableFuture<Void>> submissions = new ArrayList<>();
      while (!roll.isDone()) {
        submissions.add(gateway.submit(envelopes.message(submissions.size(), 100)));
        Thread.sleep(100);
      }
      CompletableFuture.allOf(submissions.toArray(CompletableFuture<?>[]::new)).get();
      assertThat(roll.get()).contains("for its clients to connect again");

      assertThat(
              run(
                  "fabric bench DIR --channel bft10 --user %s --gateway 4 --warm-up 0 --seconds 2",
                  USER))
          .contains("envelopes/s");
    } finally {
      run("down DIR");
    }
  }
}
