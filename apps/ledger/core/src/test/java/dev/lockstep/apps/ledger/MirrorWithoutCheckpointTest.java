package dev.lockstep.apps.ledger;

import static dev.lockstep.apps.ledger.Tally.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Only its tiles tell whose mirror a public folder without a checkpoint is. */
@Timeout(120)
class MirrorWithoutCheckpointTest {
  @TempDir Path folder;

  private LocalCluster<Ledger> start(String name) {
    return LocalCluster.<Ledger>hosting(1, 0, host -> Ledger.around(host, new Tally()))
        .onDisk(folder.resolve(name))
        .start();
  }

  private long mirror(LedgerClient client) throws IOException {
    return new Mirror(client, folder.resolve("mirror"), List.of()).update(false, done -> {}).size();
  }

  private Map<Path, Digest> files() throws IOException {
    Map<Path, Digest> all = new TreeMap<>();
    try (Stream<Path> walk = Files.walk(folder.resolve("mirror"))) {
      for (Path file : walk.filter(Files::isRegularFile).toList()) {
        all.put(file, Digest.hash(Files.readAllBytes(file)));
      }
    }
    return all;
  }

  @Test
  void itsOwnLedgerCompletesItAndAnotherLeavesItAlone() throws IOException {
    try (LocalCluster<Ledger> own = start("own");
        LocalCluster<Ledger> other = start("other")) {
      LedgerClient client = new LedgerClient(own.client());
      for (int size = 1; size <= 2; size++) {
        client.call(bytes("own"));
        assertThat(mirror(client)).isEqualTo(size);
        Files.delete(folder.resolve("mirror/checkpoint"));
      }
      Map<Path, Digest> before = files();
      LedgerClient stranger = new LedgerClient(other.client());
      for (int size = 0; size <= 3; size++) {
        assertThatThrownBy(() -> mirror(stranger)).hasMessageContaining("choose a new folder");
        assertThat(files()).isEqualTo(before);
        stranger.call(bytes("other"));
      }
    }
  }
}
