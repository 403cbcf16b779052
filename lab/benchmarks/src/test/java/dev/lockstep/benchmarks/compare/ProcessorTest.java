package dev.lockstep.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessorTest {
  private static String describe(String... lines) {
    return Processor.parse(List.of(lines)).describe();
  }

  @Test
  void namesTheModelAndItsShaInstructions() {
    assertThat(describe("model\t\t: 17", "model name\t: AMD EPYC", "flags\t\t: fpu sha_ni avx2"))
        .isEqualTo("AMD EPYC with SHA instructions");
    assertThat(describe("model name\t: Xeon", "flags\t\t: fpu avx2", "vmx flags\t: sha_ni"))
        .isEqualTo("Xeon without SHA instructions");
    assertThat(describe("Features\t: fp aes sha1 sha2")).endsWith(" with SHA instructions");
    assertThat(describe()).isEqualTo(System.getProperty("os.arch"));
  }
}
