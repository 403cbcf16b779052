package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.launch.ProcessLog;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What others wrote is shown, and neither obeyed by a terminal nor taken for more than it is. */
class TextTest {
  @TempDir private Path folder;

  @Test
  void aTerminalObeysNothingThatOthersWrote() {
    // Sets the clipboard, clears the screen, goes back to the start of the line.
    String hostile = "a\u001b]52;c;ZXZpbA==\u0007\u009b2J\rb\nc\td";
    assertThat(Text.printable(hostile))
        .isEqualTo("a\\u001b]52;c;ZXZpbA==\\u0007\\u009b2J\\rb\\nc\\td");
    assertThat(Text.harmless("a\nb\tc\u001b")).isEqualTo("a\nb\tc\\u001b");
  }

  @Test
  void whatIsNoTextIsShownAsItsBytes() {
    assertThat(Text.of("ä".getBytes(StandardCharsets.UTF_8))).isEqualTo("ä");
    assertThat(Text.of(new byte[] {'a', -1})).isEqualTo("0x61ff");
  }

  @Test
  void theLastWordsOfAProcessAreFoundHoweverLongItsLogIs() throws Exception {
    Path log = folder.resolve("replica.log");
    assertThat(ProcessLog.lastLine(log, 0)).isEqualTo("nothing");
    byte[] noText = {-1, '\n', 'e', 'n', 'd', 27, '[', 'm', '\n', ' ', '\n'};
    Files.write(log, noText);
    assertThat(ProcessLog.lastLine(log, 0)).isEqualTo("end?[m");
    try (var file = new RandomAccessFile(log.toFile(), "rw")) {
      file.seek(1L << 32); // more than an array could hold
      file.write("\nfar\n".getBytes(StandardCharsets.UTF_8));
    }
    assertThat(ProcessLog.lastLine(log, 0)).isEqualTo("far");
  }
}
