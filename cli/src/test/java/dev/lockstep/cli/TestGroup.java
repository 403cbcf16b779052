package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A cluster folder whose commands and replicas all run in this JVM, with real sockets and files.
 * Command lines are split at spaces, and {@code @} stands for the test's folder: the cluster is
 * {@code @g}. Everything that is logged goes to {@link #log}.
 */
final class TestGroup implements AutoCloseable {
  private static final int PORTS = 200;
  private static final int FIRST_PORT = Integer.getInteger("lockstep.test.ports", 10_000);
  private static final int PORT_RANGE = 2_000;

  private final Path root;
  private final int basePort;
  private final ThreadLauncher launcher = new ThreadLauncher();
  private final Logger logger = (Logger) LoggerFactory.getLogger("dev.lockstep");
  private final FileAppender<ILoggingEvent> appender = new FileAppender<>();

  TestGroup(Path root) throws IOException {
    this.root = root;
    basePort = freePorts();
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(logger.getLoggerContext());
    encoder.setPattern("%d{HH:mm:ss.SSS} %level %msg%n");
    encoder.start();
    appender.setContext(logger.getLoggerContext());
    appender.setEncoder(encoder);
    appender.setFile(log().toString());
    appender.start();
    logger.addAppender(appender);
    logger.setAdditive(false);
  }

  private static int freePorts() throws IOException {
    for (int tries = 0; tries < 100; tries++) {
      int base = ThreadLocalRandom.current().nextInt(FIRST_PORT, FIRST_PORT + PORT_RANGE - PORTS);
      if (areFree(base)) {
        return base;
      }
    }
    throw new IOException("no free ports");
  }

  private static boolean areFree(int base) {
    for (int port = base; port < base + PORTS; port++) {
      try {
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      } catch (IOException e) {
        return false;
      }
    }
    return true;
  }

  int basePort() {
    return basePort;
  }

  Path path(String name) {
    return root.resolve(name);
  }

  Path log() {
    return path("all.log");
  }

  /** Makes the cluster {@code @g}. */
  void init(String options) {
    ok("init @g --base-port " + basePort + " " + options);
  }

  Commands.Output run(String line) {
    return Commands.run(arguments(line).toArray(String[]::new));
  }

  /** The words of a command line, with the test's folder in place of each {@code @}. */
  List<String> arguments(String line) {
    return Stream.of(line.strip().split(" +")).map(word -> word.replace("@", root + "/")).toList();
  }

  /** Runs a command that must succeed, and returns what it printed. */
  String ok(String line) {
    Commands.Output done = run(line);
    assertThat(done.code()).as("%s%n%s%s", line, done.out(), done.err()).isZero();
    return done.out();
  }

  /** Runs a command that must be refused with one line, and returns that line. */
  String refused(String line) {
    Commands.Output done = run(line);
    assertThat(done.code())
        .as("%s%n%s%s", line, done.out(), done.err())
        .isNotIn(0, Main.INTERNAL_ERROR);
    assertThat(done.err()).as("%s%n%s", line, done.out()).hasLineCount(1);
    return done.err();
  }

  JsonNode json(String line) throws IOException {
    return new ObjectMapper().readTree(run(line + " --json").out());
  }

  /** Copies a file or a folder with its permissions; a file replaces an existing one. */
  void copy(String from, String to) throws IOException {
    try (Stream<Path> files = Files.walk(path(from))) {
      for (Path file : files.toList()) {
        Path copy = path(to).resolve(path(from).relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(
            file, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /** Deletes files and folders. */
  void delete(String... names) throws IOException {
    for (String name : names) {
      try (Stream<Path> files = Files.walk(path(name))) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  void edit(String file, UnaryOperator<String> change) throws IOException {
    Files.writeString(path(file), change.apply(Files.readString(path(file))));
  }

  /** Reads a proposal in an owner's folder, signs it there, and returns what was shown. */
  String approve(String folder, String file) {
    String hash =
        ok("view " + folder + " approve --dry-run " + file).split("Hash: ")[1].split("\\s")[0];
    return ok("view %s approve %s --expect %s".formatted(folder, file, hash));
  }

  /** Makes a folder that stands for another machine, and moves one replica there. */
  void moveToMachine(int replica, String machine) throws IOException {
    Path folder = Files.createDirectory(path(machine));
    Files.copy(path("g/cluster.yaml"), folder.resolve("cluster.yaml"));
    Files.move(path("g/replica-" + replica), folder.resolve("replica-" + replica));
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.call()) {
      assertThat(System.nanoTime() - deadline).as(what).isNegative();
      Thread.sleep(50);
    }
  }

  @Override
  public void close() {
    launcher.close();
    logger.setAdditive(true);
    logger.setLevel(null);
    logger.detachAppender(appender);
    appender.stop();
  }
}
