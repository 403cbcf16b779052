package dev.lockstep.apps.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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

  /** For example the root of a volume, whose mode only its owner could change. */
  @Test
  void aFolderThatAnotherUserSharesKeepsItsMode() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a folder away");
    Files.setAttribute(folder, "unix:uid", 12_345);
    assertThat(modeAfterARun("rwxrwx---")).isEqualTo("rwxrwx---");
  }

  private String modeAfterARun(String before) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(before));
    try (MirrorFolder mirror = new MirrorFolder(folder, true)) {
      mirror.makePrivate();
    }
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder));
  }
}
