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
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Envelope;
import org.jspecify.annotations.NullMarked;

/** A service of four processes with the channel bft10, and a gateway that submits to it. */
@NullMarked
final class GatewayService implements AutoCloseable {
  private static final Path DATA =
      Path.of("../core/src/test/resources/fabric").toAbsolutePath().normalize();
  private static final String ORDERER =
      DATA + "/crypto/ordererOrganizations/ord.example.com/orderers/orderer%d.ord.example.com";
  static final Path USER =
      DATA.resolve("crypto/peerOrganizations/org1.example.com/users/User1@org1.example.com/msp");

  private final Path folder;
  private final int port = TestGroup.freePorts();
  private final Envelopes envelopes;
  private final Gateway gateway;
  private final List<Envelope> submitted = new ArrayList<>();

  GatewayService(Path folder) throws Exception {
    this.folder = folder;
    envelopes = new Envelopes(MspFolder.signer(USER, "Org1MSP"), "bft10");
    TlsChannelCredentials.Builder tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(Path.of(ORDERER.formatted(1), "tls/ca.crt").toFile());
    gateway =
        new Gateway(
            ConsensusKind.BFT,
            Stream.of(4, 14, 24, 34).map(offset -> "localhost:" + (port + offset)).toList(),
            endpoint -> Grpc.newChannelBuilder(endpoint, tls.build()).build());
  }

  /** The command that founds it. */
  String init() {
    return "fabric init DIR --genesis %s --orderer %s --base-port %d"
        .formatted(
            DATA.resolve("genesis/bft10.block"),
            String.join(",", Stream.of(1, 2, 3, 4).map(id -> ORDERER.formatted(id)).toList()),
            port);
  }

  /** The words of a command, with the service's folder for DIR. */
  String[] words(String line) {
    return line.replace("DIR", folder.toString()).split(" ");
  }

  /** The exit code of a command of this build. */
  int run(String line, StringWriter out) {
    PrintWriter both = new PrintWriter(out, true);
    return Main.commandLine().setOut(both).setErr(both).execute(words(line));
  }

  /** The output of a command that must succeed. */
  String run(String line) {
    StringWriter out = new StringWriter();
    assertThat(run(line, out)).as(line + ": " + out).isZero();
    return out.toString();
  }

  CompletableFuture<Void> submit() {
    Envelope envelope = envelopes.message(submitted.size(), 100);
    submitted.add(envelope);
    return gateway.submit(envelope);
  }

  List<Envelope> submitted() {
    return List.copyOf(submitted);
  }

  /** Submits until the work is done, and fails if the gateway reports an error. */
  <T> T underLoad(Supplier<T> work) throws Exception {
    submit().get();
    CompletableFuture<T> result = CompletableFuture.supplyAsync(work);
    List<CompletableFuture<Void>> submissions = new ArrayList<>();
    while (!result.isDone()) {
      submissions.add(submit());
      Thread.sleep(100);
    }
    CompletableFuture.allOf(submissions.toArray(CompletableFuture<?>[]::new)).get();
    return result.get();
  }

  @Override
  public void close() {
    gateway.close();
    run("down DIR");
  }
}
