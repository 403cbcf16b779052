package dev.lockstep.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ServiceRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restart copies the service's code only if it has to. */
@Tag("integration")
class KeptCodeTest {
  @TempDir private Path classes;
  @TempDir private Path data;

  private void compile(String members) throws IOException {
    Path source =
        Files.writeString(
            classes.resolve("Shop.java"),
            "abstract class Shop implements dev.lockstep.api.StoredValues {" + members + "}");
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, source.toString()))
        .isZero();
  }

  /** Returns whether the start has written the copy. */
  private boolean start() throws IOException {
    ChosenService chosen = new ChosenService(new ServiceRecord("Shop", classes.toString()), false);
    try (KeptCode code = KeptCode.prepare(data, chosen)) {
      code.commit();
    }
    boolean isWritten = Files.getLastModifiedTime(copy()).toMillis() != 0;
    Files.setLastModifiedTime(copy(), FileTime.fromMillis(0));
    return isWritten;
  }

  private Path copy() {
    return data.resolve("service-code.jar");
  }

  @Test
  void aCopyStaysUntilTheCodeChangesOrItIsDamaged() throws IOException {
    compile("");
    assertThat(start()).isTrue();
    assertThat(start()).isFalse();

    compile("int fee;");
    assertThat(start()).isTrue();

    byte[] whole = Files.readAllBytes(copy());
    for (int at : new int[] {0, 32, 100, whole.length - 1}) {
      byte[] damaged = whole.clone();
      damaged[at] ^= 1;
      Files.setLastModifiedTime(Files.write(copy(), damaged), FileTime.fromMillis(0));
      assertThat(start()).as("damaged at byte %d", at).isTrue();
    }
  }
}
