package dev.lockstep.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The CPU of this machine. Replicas hash every command and result, so its SHA instructions matter
 * for large values.
 *
 * @param hasSha empty where the system does not say
 */
@NullMarked
record Processor(String model, Optional<Boolean> hasSha) {
  static Processor ofThisMachine() {
    try {
      return parse(Files.readAllLines(Path.of("/proc/cpuinfo")));
    } catch (IOException notLinux) {
      return parse(List.of());
    }
  }

  /** Reads Linux's {@code /proc/cpuinfo} of x86 or ARM. The latter names no model. */
  static Processor parse(List<String> lines) {
    return new Processor(
        value(lines, "model name").orElse(System.getProperty("os.arch")),
        value(lines, "flags")
            .or(() -> value(lines, "Features"))
            .map(flags -> List.of(flags.split(" +")))
            .map(flags -> flags.contains("sha_ni") || flags.contains("sha2")));
  }

  private static Optional<String> value(List<String> lines, String key) {
    return lines.stream()
        .map(line -> line.split(":", 2))
        .filter(parts -> parts.length == 2 && parts[0].strip().equals(key))
        .map(parts -> parts[1].strip())
        .findFirst();
  }

  String describe() {
    return model + hasSha.map(has -> (has ? " with" : " without") + " SHA instructions").orElse("");
  }
}
