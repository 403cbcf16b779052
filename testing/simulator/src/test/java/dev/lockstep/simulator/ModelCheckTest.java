package dev.lockstep.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the small searches of the Spin models (docs/internals/model.md). */
@Tag("integration")
class ModelCheckTest {
  private static final Path MODELS = Path.of("..", "model").toAbsolutePath();

  @TempDir Path folder;

  private record Run(int status, String output) {}

  @BeforeEach
  void requireTools() {
    assumeTrue(
        isInstalled("spin") && isInstalled("gcc"),
        "the models need Spin and gcc: apt-get install spin gcc libc6-dev");
  }

  @Test
  void agreementHoldsAndIsLostWithoutEachRule() throws Exception {
    Run run = check(MODELS, "--quick");

    assertThat(run.status()).as(run.output()).isZero();
    assertThat(run.output())
        .containsPattern("ok +crash-move-small .* agreement holds")
        .containsPattern("ok +crash-replace-small .* agreement holds")
        .containsPattern("ok +byz-replace-small .* agreement holds")
        .containsPattern("ok +crash-move-small:ONE_STARTER .* agreement lost")
        .containsPattern("ok +crash-replace-small:DURABLE_VIEW .* agreement lost")
        .containsPattern("ok +byz-replace-small:ADMISSION .* agreement lost");
  }

  @Test
  void modelThatDecidesNothingFails() throws Exception {
    try (Stream<Path> files = Files.list(MODELS)) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    Path model = folder.resolve("byzantine.pml");
    Files.writeString(model, Files.readString(model).replace("#define F 1", "#define F 4"));

    Run run = check(folder, "byz-replace-small");

    assertThat(run.status()).as(run.output()).isOne();
    assertThat(run.output()).containsPattern("FAIL .* never reached: handover");
  }

  @Test
  void unknownRuleIsRefused() throws Exception {
    Run run = check(MODELS, "crash-move-small:ONE");

    assertThat(run.status()).isEqualTo(2);
    assertThat(run.output()).contains("crash-move-small has no rule 'ONE'");
  }

  private Run check(Path models, String argument) throws IOException, InterruptedException {
    Path output = folder.resolve("output.txt");
    Process process =
        new ProcessBuilder(models.resolve("check").toString(), argument)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("the search ends").isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
    }
    return new Run(process.exitValue(), Files.readString(output));
  }

  private static boolean isInstalled(String program) {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }
}
