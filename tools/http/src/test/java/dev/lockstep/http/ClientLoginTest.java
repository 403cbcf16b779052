package dev.lockstep.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ClientLoginTest {
  private static final ClientLogin.Secrets OWN = (folder, isFirst) -> "secret of " + folder;

  private static List<Path> folders(String... names) {
    return Stream.of(names).map(Path::of).toList();
  }

  @Test
  void aLoginHasItsClientsName() throws IOException {
    List<ClientLogin> logins =
        ClientLogin.named(folders("g/client", "g/client-shop/.", "ann"), OWN);
    assertThat(logins).extracting(ClientLogin::name).containsExactly("client", "shop", "ann");
    assertThat(logins.toString()).doesNotContain("secret");
  }

  @Test
  void secretsMustDifferAndSoMustNamesThatCallersSend() throws IOException {
    assertThatThrownBy(() -> ClientLogin.of(folders("a", "b"), (folder, isFirst) -> "same"))
        .hasMessageContaining("a and b have the same secret");
    assertThat(ClientLogin.of(folders("a/client", "b/client"), OWN)).hasSize(2);
    assertThatThrownBy(() -> ClientLogin.named(folders("a/client", "b/client"), OWN))
        .hasMessageContaining("both be the user 'client'");
  }
}
