package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code lockstep} starts Java as it was asked to; here with a Java that only talks. */
class LaunchScriptTest {
  @TempDir private Path folder;

  @BeforeEach
  void install() throws IOException {
    Files.copy(Path.of("..", "lockstep"), folder.resolve("lockstep"));
    Files.createFile(folder.resolve("pom.xml"));
    Path jar = Files.createDirectories(folder.resolve("cli/target")).resolve("lockstep.jar");
    Files.createFile(jar);
    Files.setLastModifiedTime(jar, FileTime.from(Instant.now().plusSeconds(60))); // built
    Path java = Files.createDirectories(folder.resolve("java/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\necho \"$LC_ALL\"\nprintf '%s\\n' \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.writeString(folder.resolve("java/release"), "JAVA_VERSION=\"25.0.1\"\n");
  }

  private List<String> started(Map<String, String> environment) throws Exception {
    return started("status", environment);
  }

  private List<String> started(String command, Map<String, String> environment) throws Exception {
    return started(folder.resolve("lockstep"), command, environment);
  }

  private List<String> started(Path file, String command, Map<String, String> environment)
      throws Exception {
    ProcessBuilder script = new ProcessBuilder("bash", file.toString()).redirectErrorStream(true);
    script.command().addAll(List.of(command.split(" ")));
    script.command().add("two words");
    script.directory(folder.toFile());
    script.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPT(ION)?S"));
    script.environment().put("JAVA_HOME", folder.resolve("java").toString());
    script.environment().putAll(environment);
    Process process = script.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said.lines().toList();
  }

  @Test
  void inTheArchiveItRunsTheJarBesideItAndWritesNothingThere() throws Exception {
    Path home = folder.toRealPath().resolve("an archive");
    Path script = Files.createDirectories(home.resolve("bin")).resolve("lockstep");
    Files.copy(folder.resolve("lockstep"), script);
    Path jar = Files.createFile(Files.createDirectory(home.resolve("lib")).resolve("lockstep.jar"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), script);
    Path cache = folder.resolve("cache");

    assertThat(started(link, "up", Map.of("XDG_CACHE_HOME", cache.toString())))
        .containsAll(ProcessCluster.COMPILERS)
        .endsWith("-jar", jar.toString(), "up", "two words");
    assertThat(cache.resolve("lockstep")).isNotEmptyDirectory();
    try (Stream<Path> files = Files.walk(home)) {
      assertThat(files.filter(Files::isRegularFile)).containsExactlyInAnyOrder(script, jar);
    }
  }

  @Test
  void anUnsupportedSystemIsNamed() throws Exception {
    assertThat(started(Map.of("OSTYPE", "msys")).get(0)).contains("(msys) is not supported");
    assertThat(started(Map.of("OSTYPE", "darwin24"))).noneMatch(line -> line.contains("supported"));
  }

  @Test
  void withoutMavenItBuildsWithTheWrapper() throws Exception {
    Path bin = Files.createDirectory(folder.resolve("bin"));
    for (String program : "dirname readlink sed mkdir rm tee touch grep".split(" ")) {
      Files.createSymbolicLink(bin.resolve(program), OutsideProgram.find(program));
    }
    Files.copy(folder.resolve("java/bin/java"), folder.resolve("java/bin/javac"));
    Path jar = folder.resolve("cli/target/lockstep.jar");
    Files.delete(jar);
    Path wrapper = folder.resolve("mvnw");
    Files.writeString(wrapper, "#!/bin/sh\necho \"$@\" >cli/target/lockstep.jar\n");
    assertThat(wrapper.toFile().setExecutable(true)).isTrue();

    assertThat(started(Map.of("PATH", bin.toString()))).endsWith("status", "two words");
    assertThat(jar).content().contains("package");
  }

  @Test
  void theCollectorMayBeChosen() throws Exception {
    assertThat(started(Map.of("LOCKSTEP_JAVA_OPTS", "-Xmx1g")))
        .contains("-XX:+UseParallelGC", "-Xmx1g")
        .endsWith("status", "two words");
    assertThat(started(Map.of("LOCKSTEP_JAVA_OPTS", "-Xmx1g -XX:+UseZGC")))
        .contains("-XX:+UseZGC")
        .doesNotContain("-XX:+UseParallelGC");
  }

  /** A group that was started by hand is as quick and as small as one that is measured. */
  @Test
  void replicasRunAsThoseThatAreMeasured() throws Exception {
    assertThat(started("replica", Map.of()))
        .containsAll(ProcessCluster.COMPILERS)
        .containsAll(ProcessCluster.MEMORY);
  }

  @Test
  void onlyAShortCommandDoesWithoutTheSecondCompiler() throws Exception {
    String[] options = {"-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=5"};
    for (String command : List.of("kv", "status", "call")) {
      assertThat(started(command, Map.of())).contains(options);
    }
    assertThat(started("gateway", Map.of())).doesNotContain(options);
    assertThat(started("kv load", Map.of())).doesNotContain(options);
  }

  @Test
  void onlyAReplicaWithoutADatabaseOutlivesAnOutOfMemoryError() throws Exception {
    String exit = "-XX:+ExitOnOutOfMemoryError";
    Files.createFile(Files.createDirectory(folder.resolve("two words")).resolve("replica.yaml"));
    assertThat(started("status", Map.of())).contains(exit);
    assertThat(started("replica", Map.of())).doesNotContain(exit);
    Files.createFile(folder.resolve("sql.yaml"));
    assertThat(started("replica", Map.of())).contains(exit);
  }

  @Test
  void argumentsAreTextInEveryLocale() throws Exception {
    assertThat(started(Map.of("LC_ALL", "C"))).startsWith("C.UTF-8");
    assertThat(started(Map.of("LC_ALL", "POSIX"))).startsWith("C.UTF-8");
  }

  @Test
  void aReplicaGetsTheOptionsThatItsFolderRemembers() throws Exception {
    Path replica = Files.createDirectory(folder.resolve("two words"));
    Files.createFile(replica.resolve("replica.yaml"));
    Files.writeString(replica.resolve("java-options"), "# -Dno\n\n-XX:+UseZGC -Xmx80m\r\n-Da=b");

    assertThat(started("replica", Map.of()))
        .contains("-XX:+UseZGC", "-Xmx80m", "-Da=b")
        .doesNotContain("-XX:+UseParallelGC", "-Xms96m", "-Dno");
    assertThat(started("replica", Map.of("LOCKSTEP_JAVA_OPTS", "-Dc=d")))
        .contains("-Xmx80m", "-Dc=d")
        .doesNotContain("-Da=b");
    assertThat(started("replica", Map.of("LOCKSTEP_JAVA_OPTS", "-XX:MaxRAMPercentage=60")))
        .doesNotContain("-Xmx80m");
    assertThat(started("replica", Map.of("JAVA_TOOL_OPTIONS", "-Xmx1g"))).doesNotContain("-Xmx80m");
    assertThat(started("log", Map.of())).doesNotContain("-Xmx80m");
  }
}
