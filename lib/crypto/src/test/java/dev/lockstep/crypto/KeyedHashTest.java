package dev.lockstep.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyedHashTest {
  @Test
  void dependsOnTheIdentityAndTheMessageAlone(@TempDir Path folder) throws IOException {
    ClientCredentials client = ClientCredentials.selfSigned("a");
    client.write(folder);
    byte[] message = {1};
    assertThat(client.keyedHash(message))
        .isEqualTo(ClientCredentials.load(folder).keyedHash(message))
        .isNotEqualTo(client.keyedHash(new byte[] {2}))
        .isNotEqualTo(ClientCredentials.selfSigned("a").keyedHash(message));
  }
}
