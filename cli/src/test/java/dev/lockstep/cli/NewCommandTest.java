package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(300)
@Tag("integration")
class NewCommandTest {
  @TempDir private Path folder;

  private Path project(String name) {
    Path project = folder.resolve(name);
    assertThat(Commands.run("new", project.toString()).err()).isEmpty();
    return project;
  }

  @Test
  void theProjectCompilesItsTestsPassAndItsServiceGetsItsParameters() throws Exception {
    Path classes = compile(project("my-service"));
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
      Class<?> test = loader.loadClass("com.example.myservice.TallyServiceTest");
      Constructor<?> constructor = test.getDeclaredConstructor();
      constructor.setAccessible(true);
      List<Method> methods =
          Stream.of(test.getDeclaredMethods())
              .filter(each -> each.isAnnotationPresent(Test.class))
              .toList();
      assertThat(methods).hasSize(2);
      for (Method method : methods) {
        method.setAccessible(true);
        method.invoke(constructor.newInstance());
      }
    }
    try (TestGroup group = new TestGroup(folder)) {
      group.init("--replicas 1 --parameter max-names=0");
      group.ok("up @g --service com.example.myservice.TallyService --classpath " + classes);
      try (ServiceProxy proxy =
          ServiceProxy.builder(ClientDirectory.open(group.path("g/client"))).build()) {
        assertThat(
                proxy.invokeOrdered(
                    "add {\"name\":\"a\",\"amount\":1}".getBytes(StandardCharsets.UTF_8)))
            .asString()
            .isEqualTo("refused too-many-names max-names is 0");
      }
    }
  }

  private Path compile(Path project) throws IOException {
    Path classes = Files.createDirectory(folder.resolve("classes"));
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                System.getProperty("java.class.path")));
    try (Stream<Path> files = Files.walk(project)) {
      files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
    return classes;
  }

  @Test
  void theProjectNamesThisVersion() throws IOException {
    String version =
        Pattern.compile("<version>(.*)</version>")
            .matcher(Files.readString(Path.of("..", "pom.xml")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    assertThat(project("a").resolve("pom.xml"))
        .content()
        .contains("<lockstep.version>" + version + "<")
        .doesNotContain("{{");
  }

  @Test
  void noStepRunsAReplicaFromFilesThatABuildOverwrites() throws IOException {
    String said = Commands.run("new", folder.resolve("a").toString()).out();
    for (String steps : List.of(said, Files.readString(folder.resolve("a/README.md")))) {
      assertThat(steps).contains("--classpath cluster/").doesNotContain("--classpath target");
    }
  }

  /** Otherwise Java prints four warnings at each start of the client. */
  @Test
  void theClientsJarMayLoadNativeLibraries() {
    assertThat(project("a").resolve("pom.xml"))
        .content()
        .contains("<Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>");
  }

  @ParameterizedTest
  @CsvSource({"My.Bank_2, mybank2", "2pc, service2pc", "class, serviceclass"})
  void anyNameGivesAValidPackage(String name, String last) {
    assertThat(project(name).resolve("src/main/java/com/example/" + last)).isNotEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "a<b, com.x, folder's name",
    "a, com..x, --package",
    "a, com.new, --package",
    "a, java.x, --package",
    "a, ../x, --package"
  })
  void aBadNameWritesNothing(String name, String javaPackage, String message) {
    Commands.Output result =
        Commands.run("new", folder.resolve(name).toString(), "--package", javaPackage);
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err()).contains(message).hasLineCount(1);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aFolderWithFilesIsLeftAlone() throws IOException {
    Files.writeString(folder.resolve("notes"), "");
    assertThat(Commands.run("new", folder.toString()).err()).contains("is not empty");
    assertThat(folder.resolve("pom.xml")).doesNotExist();
  }
}
