package dev.lockstep.apps.ledger;

import static dev.lockstep.apps.ledger.Tally.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.TestHost;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients, mirrors and audits of a running group. */
@Timeout(300)
class ReceiptsTest {
  @TempDir Path folder;

  private <S extends Executable & Recoverable> LocalCluster<Ledger> start(
      int replicas, Supplier<S> service) {
    return LocalCluster.<Ledger>hosting(
            replicas, (replicas - 1) / 3, host -> Ledger.around(host, service.get()))
        .parameter(Ledger.AUDITORS, "all")
        .onDisk(folder.resolve("data"))
        .start();
  }

  private static Trust trust(LocalCluster<?> cluster) {
    return Trust.of(cluster.config(), List.of());
  }

  private TreeHead mirror(LedgerClient client) throws IOException {
    return new Mirror(client, folder.resolve("mirror"), List.of()).update(true, done -> {});
  }

  private TreeHead audit(Trust trust, Executable service) throws IOException {
    return Audit.run(folder.resolve("mirror"), trust, service, done -> {});
  }

  @Test
  void aReceiptProvesItsCallAndFailsWithAnyByteChanged() throws IOException {
    try (LocalCluster<Ledger> cluster = start(4, Tally::new)) {
      LedgerClient client = new LedgerClient(cluster.client());
      Trust trust = trust(cluster);
      assertThat(mirror(client).size()).isZero();
      Ledgers.growTo(client, 300);
      LedgerClient.Recorded call = client.call(bytes("context"));
      Receipt receipt = client.receipt(call.index());
      assertThat(receipt.verify(trust).isCall(bytes("context"), call.result().array())).isTrue();
      assertThat(client.receipt(0).verify(trust).context().client())
          .isEqualTo(cluster.client().id());
      assertThatThrownBy(() -> client.receipt(301)).hasMessageContaining("has 301 entries");

      // Spare signatures are left out, because a verifier ignores one whose name was changed.
      byte[] text =
          bytes(receipt.toString().replaceFirst("(?s)(\n\u2014[^\n]*\n\u2014[^\n]*\n).*", "$1"));
      Receipt.parse(new String(text, UTF_8)).verify(trust);
      for (int i = 0; i < text.length; i++) {
        byte[] changed = text.clone();
        changed[i] ^= 1;
        assertThatThrownBy(() -> Receipt.parse(new String(changed, UTF_8)).verify(trust))
            .as("byte %d", i)
            .isInstanceOf(VerificationException.class);
      }

      client.append(new byte[32]);
      assertThatThrownBy(() -> client.call(bytes("throw")))
          .isInstanceOfSatisfying(
              CommandThrewException.class,
              e -> assertThat(e.thrownClass()).endsWith("IllegalStateException"));
      assertThat(mirror(client).size()).isEqualTo(303);
      assertThat(audit(trust, new Tally()).size()).isEqualTo(303);
      Files.write(folder.resolve("mirror/commands"), bytes("X"), StandardOpenOption.WRITE);
      assertThatThrownBy(() -> audit(trust, new Tally()))
          .hasMessageContaining("commands from byte 0");
    }
  }

  @Test
  void anAuditNamesTheFirstResultThatDependsOnTheLocalClock() throws IOException {
    try (LocalCluster<Ledger> cluster = start(1, Tally::new)) {
      LedgerClient client = new LedgerClient(cluster.client());
      client.call(bytes("a"));
      client.append(new byte[32]);
      client.call(bytes("clock"));
      client.call(bytes("clock"));
      mirror(client);
      assertThatThrownBy(() -> audit(trust(cluster), new Tally()))
          .hasMessageStartingWith("entry 2 ");
    }
  }

  /** Tells each command how many came with it. */
  private static final class Together implements BatchExecutable, Recoverable {
    @Override
    public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
      return Collections.nCopies(commands.length, bytes("" + commands.length))
          .toArray(byte[][]::new);
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  @Tag("slow")
  void anAuditFormsTheSameBatchesAsTheReplicas() throws IOException {
    try (LocalCluster<Ledger> cluster = start(1, Together::new)) {
      List<CompletableFuture<byte[]>> replies =
          IntStream.range(0, 600)
              .mapToObj(
                  i -> i % 7 == 0 ? Operation.SIZE.withNumbers() : new byte[i == 1 ? 90_000 : 3000])
              .map(cluster.client()::invokeOrderedAsync)
              .toList();
      assertThat(replies).map(reply -> new String(reply.join(), UTF_8)).contains("6");
      mirror(new LedgerClient(cluster.client()));
      assertThat(audit(trust(cluster), new Together()).size()).isEqualTo(600 - 86);
    }
  }

