package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ServiceCodeTest {
  @TempDir Path folder;

  private static void tool(String name, Object... arguments) {
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, words))
        .isZero();
  }

  private Path build(int rule, int unrelated) throws IOException {
    Path classes = Files.createTempDirectory(folder, "classes");
    String source =
        "package com.acme; class Shop { Rule rule; } class Rule { int x = %d; } class Web { int x = %d; }";
    tool(
        "javac",
        "-proc:none",
        "-d",
        classes,
        Files.writeString(folder.resolve("Shop.java"), source.formatted(rule, unrelated)));
    return classes;
  }

  private Path jar(Path classes) throws IOException {
    Path jar = Files.createTempDirectory(folder, "jar").resolve("shop.jar");
    tool("jar", "cf", jar, "-C", classes, ".");
    return jar;
  }

  private static long alone(Path place) throws Exception {
    try (URLClassLoader loader = new URLClassLoader(new URL[] {place.toUri().toURL()})) {
      return ServiceCode.of(loader.loadClass("com.acme.Shop"));
    }
  }

  private static long embedded(Path classes) throws Exception {
    byte[] shop = Files.readAllBytes(classes.resolve("com/acme/Shop.class"));
    try (URLClassLoader program = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      return ServiceCode.of(
          new ClassLoader(program) {
            final Class<?> type = defineClass(null, shop, 0, shop.length);
          }.type);
    }
  }

  @Test
  void aClassPathCountsByItsContentWithoutLockstep() throws Exception {
    Path classes = build(1, 1);
    long first = alone(classes);
    assertThat(alone(build(2, 1))).isNotEqualTo(first);
    Files.writeString(
        Files.createDirectories(classes.resolve("dev/lockstep")).resolve("New.class"), "new");
    assertThat(alone(jar(classes))).isEqualTo(first);
    Files.writeString(classes.resolve("notes.txt"), "text");
    assertThat(alone(classes)).isEqualTo(first);
    assertThat(alone(jar(classes))).isNotEqualTo(first);
  }

  @Test
  void theLibrariesThatAManifestNamesCount() throws Exception {
    Path jar = folder.resolve("shop.jar");
    Path manifest =
        Files.writeString(
            folder.resolve("manifest"), "Class-Path: shop.jar lib/rules.jar gone.jar\n");
    tool("jar", "cfm", jar, manifest, "-C", build(1, 1), "com/acme/Shop.class");
    Path library = Files.createDirectory(folder.resolve("lib")).resolve("rules.jar");
    tool("jar", "cf", library, "-C", build(1, 1), "com/acme/Rule.class");
    long first = alone(jar);
    tool("jar", "cf", library, "-C", build(2, 1), "com/acme/Rule.class");
    assertThat(alone(jar)).isNotEqualTo(first);
  }

  @Test
  void anEmbeddedServiceCountsByTheClassesThatItReaches() throws Exception {
    assertThat(embedded(build(1, 1)))
        .isEqualTo(embedded(build(1, 2)))
        .isNotEqualTo(embedded(build(2, 1)));
  }
}
