package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.OutsideProgram;
import java.io.File;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The clients that OpenAPI Generator makes call a typed service as they are. */
@Tag("release")
class GeneratedClientsTest extends GroupTest {
  private static final String GENERATOR = System.getProperty("openapi.generator");

  private RunningGateway gateway;

  @BeforeEach
  void serveTheShop() throws Exception {
    assumeTrue(GENERATOR != null, "-Dopenapi.generator does not name the jar of OpenAPI Generator");
    group.init("--replicas 1");
    group.ok("up @g --service " + Shop.Service.class.getName());
    gateway = RunningGateway.of(group, "@g");
    Files.writeString(group.path("api.json"), gateway.call("GET", "/openapi.json", null).body());
  }

  @AfterEach
  void stopTheGateway() {
    if (gateway != null) {
      gateway.close();
    }
  }

  private String run(String words, String... more) throws Exception {
    return OutsideProgram.run(
        group.path(""),
        Map.of("PYTHONPATH", "client", "GATEWAY", "" + gateway.address, "TOKEN", gateway.token),
        Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new));
  }

  /** Puts the client into the folder {@code client}, and the program that uses it beside that. */
  private void generate(String options, String program) throws Exception {
    run(
        "java -XX:TieredStopAtLevel=1 -jar",
        Stream.concat(
                Stream.of(GENERATOR),
                Stream.of(("generate -i api.json -o client " + options).split(" ")))
            .toArray(String[]::new));
    try (InputStream source = getClass().getResourceAsStream(program)) {
      Files.copy(source, group.path(program));
    }
  }

  /** The generator's jar has Jackson. The client's other two libraries lie beside it. */
  @Test
  void java() throws Exception {
    generate("-g java --library native", "Shopper.java");
    String libraries =
        String.join(
            File.pathSeparator,
            List.of(
                GENERATOR,
                "" + Path.of(GENERATOR).resolveSibling("jackson-databind-nullable.jar"),
                "" + Path.of(GENERATOR).resolveSibling("jakarta.annotation-api.jar")));
    run("javac -proc:none -d out -sourcepath client/src/main/java Shopper.java -cp", libraries);
    assertThat(run("java -cp", "out" + File.pathSeparator + libraries, "Shopper"))
        .contains("passed");
  }

  @Test
  void python() throws Exception {
    generate("-g python", "shopper.py");
    assertThat(run("python3 shopper.py")).contains("passed");
  }

  @Test
  void typeScript() throws Exception {
    generate("-g typescript-fetch", "shopper.ts");
    run("tsc --strict --target es2022 --module commonjs --outDir out shopper.ts");
    assertThat(run("node out/shopper.js")).contains("passed");
  }
}
