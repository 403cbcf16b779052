package dev.lockstep.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.crypto.NoteKey;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.ViewChain;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustTest {
  private static final ClusterKeys KEYS = ClusterKeys.generate(4);
  private static final ReplicaCredentials JOINER = ReplicaCredentials.generate("replica-4");
  static final ClusterConfig CLUSTER = cluster();

  /** Replica 4 has taken the place of replica 0. */
  private static final CertifiedView SECOND = second(0, 1, 2);

  private static final Trust FIRST = Trust.of(CLUSTER, List.of());
  private static final Trust NEWEST = Trust.of(CLUSTER, List.of(SECOND));

  private static ClusterConfig cluster() {
    return ClusterConfig.builder("test").local(KEYS).managers(List.of(KEYS.manager()), 1).build();
  }

  private static ReplicaCredentials credentials(int replica) {
    return replica == 4 ? JOINER : KEYS.replicas().get(replica);
  }

  private static CertifiedView second(int... signers) {
    View.Member joiner = Contact.toView(ClusterConfig.Member.of(4, JOINER, "localhost", 1, 2));
    ViewChange change = ViewChange.of(CLUSTER.view()).without(0).withMember(joiner);
    View view = ViewChangeRule.STANDARD.next(change, CLUSTER.view(), 10, 0);
    byte[] statement = new ViewChain(CLUSTER.domains(), CLUSTER.verifier()).statement(view);
    return new CertifiedView(
        view,
        IntStream.of(signers)
            .mapToObj(id -> new Signed(id, new ReplicaSigner(credentials(id)).sign(statement)))
            .toList());
  }

  private static SignedNote note(ClusterConfig cluster, int... signers) {
    Digest generation = cluster.domains().now();
    String text = NoteKey.prefix(generation) + "topic\nfact\n";
    return new SignedNote(
        text,
        IntStream.of(signers)
            .mapToObj(id ->
                NoteKey.ofReplica(generation, id, credentials(id).signingPublicKey())
                    .line(new ReplicaSigner(credentials(id)).sign(text.getBytes(UTF_8)).array()))
            .toList());
  }

  private static void assertRefused(Trust trust, SignedNote note, String reason) {
    assertThatThrownBy(() -> trust.verify(note, "topic"))
        .isInstanceOf(VerificationException.class)
        .hasMessageContaining(reason);
  }

  /** The example of c2sp.org/signed-note. */
  @Test
  void theExampleOfTheSpecificationVerifies() {
    String vkey = "example.com/foo+530d903a+AekyeRrm56hApGFkyQR4ZCbV54Id2LKaANYcrnKv3U2k";
    byte[] typed = Base64.getDecoder().decode(vkey.split("\\+", 3)[2]);
    NoteKey key =
        new NoteKey(
            vkey.split("\\+")[0],
            new SigningPublicKey(new Bytes(Arrays.copyOfRange(typed, 1, 33))));
    String example =
        "This is an example message.\n\n— example.com/foo Uw2QOkn8srV1yJGh2VYRlL1Tnagv1YEq6TfXppzi2ONnc"
            + "AlTgK7Ztg1ERYNZXsYjOBH3mFXmRKuwHjG1Yu72IneyaQM=\n";
    SignedNote note = SignedNote.parse(example);
    assertThat(key).hasToString(vkey);
    assertThat(note).hasToString(example);
    assertThat(key.verifies(note.text(), note.signatures().get(0))).isTrue();
    assertThat(key.verifies(note.text() + "\n", note.signatures().get(0))).isFalse();
  }

  @Test
  void fPlusOneDistinctMembersOfOneViewMustSign() {
    assertThat(FIRST.verify(note(CLUSTER, 0, 3), "topic")).containsExactly("fact");
    assertThat(NEWEST.verify(note(CLUSTER, 0, 1, 4), "topic")).containsExactly("fact");
    assertRefused(FIRST, note(CLUSTER, 1), "2 members of view 0 and has 1");
    assertRefused(FIRST, note(CLUSTER, 1, 1), "has 1");
    assertRefused(NEWEST, note(CLUSTER, 0, 4), "view 1 and has 1");
    assertRefused(NEWEST.atView(0), note(CLUSTER, 0, 4), "view 0 and has 1");
  }

  @Test
  void onlyTheNewestViewCountsUnlessAnotherIsChosen() {
    assertRefused(NEWEST, note(CLUSTER, 0, 1), "view 1");
    assertThat(NEWEST.atView(0).verify(note(CLUSTER, 0, 1), "topic")).containsExactly("fact");
    assertThatThrownBy(() -> NEWEST.atView(2)).hasMessageContaining("no view 2");
    assertThat(FIRST.updatedBy(NEWEST).view().id()).isEqualTo(1);
    assertThat(NEWEST.updatedBy(FIRST).view().id()).isEqualTo(1);
    assertThat(Trust.of(CLUSTER, List.of(second(0, 1))).view().id()).isZero();
  }

  @Test
  void otherClustersGenerationsAndTopicsAreRefused() {
    ClusterConfig restored = CLUSTER.restoredAfter(5);
    assertRefused(FIRST, note(cluster(), 0, 1), "another group");
    assertRefused(FIRST, note(restored, 0, 1), "another generation");
    assertThatThrownBy(() -> FIRST.verify(note(CLUSTER, 0, 1), "other"))
        .hasMessageContaining("topic");
    Trust later = Trust.decode(Trust.of(restored, List.of()).encode());
    assertThat(later.verify(note(restored, 0, 1), "topic")).containsExactly("fact");
    assertThatThrownBy(() -> FIRST.updatedBy(later)).hasMessageContaining("restored");
  }

  @Test
  void aNoteWithAnyByteChangedIsRefused() {
    byte[] note = note(CLUSTER, 0, 1).toString().getBytes(UTF_8);
    for (int i = 0; i < note.length; i++) {
      byte[] changed = note.clone();
      changed[i] ^= 1;
      assertThatThrownBy(() -> FIRST.verify(SignedNote.parse(new String(changed, UTF_8)), "topic"))
          .as("byte %d", i)
          .isInstanceOf(VerificationException.class);
    }
  }

  /** Notes start with 'l'. Everything else that is signed starts with the length of its label. */
  @Test
  void noLabelCanPassForANote() throws IOException {
    List<String> labels = new ArrayList<>();
    for (String module : List.of("protocol", "crypto", "config", "replica", "../apps")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module))) {
        for (Path file :
            files.filter(f -> f.toString().matches(".*/src/main/.*\\.java")).toList()) {
          Pattern.compile("\"(LOCKSTEP-[A-Z-]+)\"")
              .matcher(Files.readString(file))
              .results()
              .forEach(found -> labels.add(found.group(1)));
        }
      }
    }
    assertThat(labels).contains("LOCKSTEP-ACCEPT", "LOCKSTEP-CERTIFY-VIEW");
    assertThat(labels).allMatch(label -> new Encoder().label(label).toByteArray()[0] < 32);
    assertThat(FIRST.prefix()).startsWith("l");
  }

  @Test
  void aFileIsReadBackAndItsTextMustMatchItsProof(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("trust.yaml");
    NEWEST.write(file);
    String text = Files.readString(file);
    Files.writeString(file, "\uFEFF" + text.replace("\n", "\r\n"));
    assertThat(Trust.read(file).encode()).isEqualTo(NEWEST.encode());
    for (String bad :
        List.of(
            text.replace("threshold: 2", "threshold: 1"),
            text.replace("replica-4", "replica-5"),
            text.replaceFirst("(?<=proof: \".{40}).{4}", ""),
            "id: 1\n")) {
      Files.writeString(file, bad);
      assertThatThrownBy(() -> Trust.read(file))
          .hasMessageContainingAll("trust.yaml", "trust file");
    }
  }
}
