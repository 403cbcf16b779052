package dev.lockstep.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** What an operator installs on test hosts: Lockstep, and the jar of a service. */
final class Installations {
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  static final Path JAR = ROOT.resolve("cli/target/lockstep.jar");
  static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:-UsePerfData";

  private static final String BANK =
      """
      package com.example;
      import dev.lockstep.api.*;
      import static java.nio.charset.StandardCharsets.UTF_8;
      public final class BankService extends StoredService {
        private static final byte[] KEY = {1};
        public BankService(ServiceHost host) { super(host); }
        protected byte[] execute(byte[] command, MessageContext context, SortedStore store) {
          long balance = store.get(KEY) == null ? 0 : Long.parseLong(new String(store.get(KEY), UTF_8));
          if (command.length > 0) {
            long amount = Long.parseLong(new String(command, UTF_8));
            balance += %s;
            store.put(KEY, Long.toString(balance).getBytes(UTF_8));
          }
          return Long.toString(balance).getBytes(UTF_8);
        }
      }
      """;

  private Installations() {}

  /** The folders {@code bin} and {@code lib} of the archive. */
  static void lockstep(Path folder, Path jar) throws Exception {
    Hosts.run(
        Hosts.CLIENT,
        "mkdir -p '%1$s/bin' '%1$s/lib'; cp '%2$s/lockstep' '%1$s/bin'; cp '%3$s' '%1$s/lib/lockstep.jar'"
            .formatted(folder, ROOT, jar));
  }

  /**
   * A bank that adds this expression of {@code amount} to its balance. An empty command reads it.
   */
  static void bank(Path jar, String credit) throws IOException {
    Path work = Files.createTempDirectory(Files.createDirectories(jar.getParent()), "bank");
    Path source = Files.writeString(work.resolve("BankService.java"), BANK.formatted(credit));
    tool("javac", "-proc:none", "-cp", JAR.toString(), "-d", work.toString(), source.toString());
    tool("jar", "--create", "--file", jar.toString(), "-C", work.toString(), "com");
  }

  private static void tool(String name, String... arguments) {
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  static void script(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/bash\n" + text);
    assertThat(file.toFile().setExecutable(true, false)).isTrue();
  }
}
