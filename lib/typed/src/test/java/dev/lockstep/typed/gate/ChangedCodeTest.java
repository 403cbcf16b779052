package dev.lockstep.typed.gate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.lockstep.gate.BuildGate;
import dev.lockstep.replica.ServiceClass;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import dev.lockstep.testsupport.Await;
import dev.lockstep.typed.TypedCalls;
import dev.lockstep.typed.TypedService;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Mistakes in a second edition of a service, and the places that refuse them. */
@Tag("integration")
@Timeout(120)
class ChangedCodeTest {
  private static final String FIRST =
      """
      package shop;
      import dev.lockstep.api.*;
      import dev.lockstep.typed.*;
      public final class Bank extends TypedService implements Api {
        final StoredMap<String, Api.Account> accounts = map("accounts", String.class, Api.Account.class);
        public Bank(ServiceHost host) { super(host, Api.class); }
        public void open(String name) { accounts.put(name, new Api.Account(name, 100 - Fees.of())); }
        public void tick() {}
        public Api.Account get(String name) { return accounts.get(name).orElseThrow(); }
      }
      interface Api {
        record Account(String name, long balance) {}
        void open(String name);
        void tick();
        @Read Account get(String name);
      }
      final class Fees { static long of() { return 0; } }
      """;

  private static final String ACCOUNT = "record Account(String name, long balance) {}";

  @TempDir Path folder;
  private ServiceClass code;

  private Path compile(String source) throws IOException {
    Path classes = Files.createTempDirectory(folder, "classes");
    Examples.compile(classes, List.of(Files.writeString(classes.resolve("Bank.java"), source)));
    return classes;
  }

  private Path deploy(String source) throws Exception {
    Path classes = compile(source);
    code = ServiceClass.of(Examples.loaderOf(classes).loadClass("shop.Bank"));
    return classes;
  }

  private LocalCluster<TypedService> start(int checkpointPeriod) {
    return LocalCluster.<TypedService>hosting(1, 0, host -> code.<TypedService>create(host))
        .withoutTls()
        .checkpointPeriod(checkpointPeriod)
        .onDisk(folder.resolve("data"))
        .start();
  }

  private static String call(LocalCluster<?> cluster, String command) {
    return new String(
        TypedCalls.result(cluster.client().invokeOrdered(command.getBytes(UTF_8))), UTF_8);
  }

