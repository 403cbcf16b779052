package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.launch.JavaCommand;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gateway with the tokens of npm's {@code oidc-provider}, in a network of their own. */
@Tag("release")
@NullMarked
class OpenIdProviderTest {
  @Test
  void aRealProvidersTokensWorkUntilTheyEnd(@TempDir Path folder) throws Exception {
    String modules = System.getProperty("oidc.modules", "");
    assumeTrue(!modules.isEmpty(), "-Doidc.modules must name a node_modules with oidc-provider");
    Stream.of("ip", "node", "curl").forEach(OutsideProgram::find);
    Files.createSymbolicLink(folder.resolve("node_modules"), Path.of(modules).toAbsolutePath());
    for (String name : List.of("provider.mjs", "users.sh")) {
      try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(name))) {
        Files.copy(in, folder.resolve(name));
      }
    }
    String isolated = "unshare --map-root-user --net --pid --mount-proc --kill-child bash users.sh";
    List<String> command = new ArrayList<>(List.of(isolated.split(" ", -1)));
    command.addAll(
        JavaCommand.of(
            List.of("-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"),
            System.getProperty("java.class.path"),
            Main.class));
    String output = OutsideProgram.run(folder, Map.of(), command.toArray(String[]::new));
    assertThat(output)
        .contains(
            "ann: {\"version\":1} 200",
            "bob: {\"version\":2} 200",
            "ann again: {\"version\":1} 200",
            "value: lamp 200",
            "new key: lamp 200")
        .containsPattern("other audience: .*aud claim.* 401")
        .containsPattern("other provider: .*wrong-token.* 401")
        .containsPattern("stream: : listening.*event: problem.*expired-token.* 200")
        .containsPattern("expired: .*expired-token.* 401")
        .containsPattern("old key: .*wrong-token.* 401");
  }
}
