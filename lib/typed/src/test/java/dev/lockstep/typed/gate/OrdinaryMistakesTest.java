package dev.lockstep.typed.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.gate.Finding;
import dev.lockstep.gate.ServiceGate;
import dev.lockstep.typed.gate.Examples.Example;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The gate names each mistake of a table by its line, and lets correct services start. */
class OrdinaryMistakesTest {
  @TempDir static Path folder;

  @TestFactory
  Stream<DynamicTest> aMistakeIsRefusedAtItsLine() throws IOException {
    return each(
        "mistakes.txt",
        (example, findings) ->
            assertThat(findings)
                .anySatisfy(finding -> {
                  assertThat(finding.text())
                      .startsWith(example.place())
                      .contains(example.expected());
                  assertThat(finding.reachesData()).isTrue();
                }));
  }

  @TestFactory
  Stream<DynamicTest> aCorrectServiceStarts() throws IOException {
    return each(
        "correct.txt",
        (example, findings) -> {
          assertThat(ServiceGate.refusal(findings)).isEmpty();
          assertThat(findings)
              .allSatisfy(each -> assertThat(each.text()).contains(example.expected()));
          assertThat(findings.isEmpty()).as("%s", findings).isEqualTo(example.expected().isEmpty());
        });
  }

  private static Stream<DynamicTest> each(String table, BiConsumer<Example, List<Finding>> check)
      throws IOException {
    return DynamicTest.stream(
        Examples.compile(table, folder).stream(),
        Example::name,
        example -> {
          try (URLClassLoader loader = Examples.loaderOf(folder)) {
            check.accept(example, ServiceGate.check(loader.loadClass(example.className())));
          }
        });
  }
}
