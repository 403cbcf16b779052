package dev.lockstep.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FreshNamesTest {
  @Test
  void anotherSpellingGetsPastTheCache() throws Exception {
    InetAddress cached = InetAddress.getByName(FreshNames.spelling("localhost", 250));
    assertThat(InetAddress.getByName(FreshNames.spelling("localhost", 499))).isSameAs(cached);
    assertThat(InetAddress.getByName(FreshNames.spelling("localhost", 500)))
        .isEqualTo(cached)
        .isNotSameAs(cached);
  }

  @Test
  void aNameServiceThatMindsTheCaseLeavesTheHostsFile() {
    CompletableFuture<InetAddress[]> found = new CompletableFuture<>();
    new Resolver("test", host -> new InetAddress[0]).resolveAfresh("localhost", found::complete);
    assertThat(found.join()).anyMatch(InetAddress::isLoopbackAddress);
  }

  @Test
  void addressesKeepTheirSpelling() {
    assertThat(List.of("10.0.0.1", "fe80::a%eth0"))
        .allMatch(host -> FreshNames.spelling(host, -1).equals(host));
  }
}
