package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PieceFilesTest {
  @TempDir Path folder;

  private PieceFiles start() throws IOException {
    PieceFiles files = new PieceFiles(Disk.SYSTEM, folder);
    files.own();
    return files;
  }

  /** A replay makes the same pieces as the run before, whose last files no checkpoint names. */
  @Test
  void aDamagedLeftoverIsNotTakenForANewPiece() throws IOException {
    byte[] piece = {1, 2, 3};
    PieceFiles before = start();
    Digest digest = before.put(piece);
    Files.write(before.path(digest), new byte[] {1, 2, 4});

    start().put(piece);

    assertThat(before.path(digest)).hasBinaryContent(piece);
  }
}
