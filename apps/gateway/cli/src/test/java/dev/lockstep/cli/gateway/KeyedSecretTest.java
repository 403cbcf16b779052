package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class KeyedSecretTest extends GroupTest {
  private static final String PIN = "/v1/secrets/pin";
  private static final String KEY = "Idempotency-Key";

  @Test
  void aReplicaCannotTestGuessesButAnotherGatewayCanRepeatThePut() throws Exception {
    group.ok("secret init @g --base-port " + group.basePort());
    group.ok("up @g");
    String first;
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      first = gateway.ask("PUT", PIN, "1234", KEY, "one");
      assertThat(first).startsWith("200");
      assertThat(gateway.ask("PUT", PIN, "1234", KEY, "two")).startsWith("200");
    }
    try (RunningGateway other = RunningGateway.of(group, "@g")) {
      assertThat(other.ask("PUT", PIN, "1234", KEY, "\"one\"")).isEqualTo(first);
      assertThat(other.ask("PUT", PIN, "4321", KEY, "two")).startsWith("422");
    }
    group.ok("down @g");
    assertThat(loggedHash("one"))
        .isNotEqualTo(hash("putSecret " + PIN + " {}\n1234"))
        .isNotEqualTo(loggedHash("two"));
  }

  /** In a command, the hash of the request follows that of its key. */
  private String loggedHash(String key) throws Exception {
    try (Stream<Path> files = Files.walk(group.path("g/replica-0/data"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
        int at = bytes.indexOf(hash(key));
        if (at >= 0) {
          return bytes.substring(at + 16, at + 32);
        }
      }
    }
    throw new AssertionError("no file has the key " + key);
  }

  private static String hash(String text) throws Exception {
    byte[] digest =
        MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
    return new String(digest, 0, 16, StandardCharsets.ISO_8859_1);
  }
}
