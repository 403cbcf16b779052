package dev.lockstep.typed.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.gate.Finding;
import dev.lockstep.gate.ServiceGate;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gate refuses code that this JVM cannot link, and code that it could not read to the end. */
@Tag("integration")
class UnrunnableCodeTest {
  private static final String SERVICE =
      """
      package shop;
      import dev.lockstep.api.*; import dev.lockstep.typed.*; import java.util.*;
      public final class Bank extends TypedService implements Api {
        public Bank(ServiceHost host) { super(host, Api.class); }
        @Deterministic("it does not make code link") public long call(List<String> names) { %s }
      }
      interface Api { long call(List<String> names); }
      """;

  @TempDir Path folder;

  private void compile(String library, String body) throws IOException {
    Examples.compile(
        folder,
        List.of(
            library(library),
            Files.writeString(folder.resolve("Bank.java"), SERVICE.formatted(body))));
  }

  private Path library(String source) throws IOException {
    return Files.writeString(folder.resolve("Fees.java"), "package shop; " + source);
  }

  private void patch(String name, UnaryOperator<String> change) throws IOException {
    Path file = folder.resolve("shop/" + name + ".class");
    String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
    Files.writeString(file, change.apply(bytes), StandardCharsets.ISO_8859_1);
  }

  private List<Finding> findings() throws Exception {
    try (URLClassLoader loader = Examples.loaderOf(folder)) {
      return ServiceGate.check(loader.loadClass("shop.Bank"));
    }
  }

  private void assertUnlinked(String what) throws Exception {
    assertThat(findings())
        .anyMatch(
            each -> each.isMissingCode() && each.reachesData() && each.text().contains(what), what);
  }

  /** The names have equal lengths, so the class file stays well-formed. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          return names.hashCode() + names.indexOf("a"); | indexOf | indexAt | the method List.indexAt()
          return names.stream().mapToLong(Long::parseLong).sum(); | parseLong | parseLung | Long.parseLung()
          return Math.floorMod(names.size(), 2); | (II)I | (IS)I | the method Math.floorMod()
          return new BitSet(2).size(); | (I)V | (S)V | the method new BitSet()
          return java.math.BigDecimal.TEN.longValue(); | TEN | SIX | the field BigDecimal.SIX
          return names instanceof Deque ? 1 : 0; | util/Deque | util/Dequx | the class java.util.Dequx
          return randomUuid().version(); | randomUuid | randomUlid | the method Bank.randomUlid()
          """)
  void aMemberOfANewerRelease(String body, String name, String newer, String what)
      throws Exception {
    compile("", body);
    assertThat(findings()).isEmpty();
    patch("Bank", bytes -> bytes.replace(name, newer));
    assertUnlinked(what);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class Fees { static long of() { return 1; } } | return Fees.of(); | static long of | long of | Fees.of()
          class Fees { static long of() { return 1; } } | return Fees.of(); | static | private static | Fees.of()
          class Fees { static long of() { return 1; } } | return Fees.of(); | class | interface | Fees.of()
          class Fees { static long rate; } | return Fees.rate; | long | int | the field Fees.rate
          class Fees { long rate; } | return new Fees().rate; | class | abstract class | abstract class Fees
          class Fees { long of() { return 1; } } | return new Fees() {}.of(); | class | final class | Bank$1
          interface Fees { default long of() { return 1; } } | Fees any = new Fees() {}; return any.of(); | default long of() { return 1; } | long of(); | .of()
          """)
  void anotherVersionOfAClass(String library, String body, String old, String now, String what)
      throws Exception {
    compile(library, body);
    assertThat(findings()).isEmpty();
    Examples.compile(folder, List.of(library(library.replace(old, now))));
    assertUnlinked(what);
  }

  @Test
  void aClassFileOfANewerJava() throws Exception {
    compile("class Fees { static long of() { return 1; } }", "return Fees.of();");
    char next = (char) (Runtime.version().feature() + 45);
    patch("Fees", bytes -> bytes.substring(0, 7) + next + bytes.substring(8));
    assertUnlinked("UnsupportedClassVersionError");
  }

  @Test
  void aCallWhoseFailureIsCaughtMayBeMissing() throws Exception {
    compile("", "try { return names.indexOf(\"a\"); } catch (NoSuchMethodError e) { return 0; }");
    patch("Bank", bytes -> bytes.replace("indexOf", "indexAt"));
    assertThat(findings()).isEmpty();
  }

  @Test
  void codeThatExhaustsTheBudgetNeedsConsent() throws Exception {
    // Each load of a variable costs a step for each object that it may hold.
    compile(
        "",
        "List<Object> all = new ArrayList<>();"
            + "all.add(new Object());".repeat(1500)
            + "Object x = all.get(0);"
            + "x = x;".repeat(20_000)
            + "return 0;");
    assertThat(ServiceGate.refusal(findings()).orElseThrow())
        .contains("because of its size, the service was not checked", "--accept-findings");
  }
}
