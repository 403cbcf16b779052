package dev.lockstep.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FreshNamesTest {
  private static final String NAME = "replica-0.test";

  @Test
  void aNewAddressIsFoundWhileTheJvmKeepsTheOldOne(@TempDir Path folder) throws Exception {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                "-cp",
                System.getProperty("java.class.path"),
                FreshNamesTest.class.getName())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(jvm.getInputStream().readAllBytes(), UTF_8))
        .contains("cached 127.0.0.2, fresh 127.0.0.3");
  }

  public static void main(String[] args) throws Exception {
    Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
    for (int last = 2; last <= 3; last++) {
      Files.writeString(hosts, "127.0.0." + last + " " + NAME + "\n");
      System.out.printf(
          "cached %s, fresh %s%n",
          InetAddress.getByName(NAME).getHostAddress(),
          InetAddress.getByName(FreshNames.spelling(NAME, 250L * last)).getHostAddress());
    }
  }

  @Test
  void addressesKeepTheirSpelling() {
    assertThat(List.of("10.0.0.1", "fe80::a%eth0"))
        .allMatch(host -> FreshNames.spelling(host, -1).equals(host));
  }
}
