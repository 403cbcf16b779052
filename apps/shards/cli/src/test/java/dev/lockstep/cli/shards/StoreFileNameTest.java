package dev.lockstep.cli.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a client's machine, people write the file of a sharded store themselves. */
class StoreFileNameTest {
  @ParameterizedTest
  @ValueSource(strings = {"shards.yml", "shards.YAML", "Shards.yaml.txt"})
  void aMisnamedFileIsNamedAsTheCause(String name, @TempDir Path store) throws IOException {
    Files.writeString(store.resolve(name), "version: 1\n");
    assumeFalse(Files.exists(store.resolve("shards.yaml")), "the file system ignores case");
    for (Commands.Output output :
        new Commands.Output[] {
          Commands.run("shards", "show", store.toString()),
          Commands.run("kv", store.toString(), "count")
        }) {
      assertThat(output.code()).isEqualTo(Main.BAD_INPUT);
      assertThat(output.err()).contains(name + " must be named shards.yaml").hasLineCount(1);
    }
  }
}
