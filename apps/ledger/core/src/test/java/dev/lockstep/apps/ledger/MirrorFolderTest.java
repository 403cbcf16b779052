package dev.lockstep.apps.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MirrorFolderTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"rwxr-xr-x", "rwxr-x---", "rwxrwx---"})
  void aNewPrivateMirrorIsItsOwnersUnderAnyUmask(String mode) throws IOException {
    assertThat(modeAfterARun(mode)).isEqualTo("rwx------");
  }

  @Test
  void itsOwnerCanOpenItToAGroupButNotToAll() throws IOException {
    modeAfterARun("rwx------");
    assertThat(modeAfterARun("rwxr-x---")).isEqualTo("rwxr-x---");
    assertThat(modeAfterARun("rwxr-xr-x")).isEqualTo("rwx------");
  }

  private String modeAfterARun(String before) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(before));
    try (MirrorFolder mirror = new MirrorFolder(folder, true)) {
      mirror.makePrivate();
    }
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder));
  }
}
