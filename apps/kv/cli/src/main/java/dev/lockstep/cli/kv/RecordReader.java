package dev.lockstep.cli.kv;

import dev.lockstep.cli.input.InputText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** One way to read a file as records. */
@NullMarked
interface RecordReader<T> {
  /**
   * Reads the text to its end, or until the sink declines.
   *
   * @return remarks on what was assumed about the file
   * @throws IOException at the first record that is not well-formed
   */
  List<String> read(InputText text, RecordType.Sink<T> sink)
      throws IOException, InterruptedException;
}
