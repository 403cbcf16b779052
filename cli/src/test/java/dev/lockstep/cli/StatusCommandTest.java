package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.TestGroup;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusCommandTest {
  @Test
  void replicasOnOtherMachinesAreNotCountedAsUnhealthy(@TempDir Path folder) throws IOException {
    try (TestGroup group = new TestGroup(folder)) {
      group.init("");
      group.moveToMachine(1, "b");
      assertThat(group.run("status @b").out())
          .contains("0 of 1 replicas in this folder healthy, 3 elsewhere, 1 may be faulty.");
    }
  }
}
