package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.config.Trust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Builds and runs go/verify.go. Tests that use it are skipped where it cannot be built. */
public final class GoVerifier {
  /** Where Debian's golang-golang-x-mod-dev puts the library. */
  private static final String GOPATH = System.getProperty("gopath", "/usr/share/gocode");

  private final Path folder;

  /** Builds it in a scratch folder. */
  public GoVerifier(Path scratch) throws IOException, InterruptedException {
    assumeTrue(
        Files.isDirectory(Path.of(GOPATH, "src/golang.org/x/mod/sumdb")),
        "needs Go, and golang.org/x/mod under -Dgopath");
    folder = Files.createDirectory(scratch.resolve("go"));
    assertThat(
            run(List.of("go", "build", "-o", folder.resolve("verify").toString(), "go/verify.go")))
        .isEmpty();
  }

  /** Returns what it prints: a line for each receipt, up to the first that it refuses. */
  public List<String> verify(Trust trust, List<Receipt> receipts)
      throws IOException, InterruptedException {
    List<Path> files = new ArrayList<>();
    for (Receipt receipt : receipts) {
      files.add(
          Files.writeString(folder.resolve(files.size() + ".tlog-proof"), receipt.toString()));
    }
    return run(trust, files);
  }

  List<String> run(Trust trust, List<Path> paths) throws IOException, InterruptedException {
    trust.write(folder.resolve("trust"));
    return run(
        Stream.concat(Stream.of(folder.resolve("verify"), folder.resolve("trust")), paths.stream())
            .map(Path::toString)
            .toList());
  }

  private static List<String> run(List<String> command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(Map.of("GOPATH", GOPATH, "GO111MODULE", "off"));
    Process process = builder.start();
    List<String> lines =
        new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
    process.waitFor();
    return lines;
  }
}
