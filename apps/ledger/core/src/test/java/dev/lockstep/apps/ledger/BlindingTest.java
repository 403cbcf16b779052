package dev.lockstep.apps.ledger;

import static dev.lockstep.apps.ledger.Tally.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.config.Trust;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.testkit.LocalCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An entry tells only its caller and the auditors what was called, and with which result. */
@Timeout(300)
class BlindingTest {
  @TempDir static Path folder;
  private static LocalCluster<Ledger> cluster;
  private static Trust trust;
  private static LedgerClient auditor;
  private static LedgerClient caller;
  private static LedgerClient rival;

  /** Answers with both halves of its seed and a random number. */
  private static final class Dice extends Tally {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      context.enrolment();
      return ByteBuffer.allocate(24)
          .putLong(context.batch().nonceSeed())
          .putLong(context.batch().seedExtension())
          .putLong(context.random().nextLong())
          .array();
    }
  }

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.<Ledger>hosting(1, 0, host -> Ledger.around(host, new Dice()))
            .managed()
            .onDisk(folder.resolve("data"))
            .start();
    trust = cluster.client().trust();
    auditor = new LedgerClient(cluster.client());
    caller = new LedgerClient(cluster.enrol("caller", Access.WRITER));
    rival = new LedgerClient(cluster.enrol("rival", Access.WRITER));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aPublicMirrorHasNoPlainHashAndNoSeed() throws IOException {
    LedgerClient.Recorded done = caller.call(bytes("pay 7"));
    byte[] result = done.result().array();
    byte[] document = Merkle.sha256(bytes("deed"));
    caller.append(document);
    Path mirror = folder.resolve("public");
    new Mirror(rival, mirror, List.of()).update(false, count -> {});

    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.walk(mirror)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.append(Files.readString(file, ISO_8859_1));
      }
    }
    assertThat(
            List.of(
                Merkle.sha256(bytes("pay 7")),
                Merkle.sha256(result),
                document,
                auditor.entry(done.index() + 1).commandHash().array(),
                Arrays.copyOf(result, 8),
                Arrays.copyOfRange(result, 8, 16)))
        .noneMatch(secret -> all.indexOf(new String(secret, ISO_8859_1)) >= 0);
    assertThat(all).contains(new String(rival.entry(done.index()).encode(), ISO_8859_1));
  }

  @Test
  void onlyTheCallerAndAnAuditorGetAnEntryOpened() {
    LedgerClient.Recorded done = caller.call(bytes("pay 8"));
    for (LedgerClient client : List.of(caller, auditor, rival)) {
      Entry entry = Receipt.parse(client.receipt(done.index()).toString()).verify(trust);
      assertThat(entry.isCall(bytes("pay 8"), done.result().array())).isEqualTo(client != rival);
      assertThat(entry.isBlinded()).isEqualTo(client == rival);
      assertThat(entry.context().batch().nonceSeed()).isZero();
      assertThat(client.command(entry).isPresent()).isEqualTo(client == auditor);
    }
  }

  @Test
  void aUserGetsOnlyItsOwnCallsOpenedEvenThroughAnAuditor() {
    long own = auditor.onBehalfOf("ann").call(bytes("pay 9")).index();
    long namesakes = caller.onBehalfOf("ann").call(bytes("pay 9")).index();

    assertThat(auditor.entry(own, "ann").isBlinded()).isFalse();
    assertThat(auditor.entry(own, "bob").isBlinded()).isTrue();
    assertThat(auditor.onBehalfOf("bob").receipt(own).verify(trust).isBlinded()).isTrue();
    assertThat(auditor.entry(namesakes, "ann").isBlinded()).isTrue();
  }

  @Test
  void noByteOfAnOpeningCanBeChanged() {
    String receipt = caller.receipt(caller.call(bytes("pay 10")).index()).toString();
    String extra = receipt.lines().toList().get(1).substring("extra ".length());
    for (int i = Entry.BYTES; i < Entry.BYTES + Opening.BYTES; i += 7) {
      byte[] changed = Base64.getDecoder().decode(extra);
      changed[i] ^= 1;
      Receipt forged =
          Receipt.parse(receipt.replace(extra, Base64.getEncoder().encodeToString(changed)));
      assertThatThrownBy(() -> forged.verify(trust)).hasMessageContaining("commits to");
      assertThatThrownBy(() -> rival.receipt(forged.index()).renewing(forged))
          .hasMessageContaining("is damaged");
    }
  }

  @Test
  void anAuditGetsTheSeedsFromAPrivateMirror() throws IOException {
    caller.call(bytes("pay 11"));
    Path mirror = folder.resolve("private");
    new Mirror(auditor, mirror, List.of()).update(true, count -> {});

    assertThat(Audit.run(mirror, trust, new Dice(), count -> {}).size()).isEqualTo(auditor.size());
  }

  /** Four members give these answers. For null, a member is silent. */
  private static Opening opened(Entry entry, byte[]... answers) {
    View view =
        View.genesis(
            View.Mode.BYZANTINE,
            1,
            List.of(1, 1, 1, 1),
            1,
            Limits.defaults(View.RequestAuthentication.VOUCHED));
    return new Openings(
            () -> view,
            (id, query) ->
                answers[id] == null
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(answers[id]),
            Duration.ofMillis(500))
        .of(0, entry);
  }

  @Test
  void oneMemberCanNeitherWithholdNorForgeNorDelayAnOpening() {
    Entry plain = plain(10);
    Opening right = Opening.ofHeader(plain, Opening.header(plain), 0);
    Entry blinded = right.blind(plain);
    byte[] forged = Opening.ofHeader(plain(11), Opening.header(plain), 0).encode();
    byte[] refusal = new byte[Opening.BYTES];

    assertThat(opened(blinded, null, refusal, forged, right.encode()).encode())
        .isEqualTo(right.encode());
    assertThat(opened(blinded, null, refusal, forged, refusal)).isNull();
    assertThatThrownBy(() -> opened(blinded, null, refusal, forged, new byte[0]))
        .hasMessageContaining("no replica opens entry 0");
  }

  /** Entries are stored and signed, so their bytes must never change. */
  @Test
  void theFormatKeepsItsBytes() {
    HexFormat hex = HexFormat.of();
    String hashes = "aa".repeat(32) + "bb".repeat(32);
    String seed = "%016x%016x".formatted(5, 12);
    String place =
        hex.formatHex(bytes("LOCKSTEP-LEDGER-SALT")) + seed + "%016x%08x00".formatted(1, 10);
    String salt = sha256(place).substring(0, 32);
    String saltAndUser = salt + sha256(salt + "00".repeat(16)).substring(0, 32);
    Entry plain = plain(10);
    byte[] header = Opening.header(plain);
    Opening opening = Opening.ofHeader(plain, header, 0);

    assertThat(hex.formatHex(header)).isEqualTo(seed + "00".repeat(16) + hashes);
    assertThat(hex.formatHex(opening.encode())).isEqualTo(saltAndUser + hashes);
    assertThat(hex.formatHex(opening.blind(plain).encode()))
        .isEqualTo(
            "0200%016x%016x%08x%016x%016x".formatted(1, 2, 3, 4, 0)
                + "%016x%016x%016x%016x%08x%016x%08x".formatted(6, 7, 8, 9, 10, 0, 97)
                + sha256("00" + saltAndUser + "aa".repeat(32))
                + sha256("01" + saltAndUser + "bb".repeat(32)));
  }

  private static String sha256(String hex) {
    return HexFormat.of().formatHex(Merkle.sha256(HexFormat.of().parseHex(hex)));
  }

  private static Entry plain(int position) {
    MessageContext.BatchContext batch =
        new MessageContext.BatchContext(1, 2, 3, 4, 5).withSeed(5, 12);
    return new Entry(
        Entry.Kind.CALL,
        new MessageContext(batch, new UUID(6, 7), 8, 9, position),
        Opening.BYTES,
        1,
        new Bytes(HexFormat.of().parseHex("aa".repeat(32))),
        new Bytes(HexFormat.of().parseHex("bb".repeat(32))));
  }
}
