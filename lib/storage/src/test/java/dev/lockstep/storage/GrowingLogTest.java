package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.record.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of a running replica can be audited: a record that is being appended is no damage. */
class GrowingLogTest {
  @TempDir private Path directory;

  @Test
  void aRecordIsTornOnlyIfNobodyCompletesIt() throws Exception {
    ReplicaLog.create(directory, LogFixture.MEMORY.configuration(), LogFixture.MEMORY.replica());
    try (ReplicaLog log = ReplicaLog.open(directory, LogFixture.MEMORY, new TestListener())) {
      log.start();
      log.append(1, new Record.Promised(1));
      log.append(2, new Record.Promised(2));
      log.flush();
    }
    Path segment = LogFixture.segments(directory).get(0);
    byte[] whole = Files.readAllBytes(segment);
    List<Long> offsets = new ArrayList<>();
    assertThat(problems(entry -> offsets.add(entry.offset()))).isEmpty();

    Files.write(
        segment, Arrays.copyOf(whole, Math.toIntExact(offsets.get(1)) + Frame.HEADER_BYTES));
    assertThat(problems(entry -> {})).singleElement().asString().contains("not written to its end");
    assertThat(problems(entry -> Files.write(segment, whole, StandardOpenOption.WRITE))).isEmpty();
  }

  private interface Meanwhile {
    void at(LogReader.Entry entry) throws IOException;
  }

  private List<String> problems(Meanwhile meanwhile) throws IOException {
    List<String> problems = new ArrayList<>();
    new LogReader(directory, LogFixture.MEMORY.limits())
        .read(
            new LogReader.Visitor() {
              @Override
              public void onEntry(LogReader.Entry entry) throws IOException {
                meanwhile.at(entry);
              }

              @Override
              public void onProblem(String problem) {
                problems.add(problem);
              }
            });
    return problems;
  }
}
