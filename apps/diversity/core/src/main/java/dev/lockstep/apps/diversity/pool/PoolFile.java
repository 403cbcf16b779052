package dev.lockstep.apps.diversity.pool;

import dev.lockstep.apps.diversity.version.VersionOrder;
import dev.lockstep.config.Units;
import dev.lockstep.config.YamlDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads and validates {@code pool.yaml}. */
@NullMarked
public final class PoolFile {
  /** A set of images fits into the bits of a long. */
  private static final int MAX_IMAGES = Long.SIZE;

  private static final int MAX_REPLICAS = 64;
  private static final int MAX_THRESHOLD = 1_000_000_000;
  private static final double DEFAULT_THRESHOLD = 30;
  private static final Duration DEFAULT_INTERVAL = Duration.ofHours(12);

  /** An id is passed to the operator's program, so it must not look like an option or a path. */
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,39}");

  private static final Pattern CPE = Pattern.compile("[!-~&&[^:*,]]+:[!-~&&[^:*,]]+");
  private static final Pattern ECOSYSTEM = Pattern.compile("[A-Za-z][ -~&&[^,]]*");
  private static final Pattern NAME = Pattern.compile("[!-~&&[^,;*]]+");
  private static final Pattern VERSION = Pattern.compile("[\\w.-]*\\d[\\w.-]*(\\.\\*)?");

  private PoolFile() {}

  /**
   * Reads the file.
   *
   * @param today builds after this day are refused, because they would hide open flaws
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static Pool read(Path file, LocalDate today) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder, not a pool file");
    }
    Value top = new Value(YamlDocument.read(file, 1));
    try {
      top.allowOnly(
          "images",
          "replicas",
          "faults",
          "threshold",
          "min-score",
          "accept",
          "max-age",
          "min-interval",
          "start",
          "join",
          "stop",
          YamlDocument.VERSION);
      Map<String, Image> images = images(top.get("images"), today);
      Map<String, List<String>> programs = new HashMap<>();
      for (String name : List.of("start", "join", "stop")) {
        top.get(name).optional(PoolFile::command).ifPresent(line -> programs.put(name, line));
      }
      return new Pool(
          file,
          List.copyOf(images.values()),
          members(top.get("replicas"), images),
          top.get("faults").optional(value -> value.integer(0, MAX_REPLICAS / 2)).orElse(1),
          top.get("threshold").optional(PoolFile::threshold).orElse(DEFAULT_THRESHOLD),
          top.get("min-score").optional(value -> value.number(0, 10)).orElse(0.0),
          accepted(top.get("accept")),
          top.get("max-age").optional(PoolFile::duration).orElse(null),
          top.get("min-interval").optional(PoolFile::duration).orElse(DEFAULT_INTERVAL),
          programs);
    } catch (InvalidValue e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private static Map<String, Image> images(Value list, LocalDate today) {
    if (list.list().isEmpty() || list.list().size() > MAX_IMAGES) {
      throw list.mustBe("a list of 1 to " + MAX_IMAGES + " images");
    }
    Map<String, Image> images = new LinkedHashMap<>();
    for (Value entry : list.list()) {
      entry.allowOnly("id", "built", "supported-until", "family", "parts");
      String id =
          entry
              .get("id")
              .text(
                  ID,
                  "up to 40 letters, digits, dots, '_' or '-', beginning with a letter or digit");
      LocalDate built = entry.get("built").date();
      if (built.isAfter(today.plusDays(1))) { // the operator's time zone may be ahead of UTC
        throw entry.get("built").mustBe("today or earlier");
      }
      Set<Part> parts = new LinkedHashSet<>();
      entry.get("parts").list().forEach(part -> parts.addAll(parts(part)));
      if (parts.isEmpty()) {
        throw entry.get("parts").mustBe("a list with at least one part");
      }
      Image image =
          new Image(
              images.size(),
              id,
              built,
              entry.get("supported-until").optional(Value::date).orElse(null),
              entry.get("family").optional(Value::text).map(PoolFile::lower).orElse(null),
              parts);
      if (images.put(id, image) != null) {
        throw entry.get("id").mustBe("unique");
      }
    }
    return images;
  }

  private static List<Part> parts(Value part) {
    List<Part> parts = new ArrayList<>();
    if (part.get("cpe").isPresent()) {
      part.allowOnly("cpe", "version");
      String version = part.get("version").optional(Value::textOrInteger).orElse(null);
      if (version != null && (version.length() > 40 || !VERSION.matcher(version).matches())) {
        throw part.get("version")
            .mustBe("one version, like \"14.1\", or a series, like \"14.1.*\"");
      }
      for (Value product : part.get("cpe").oneOrMore()) {
        String name = product.text(CPE, "vendor:product, like freebsd:freebsd");
        parts.add(new Part.CpeProduct(lower(name).replace("\\", ""), version));
      }
      return parts;
    }
    if (!part.get("ecosystem").isPresent()) {
      throw part.mustBe("a part with the key ecosystem or cpe");
    }
    part.allowOnly("ecosystem", "packages");
    String ecosystem = lower(part.get("ecosystem").text(ECOSYSTEM, "one name, like Debian:12"));
    if (!part.get("packages").isPresent()) {
      return List.of(new Part.OsvPackage(ecosystem, null, null));
    } else if (!part.get("packages").keys().isEmpty()) {
      return versioned(ecosystem, part.get("packages"));
    }
    for (Value name : part.get("packages").oneOrMore()) {
      String text = name.text(NAME, "one package name; write several as [openssl, glibc]");
      parts.add(new Part.OsvPackage(ecosystem, lower(text), null));
    }
    return parts;
  }

  private static List<Part> versioned(String ecosystem, Value packages) {
    VersionOrder order =
        VersionOrder.of(ecosystem)
            .orElseThrow(() ->
                packages.mustBe(
                    "a list of names, because the order of versions in "
                        + ecosystem
                        + " is unknown"));
    // dpkg names the source of Debian's kernel linux-signed-ARCH, which no record does.
    if (ecosystem.startsWith("debian")
        && packages.keys().stream().anyMatch(name -> name.startsWith("linux-signed-"))
        && !packages.keys().contains("linux")) {
      throw packages.mustBe(
          "a set that also names linux, with the version of the linux-image package, because the feed has no linux-signed");
    }
    List<Part> parts = new ArrayList<>();
    for (String name : packages.keys()) {
      if (!NAME.matcher(name).matches()) {
        throw packages.mustBe("a set of package names and their versions");
      }
      for (Value version : packages.get(name).oneOrMore()) {
        if (!order.isValid(version.text())) {
          throw version.mustBe("a version as " + lower(order.name()) + " writes it");
        }
        parts.add(new Part.OsvPackage(ecosystem, lower(name), version.text()));
      }
    }
    return parts;
  }

  private static Map<String, Acceptance> accepted(Value list) {
    Map<String, Acceptance> accepted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Value entry : list.list()) {
      entry.allowOnly("id", "reason", "until");
      String id = entry.get("id").text(NAME, "one id as check prints it, like CVE-2024-1086");
      Acceptance acceptance =
          new Acceptance(id, entry.get("reason").text(), entry.get("until").date());
      if (accepted.put(id, acceptance) != null) {
        throw entry.get("id").mustBe("unique");
      }
    }
    return accepted;
  }

  private static List<Member> members(Value list, Map<String, Image> images) {
    if (list.list().size() > MAX_REPLICAS) {
      throw list.mustBe("a list of at most " + MAX_REPLICAS + " replicas");
    }
    Map<Integer, Member> members = new TreeMap<>();
    for (Value entry : list.list()) {
      entry.allowOnly("id", "image", "built");
      int id = entry.get("id").count();
      Image image = images.get(entry.get("image").text());
      if (image == null) {
        throw entry.get("image").mustBe("one of " + String.join(", ", images.keySet()));
      }
      LocalDate built = entry.get("built").date();
      if (built.isAfter(image.built())) {
        throw entry.get("built").mustBe("no later than its image's build, " + image.built());
      }
      if (members.put(id, new Member(id, image, built, built)) != null) {
        throw entry.get("id").mustBe("unique");
      }
    }
    return List.copyOf(members.values());
  }

  private static double threshold(Value value) {
    double threshold = value.number(0, MAX_THRESHOLD);
    if (threshold == 0) {
      throw value.mustBe("above 0");
    }
    return threshold;
  }

  private static Duration duration(Value value) {
    return Units.DURATION
        .parse(value.textOrInteger())
        .map(micros -> Duration.of(micros, ChronoUnit.MICROS))
        .orElseThrow(() -> value.mustBe(Units.DURATION.rule()));
  }

  private static List<String> command(Value value) {
    return value.oneOrMore().stream().map(Value::textOrInteger).toList();
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