  static Stream<Arguments> mistakes() {
    String inRecord = "record Account(String name, long balance) { %s }";
    return Stream.of(
        arguments("a clock", false, "return 0;", "return System.nanoTime();", "System.nanoTime()"),
        arguments("a library's new fee", false, "return 0;", "return 5;", "gives other writes"),
        arguments(
            "a stricter constructor",
            true,
            ACCOUNT,
            inRecord.formatted(
                "public Account { if (name.length() < 6) throw new IllegalArgumentException(); }"),
            "cannot read the entry \"Alice\" of 'accounts'"),
        arguments(
            "a constructor that trims",
            true,
            ACCOUNT,
            inRecord.formatted("public Account { name = name.substring(0, 3); }"),
            "reads the entry \"Alice\" of 'accounts' as another value"),
        arguments(
            "an accessor in another unit",
            true,
            ACCOUNT,
            inRecord.formatted("public long balance() { return balance * 100; }"),
            "as another value"),
        arguments("a renamed field", true, "long balance)", "long cents)", "which this code lacks"),
        arguments("a renamed map", true, "map(\"accounts\"", "map(\"all\"", "does not declare"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  void aStartRefusesItAndTheFirstEditionGoesOn(
      String name, boolean isBeforeCheckpoint, String before, String after, String message)
      throws Exception {
    deploy(FIRST);
    ServiceClass first = code;
    try (LocalCluster<TypedService> cluster = start(isBeforeCheckpoint ? 10 : 1000)) {
      call(cluster, "open \"Alice\"");
      for (int i = 0; isBeforeCheckpoint && i < 40; i++) {
        call(cluster, "tick");
      }
      cluster.kill(0);
      deploy(FIRST.replace(before, after));
      assertThatThrownBy(() -> cluster.restart(0)).hasMessageContaining(message);
      assertThatThrownBy(() -> cluster.restart(0))
          .as("a second time")
          .hasMessageContaining(message);
      code = first;
      cluster.restart(0);
      assertThat(call(cluster, "get \"Alice\"")).isEqualTo("{\"balance\":100,\"name\":\"Alice\"}");
    }
  }

  @Test
  void aReplayThatDiffersIsRefusedUnderTheSameFingerprint() throws Exception {
    String property = "lockstep.test.fee";
    deploy(
        FIRST.replace(
            "static long of() { return 0; }",
            "@Deterministic(\"wrongly\") static long of() { return Long.getLong(\""
                + property
                + "\", 0); }"));
    try (LocalCluster<TypedService> cluster = start(1000)) {
      call(cluster, "open \"Alice\"");
      cluster.kill(0);
      System.setProperty(property, "5");
      assertThatThrownBy(() -> cluster.restart(0))
          .hasMessageContaining("a library or the JDK has changed");
    } finally {
      System.clearProperty(property);
    }
  }

  @Test
  void aFirstStartAndTheTestKitRefuseAMissingClass() throws Exception {
    Files.delete(deploy(FIRST).resolve("shop/Fees.class"));
    String message = "shop/Bank.java:7: the class shop.Fees is not on the class path";
    assertThatThrownBy(() -> start(1000)).hasMessageContaining(message);
    try (TestHost host = new TestHost(Map.of())) {
      assertThatThrownBy(() -> new TestContexts().invoker(code.<TypedService>create(host)))
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining(message);
    }
  }

  @Test
  void whatReachesNoDataFailsABuildAndWarnsInAReplica() throws Exception {
    Path classes =
        deploy(FIRST.replace("tick() {}", "tick() { System.out.println(System.nanoTime()); }"));
    String message = "shop/Bank.java:8: System.nanoTime()";
    try (LocalCluster<TypedService> cluster = start(1000)) {
      awaitWarning(cluster, message);
    }
    build(compile(FIRST));
    assertThatThrownBy(() -> build(classes)).hasMessageContaining(message);
  }

  @Test
  void aRestartTakesItsWarningsFromAFileThatIsWholeAndAboutTheSameCode() throws Exception {
    String timed = FIRST.replace("tick() {}", "tick() { System.out.println(System.nanoTime()); }");
    deploy(timed);
    try (LocalCluster<TypedService> cluster = start(1000)) {
      call(cluster, "open \"Alice\"");
      awaitWarning(cluster, "Bank.java:8");
      Path file;
      try (Stream<Path> all = Files.walk(folder.resolve("data"))) {
        file = all.filter(each -> each.endsWith("gate-findings")).findFirst().orElseThrow();
      }
      String whole = Files.readString(file);

      Files.setLastModifiedTime(file, FileTime.fromMillis(0));
      restartWith(cluster, timed, "Bank.java:8");
      assertThat(Files.getLastModifiedTime(file).toMillis()).as("not written again").isZero();

      for (String damaged : List.of("", whole.substring(0, 65), whole.replace(":8:", ":7:"))) {
        Files.writeString(file, damaged);
        restartWith(cluster, timed, "Bank.java:8");
        assertThat(file).hasContent(whole);
      }
      restartWith(cluster, "\n" + timed, "Bank.java:9");
    }
  }

  private void restartWith(LocalCluster<?> cluster, String source, String warning)
      throws Exception {
    cluster.kill(0);
    deploy(source);
    cluster.restart(0);
    awaitWarning(cluster, warning);
  }

  private static void awaitWarning(LocalCluster<?> cluster, String text) throws Exception {
    Await.until(
        "a warning", () -> cluster.replica(0).status().conditions().toString().contains(text));
  }

  private static void build(Path classes) throws Exception {
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader = Examples.loaderOf(classes)) {
      Thread.currentThread().setContextClassLoader(loader);
      BuildGate.main(new String[] {classes.toString()});
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }
  }
}
