package dev.lockstep.checks;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.NullMarked;

/** Prints the test classes that took longest in this build. */
@NullMarked
public final class SlowestTests {
  private static final int SHOWN = 10;
  private static final int REPORT_DEPTH = 6;

  private record Timed(String name, double seconds) {}

  private SlowestTests() {}

  /** The arguments are the root of the repository and the time at which the build began. */
  public static void main(String[] args) throws IOException, XMLStreamException {
    Instant began = Instant.parse(args[1]);
    List<Timed> classes = new ArrayList<>();
    try (Stream<Path> reports =
        Files.find(
            Path.of(args[0]),
            REPORT_DEPTH,
            (file, attributes) ->
                file.toString().matches(".*surefire-reports.TEST-.*\\.xml")
                    && attributes.lastModifiedTime().toInstant().isAfter(began))) {
      for (Path report : reports.toList()) {
        classes.add(read(report));
      }
    }
    double total = classes.stream().mapToDouble(Timed::seconds).sum();
    System.out.printf(
        Locale.ROOT, "%d test classes took %.0f s. The slowest:%n", classes.size(), total);
    classes.stream()
        .sorted(Comparator.comparingDouble(Timed::seconds).reversed())
        .limit(SHOWN)
        .forEach(each -> System.out.printf(Locale.ROOT, "%6.1f s  %s%n", each.seconds, each.name));
  }

  private static Timed read(Path report) throws IOException, XMLStreamException {
    try (InputStream in = Files.newInputStream(report)) {
      XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(in);
      xml.nextTag();
      String seconds = xml.getAttributeValue(null, "time").replace(",", "");
      return new Timed(xml.getAttributeValue(null, "name"), Double.parseDouble(seconds));
    }
  }
}
