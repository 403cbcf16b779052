package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRingTest {
  @TempDir Path folder;
  private KeyRing ring;
  private Bytes id;
  private Bytes digest;

  @BeforeEach
  void makeRing() throws IOException {
    ring = KeyRing.of(folder, "acme");
    ring.newSealingKey();
    id = ring.idOf("customer 1");
    digest = KeyRing.digestOf(ring.keyForSealing(id).orElseThrow());
  }

  private Path backup(String name) throws IOException {
    KeyRingBackups.backUp(ring, folder.resolve(name));
    return folder.resolve(name);
  }

  private void move(Path from, String to) throws IOException {
    Files.move(from, folder.resolve(to));
  }

  @Test
  void aLostRingComesBackWithAllKeys() throws IOException {
    Bytes second = ring.newSealingKey();
    Path backup = backup("b");
    move(ring.folder(), "lost");
    assertThat(KeyRingBackups.restore(ring, List.of(backup))).isEmpty();
    assertThat(ring.subjectKey(ring.idOf("customer 1"), digest)).isPresent();
    assertThat(ring.sealingKey(second)).isPresent();
  }

  @Test
  void aBackupThatMissedAnErasureDoesNotUndoIt() throws IOException {
    Path near = backup("near");
    Path far = backup("far");
    move(far, "away");
    assertThat(KeyRingBackups.erase(ring, id)).containsExactly(far);
    assertThat(new KeyRing(near).subject(HexFormat.of().formatHex(id.array()))).doesNotExist();
    move(folder.resolve("away"), "far");
    move(ring.folder(), "lost");
    KeyRingBackups.restore(ring, List.of(far));
    assertThat(ring.subjectKey(id, digest)).isEmpty();
    assertThat(ring.keyForSealing(id)).isEmpty();
    assertThat(new KeyRing(far).subject(HexFormat.of().formatHex(id.array()))).doesNotExist();
  }

  @Test
  void refusesOtherFoldersAndDamagedKeys() throws IOException {
    KeyRing other = KeyRing.of(folder, "globex");
    other.newSealingKey();
    assertThatThrownBy(() -> backup("keyring-globex")).hasMessageContaining("different key rings");
    assertThatThrownBy(() -> backup("keyring-acme/b")).hasMessageContaining("outside");
    assertThatThrownBy(() -> backup(".")).hasMessageContaining("not a key ring");
    assertThatThrownBy(() -> ring.idOf("customer 1 ")).hasMessageContaining("a subject has");
    HexFormat hex = HexFormat.of();
    Files.write(
        ring.subject(hex.formatHex(id.array())).resolve(hex.formatHex(digest.array())),
        new byte[32]);
    assertThatThrownBy(() -> ring.keyForSealing(id)).hasMessageContaining("damaged");
    assertThatThrownBy(() -> backup("b")).hasMessageContaining("damaged");
  }
}
