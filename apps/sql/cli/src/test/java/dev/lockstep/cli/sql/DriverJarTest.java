package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.Commands;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs programs in their own JVMs, with the self-contained jar as their only driver. It needs
 * {@code mvn} on the path, to fetch their libraries.
 */
@Tag("release")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class DriverJarTest {
  private static final Path PROGRAMS = Path.of("src/test/resources/driver-jar").toAbsolutePath();
  private static final String JAVA = System.getProperty("java.home") + "/bin/java";

  private static Path jar;

  @TempDir private static Path libraries;
  @TempDir private Path directory;

  @BeforeAll
  static void findJar() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../driver/target"))) {
      Optional<Path> found = files.filter(file -> file.toString().endsWith("-all.jar")).findAny();
      assumeTrue(found.isPresent(), "'mvn verify' builds the self-contained jar");
      jar = found.get().toAbsolutePath();
    }
  }

  private static String classPath(String profile) throws Exception {
    Path file = libraries.resolve(profile + ".txt");
    if (Files.notExists(file)) {
      Programs.run(
          libraries,
          "mvn",
          "-q",
          "-B",
          "--file=" + PROGRAMS.resolve("libraries.xml"),
          "-P" + profile,
          "dependency:build-classpath",
          "-Dmdep.outputFile=" + file);
    }
    return Files.readString(file).strip() + File.pathSeparator + jar;
  }

  @Test
  void theJarHasNoClassThatAnApplicationCouldAlsoHave() throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      assertThat(file.stream().map(JarEntry::getName).filter(name -> name.endsWith(".class")))
          .contains("dev/lockstep/sql/jdbc/LockstepDriver.class")
          .allMatch(name -> name.matches("(dev/lockstep|org/postgresql)/.*"));
    }
  }

  @Test
  void springBootAndSqllineWork() throws Exception {
    try (SqlProcesses cluster = new SqlProcesses(directory)) {
      cluster.startAll();
      cluster.awaitHealth(() -> false);
      String url = "jdbc:lockstep:" + cluster.replica(0).getParent();
      for (String boot : List.of("boot3", "boot4")) {
        assertThat(runShop(boot, url))
            .contains("Successfully applied 2 migrations", "duplicate refused")
            .contains("read [3, 3.00, 2024-06-02T08:30, gift|a, b, 2024-06-01T12:00:00Z, 1]")
            .doesNotContain("createClob");
        assertThat(runSqlline(url)).contains("Renamed").containsIgnoringCase("purchase");
        String history = "\"flyway_schema_history\"";
        String drop = "drop table purchase, customer, " + history + "; drop sequence purchase_seq";
        assertThat(Commands.run("sql", "shell", url, "-e", drop).err()).isEmpty();
      }
      cluster.assertDatabasesAreEqual();
    }
  }

  private String runShop(String boot, String url) throws Exception {
    Path classes = Files.createDirectories(directory.resolve(boot));
    String source = PROGRAMS.resolve("Shop.java").toString();
    String[] javac = {"-parameters", "-cp", classPath(boot), "-d", classes.toString(), source};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, javac)).isZero();
    return Programs.run(
        directory,
        JAVA,
        "-XX:TieredStopAtLevel=1",
        "-Duser.timezone=Europe/Berlin",
        "-cp",
        String.join(File.pathSeparator, classes.toString(), PROGRAMS.toString(), classPath(boot)),
        "shop.Shop",
        "--spring.jpa.hibernate.ddl-auto=validate",
        "--spring.datasource.url=" + url,
        "--spring.datasource.driver-class-name=dev.lockstep.sql.jdbc.LockstepDriver");
  }

  private String runSqlline(String url) throws Exception {
    Path script = directory.resolve("script.sql");
    Files.writeString(script, "select name from customer;\n!tables\n");
    return Programs.run(
        directory,
        JAVA,
        "-XX:TieredStopAtLevel=1",
        "-Duser.home=" + directory,
        "-cp",
        classPath("sqlline"),
        "sqlline.SqlLine",
        "-u",
        url,
        "-n",
        "",
        "-p",
        "",
        "--maxWidth=200",
        "--run=" + script);
  }
}