  /** A group of one that starts a second history on demand. */
  private static final class TwoFaced
      implements BatchExecutable, Recoverable, DirectQueries, Attesting {
    volatile Ledger face;

    TwoFaced(ServiceHost host) {
      face = Ledger.around(host, new Tally());
    }

    @Override
    public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
      return face.executeOrdered(commands, contexts);
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return face.executeUnordered(command, context);
    }

    @Override
    public byte[] answer(byte[] query, MessageContext context) {
      return face.answer(query, context);
    }

    @Override
    public Statement attest(byte[] query, MessageContext context) {
      return face.attest(query, context);
    }

    @Override
    public Snapshot snapshot() {
      return face.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
      face.restore(in);
    }
  }

  @Test
  void aForkStopsClientsAndMirrorsAndLeavesEvidence() throws IOException {
    try (TestHost other = new TestHost(Map.of(Ledger.AUDITORS, "all"));
        LocalCluster<TwoFaced> cluster =
            LocalCluster.hosting(1, 0, TwoFaced::new)
                .parameter(Ledger.AUDITORS, "all")
                .onDisk(folder.resolve("data"))
                .start()) {
      LedgerClient client = new LedgerClient(cluster.client());
      client.call(bytes("first history"));
      TreeHead first = mirror(client);
      cluster.service(0).face = Ledger.around(other, new Tally());
      Ledgers.growTo(client, 2);
      assertThatThrownBy(() -> client.receipt(1)).isInstanceOf(ForkException.class);
      assertThatThrownBy(() -> client.receipt(0)).isInstanceOf(ForkException.class);
      assertThatThrownBy(() -> mirror(new LedgerClient(cluster.client())))
          .isInstanceOf(ForkException.class);
      assertThat(folder.resolve("mirror/checkpoint"))
          .usingCharset(UTF_8)
          .hasContent(first.note().toString());
      List<Long> sizes = new ArrayList<>();
      try (DirectoryStream<Path> evidence =
          Files.newDirectoryStream(folder.resolve("mirror"), "evidence-*")) {
        for (Path file : evidence) {
          sizes.add(
              TreeHead.verify(SignedNote.parse(Files.readString(file)), trust(cluster)).size());
        }
      }
      assertThat(sizes).containsExactlyInAnyOrder(1L, 2L);
    }
  }

  @Test
  @Tag("release")
  void goVerifiesReceiptsAndMirrors() throws Exception {
    GoVerifier go = new GoVerifier(folder);
    try (LocalCluster<Ledger> cluster = start(4, Tally::new)) {
      LedgerClient client = new LedgerClient(cluster.client());
      Trust trust = trust(cluster);
      List<Receipt> receipts = new ArrayList<>();
      for (int size : new int[] {1, 255, 256, 257, 70_000}) {
        Ledgers.growTo(client, size);
        mirror(client);
        assertThat(go.run(trust, List.of(folder.resolve("mirror"))))
            .containsExactly("mirror of " + size);
        for (int i = 0; i < 200; i++) {
          receipts.add(client.receipt((size - 1L) * i / 199));
        }
      }
      assertThat(folder.resolve("mirror/tile/0/273.p/112")).hasSize(112 * 32);
      assertThat(folder.resolve("mirror/tile/0/000.p")).doesNotExist();
      assertThat(go.verify(trust, receipts))
          .hasSize(1000)
          .contains("entry 0 of 1", "entry 69999 of 70000");
      assertThat(audit(trust, new Tally()).size()).isEqualTo(70_000);

      String text = receipts.get(999).toString();
      String oneSigner = text.substring(0, text.indexOf('\n', text.indexOf("\u2014")) + 1);
      String signedTwice = oneSigner + oneSigner.substring(oneSigner.lastIndexOf("\u2014"));
      for (String bad :
          List.of(oneSigner, signedTwice, text.replace("index 69999", "index 69998"))) {
        assertThat(go.verify(trust, List.of(Receipt.parse(bad))))
            .singleElement()
            .asString()
            .startsWith("refused");
      }
    }
  }
}
