package dev.lockstep.cli.diversity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.fixtures.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.stream.Stream;

/** A pool of six images, of which the first four run, and a current feed for it. */
final class DiversityFiles {
  private final Path folder;

  DiversityFiles(Path folder) throws IOException {
    this.folder = folder;
    Files.createDirectory(folder.resolve("feeds"));
    StringBuilder pool =
        new StringBuilder("threshold: 5\nstart: ./start\njoin: ./join\nstop: ./stop\nimages:\n");
    for (char image = 'A'; image <= 'F'; image++) {
      pool.append("- {id: %1$s, built: 2024-01-01, parts: [{ecosystem: %1$s}]}\n".formatted(image));
      publish("CVE-2099-" + (1000 + image), Character.toString(image));
    }
    pool.append("replicas:\n");
    for (int id = 0; id < 4; id++) {
      pool.append("- {id: %d, image: %c, built: 2024-01-01}\n".formatted(id, 'A' + id));
    }
    Files.writeString(folder.resolve("pool.yaml"), pool);
  }

  /** Adds a flaw without a fix, which scores 5.3 today. */
  void publish(String id, String... ecosystems) throws IOException {
    for (String ecosystem : ecosystems) {
      Files.writeString(
          folder.resolve("feeds/osv.jsonl"),
          """
          {"id": "%s", "modified": "%s", "affected": [{"package": {"ecosystem": "%s", "name": "lib"}}], \
          "severity": [{"type": "CVSS_V3", "score": "CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:L/I:N/A:N"}]}
          """
              .formatted(id, Instant.now(), ecosystem),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }

  void editPool(String from, String to) throws IOException {
    Path file = folder.resolve("pool.yaml");
    assertThat(Files.readString(file)).contains(from);
    Files.writeString(file, Files.readString(file).replace(from, to));
  }

  /** The arguments for a subcommand, which is split at spaces. */
  String[] command(String line) {
    return Stream.of(("diversity " + line + " --pool @pool.yaml --feeds @feeds").split(" "))
        .map(word -> word.startsWith("@") ? folder.resolve(word.substring(1)).toString() : word)
        .toArray(String[]::new);
  }

  /** Runs a subcommand that must exit with that code, and returns all its output. */
  String run(int code, String line) {
    Commands.Output done = Commands.run(command(line));
    assertThat(done.code()).as("%s%n%s%s", line, done.out(), done.err()).isEqualTo(code);
    return done.out() + done.err();
  }

  JsonNode json(String line) throws IOException {
    return new ObjectMapper().readTree(Commands.run(command(line + " --json")).out());
  }
}
