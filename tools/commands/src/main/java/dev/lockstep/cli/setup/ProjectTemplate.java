package dev.lockstep.cli.setup;

import dev.lockstep.cli.Text;
import dev.lockstep.replica.BuildInfo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The Maven project that {@code lockstep new} writes, from the resources in {@code new/}.
 *
 * @param name the artifact id
 */
@NullMarked
record ProjectTemplate(String name, String javaPackage) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
  private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,99}");

  /** Listed here because a JRE may lack the module {@code java.compiler}, which knows them. */
  private static final Set<String> KEYWORDS =
      Set.of(
          """
          _ abstract assert boolean break byte case catch char class const continue default do
          double else enum extends false final finally float for goto if implements import
          instanceof int interface long native new null package private protected public return
          short static strictfp super switch synchronized this throw throws transient true try
          void volatile while\
          """
              .split("\\s"));

  ProjectTemplate {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the folder's name is '"
              + Text.printable(name)
              + "', but it also names the Maven artifact: use up to 100 ASCII letters, digits, dots, dashes"
              + " and underscores, beginning with a letter or digit");
    }
    if (!Stream.of(javaPackage.split("\\.", -1)).allMatch(ProjectTemplate::isIdentifier)
        || (javaPackage + ".").startsWith("java.")) {
      throw new IllegalArgumentException(
          "--package is '"
              + Text.printable(javaPackage)
              + "' but must be a Java package, like com.example.bank");
    }
  }

  private static boolean isIdentifier(String word) {
    return IDENTIFIER.matcher(word).matches() && !KEYWORDS.contains(word);
  }

  /** {@code my-service} gets {@code com.example.myservice}. */
  static String defaultPackage(String name) {
    String word = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    return "com.example." + (isIdentifier(word) ? word : "service" + word);
  }

  String serviceClass() {
    return javaPackage + ".TallyService";
  }

  /**
   * Writes the project and returns its files.
   *
   * @throws IOException if the folder exists and is not empty
   */
  List<Path> writeTo(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      try (Stream<Path> present = Files.list(folder)) {
        if (present.findAny().isPresent()) {
          throw new IOException(folder + " is not empty; name a new folder");
        }
      }
    }
    Files.createDirectories(folder);
    List<Path> written = new ArrayList<>();
    for (String file :
        List.of(
            "pom.xml",
            "README.md",
            ".gitignore",
            "src/main/java/" + packageFolder() + "/Tally.java",
            "src/main/java/" + packageFolder() + "/TallyService.java",
            "src/main/java/" + packageFolder() + "/TallyClient.java",
            "src/main/resources/simplelogger.properties",
            "src/test/java/" + packageFolder() + "/TallyServiceTest.java")) {
      Path target = folder.resolve(file);
      Files.createDirectories(target.getParent());
      String template = target.getFileName().toString().replaceFirst("^\\.", "");
      written.add(Files.writeString(target, text(template), StandardOpenOption.CREATE_NEW));
    }
    return written;
  }

  private String packageFolder() {
    return javaPackage.replace('.', '/');
  }

  private String text(String template) throws IOException {
    try (InputStream in =
        ProjectTemplate.class.getResourceAsStream(
            "/dev/lockstep/cli/new/" + template + ".template")) {
      return new String(Objects.requireNonNull(in, template).readAllBytes(), StandardCharsets.UTF_8)
          .replace("{{name}}", name)
          .replace("{{package}}", javaPackage)
          .replace("{{folder}}", packageFolder())
          .replace("{{version}}", BuildInfo.version());
    }
  }
}
