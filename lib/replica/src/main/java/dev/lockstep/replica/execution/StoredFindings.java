package dev.lockstep.replica.execution;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.config.DurableFile;
import dev.lockstep.gate.ServiceGate;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The warnings of the {@link ServiceGate} in a replica's directory, one in each line. The first
 * line is a hash of the others, of the service's code, of the JDK and of the class path with
 * Lockstep. So the file counts only while it is whole and all of these are unchanged.
 */
@NullMarked
final class StoredFindings {
  private static final String FILE = "gate-findings";

  /** A longer file does not count, because its hash covers more than is read. */
  private static final int MOST_BYTES = 4 << 20;

  private final Path file;
  private final Digest subject;

  StoredFindings(Path directory, Digest code) throws IOException {
    file = directory.resolve(FILE);
    Encoder out = new Encoder().digest(code);
    for (String property : List.of("java.home", "java.vendor", "java.runtime.version")) {
      out.text(System.getProperty(property, ""));
    }
    out.text(String.valueOf(ServiceGate.class.getResource("ServiceGate.class")));
    for (String place : System.getProperty("java.class.path", "").split(File.pathSeparator)) {
      stamp(Path.of(place), out);
    }
    subject = out.hash();
  }

  /** By size and time, because hashing Lockstep's jar would take longer than most analyses. */
  private static void stamp(Path place, Encoder out) throws IOException {
    if (!Files.exists(place)) {
      return;
    }
    try (Stream<Path> all = Files.walk(place.toRealPath())) {
      for (Path each : all.sorted().toList()) {
        if (!Files.isDirectory(place) || each.toString().endsWith(".class")) {
          out.text(each.toString())
              .i64(Files.size(each))
              .i64(Files.getLastModifiedTime(each).toMillis());
        }
      }
    }
  }

  /** Empty if the file is missing or damaged, or is about something else. */
  Optional<List<String>> read() {
    try (InputStream in = Files.newInputStream(file)) {
      String content = new String(in.readNBytes(MOST_BYTES), UTF_8);
      List<String> texts = content.lines().skip(1).toList();
      return content.equals(contentWith(texts)) ? Optional.of(texts) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  void write(List<String> texts) throws IOException {
    DurableFile.write(file, contentWith(texts));
  }

  private String contentWith(List<String> texts) {
    Digest seal = new Encoder().digest(subject).texts(texts).hash();
    String first = HexFormat.of().formatHex(new Encoder().digest(seal).toByteArray());
    return Stream.concat(Stream.of(first), texts.stream())
        .collect(Collectors.joining("\n", "", "\n"));
  }
}
