package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same calls give the same results, whatever runs them. */
class DeterminismTest {
  private static final Path RESOURCES = Path.of("src", "test", "resources");

  private static List<String> recorded(int version) throws IOException {
    return Files.readAllLines(RESOURCES.resolve("results-" + version + ".txt"));
  }

  private static void assumeInstalled(String program) {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
        program + " is not on the PATH");
  }

  private static List<String> output(String input, String... command)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    List<String> lines =
        new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
    assertThat(process.waitFor()).isZero();
    return lines;
  }

  /** If this fails after a change of the engine, existing groups would diverge. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void resultsAndGasAreThoseOfTheirVersion(int version) throws IOException {
    assertThat(RecordedResults.compute(version)).isEqualTo(recorded(version));
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "-Xint",
        "-Xss256k",
        "-Xss64m",
        "-Xmx96m",
        "-Duser.language=ar",
        "-Duser.language=tr"
      })
  void alsoInOtherJvms(String option) throws Exception {
    String java =
        Path.of(
                System.getProperty("contract.java.home", System.getProperty("java.home")),
                "bin",
                "java")
            .toString();
    assertThat(
            output(
                "",
                java,
                option,
                "-cp",
                System.getProperty("java.class.path"),
                RecordedResults.class.getName(),
                String.valueOf(ContractService.VERSION)))
        .isEqualTo(recorded(ContractService.VERSION));
  }

  @Test
  @Tag("release")
  void nodeGivesTheSameResultsAndStorage() throws Exception {
    assumeInstalled("node");
    DirectContracts group = new DirectContracts(Map.of());
    String token = group.deploy("token", "{\"supply\":1000}");
    List<String> calls =
        new ArrayList<>(List.of("instantiate\t{}\t{\"sender\":\"cab-1\"}\t{\"supply\":1000}"));
    List<String> results = new ArrayList<>();
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      int from = 1 + random.nextInt(5);
      ContractClient client = group.as(new UUID(0xab, from));
      String transfer =
          "{\"transfer\":{\"to\":\"%sab-%d\",\"amount\":%d}}"
              .formatted(i % 20 == 0 ? "x" : "c", 1 + random.nextInt(5), random.nextInt(300));
      calls.add("execute\t{}\t{\"sender\":\"cab-" + from + "\"}\t" + transfer);
      results.add(client.execute(token, transfer, ContractClient.MAX_GAS).text());
      String query =
          i % 2 == 0 ? "{\"total\":{}}" : "{\"balance\":{\"address\":\"cab-" + from + "\"}}";
      calls.add("query\t{}\t" + query);
      results.add(client.query(token, query, ContractClient.MAX_GAS).text());
    }
    results.addAll(group.storage(token));
    List<String> node =
        output(
            String.join("\n", calls),
            "node",
            RESOURCES.resolve("host.js").toString(),
            DirectContracts.EXAMPLES.resolve("token.wasm").toString());
    assertThat(results)
        .contains("the balance is too low", "{\"total\":1000}")
        .isEqualTo(node.subList(1, node.size()));
  }

  @Test
  @Tag("release")
  void theModulesAreBuiltFromTheirSources(@TempDir Path folder) throws Exception {
    assumeInstalled("asc");
    assumeInstalled("wat2wasm");
    output("", DirectContracts.EXAMPLES.resolve("build").toString(), folder.toString());
    for (String name : List.of("token", "hostile")) {
      assertThat(folder.resolve(name + ".wasm")).hasBinaryContent(DirectContracts.module(name));
    }
  }
}
