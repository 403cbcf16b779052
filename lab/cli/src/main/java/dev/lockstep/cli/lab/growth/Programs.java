package dev.lockstep.cli.lab.growth;

import dev.lockstep.cli.Main;
import dev.lockstep.launch.PidFile;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs the launch script in a temporary folder, and ends what that has started. */
@NullMarked
final class Programs implements Closeable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private record Gateway(Process process, int port) {}

  private final Path script = script();
  private final Path folder = Files.createTempDirectory("lockstep-growth-");
  private final Map<String, Gateway> gateways = new ConcurrentHashMap<>();

  Programs() throws IOException {}

  private static Path script() throws IOException {
    Path jar =
        Path.of(
            URI.create(Main.class.getProtectionDomain().getCodeSource().getLocation().toString()));
    return Stream.of("../bin/lockstep", "../../lockstep", "../../../lockstep")
        .map(relative -> jar.resolveSibling(relative).normalize())
        .filter(each -> Files.isRegularFile(each) && Files.isExecutable(each))
        .findFirst()
        .orElseThrow(() -> new IOException("there is no launch script for " + jar));
  }

  Path folder() {
    return folder;
  }

  private Process start(String line, String name) throws IOException {
    List<String> command = new ArrayList<>(List.of(script.toString()));
    command.addAll(List.of(line.split(" ", -1)));
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(folder.resolve(name + ".out").toFile())
            .redirectError(folder.resolve(name + ".err").toFile())
            .start();
    process.getOutputStream().close();
    return process;
  }

  String run(String line) throws IOException, InterruptedException {
    Process process = start(line, "command");
    if (process.waitFor() != 0) {
      throw failure(line, "command");
    }
    return Files.readString(folder.resolve("command.out")).strip();
  }

  private IOException failure(String line, String name) throws IOException {
    String said =
        Files.readString(folder.resolve(name + ".out"))
            + Files.readString(folder.resolve(name + ".err"));
    return new IOException(
        "the benchmark's own 'lockstep %s' %s"
            .formatted(line, said.isBlank() ? "was ended" : "failed: " + said.strip()));
  }

  int gateway(String command) throws IOException, InterruptedException {
    Gateway known = gateways.get(command);
    if (known != null) {
      return known.port;
    }
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    String line = command + " --listen=127.0.0.1:" + port;
    Process process = start(line, "gateway");
    gateways.put(command, new Gateway(process, port));
    for (long end = System.nanoTime() + PATIENCE.toNanos(); !listens(port); Thread.sleep(100)) {
      if (!process.isAlive() || System.nanoTime() - end > 0) {
        throw failure(line, "gateway");
      }
    }
    return port;
  }

  private static boolean listens(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  /** The replicas with what they have started, and the gateways. */
  List<ProcessHandle> servers() throws IOException {
    List<ProcessHandle> all = new ArrayList<>();
    gateways.values().forEach(each -> all.add(each.process.toHandle()));
    try (Stream<Path> groups = Files.list(folder)) {
      for (Path group : groups.filter(Files::isDirectory).toList()) {
        for (int id = 0; Files.exists(group.resolve("replica-" + id)); id++) {
          new PidFile(group.resolve("replica-" + id + "/replica.pid"))
              .process()
              .ifPresent(replica -> {
                all.add(replica);
                replica.descendants().forEach(all::add);
              });
        }
      }
    }
    return all;
  }

  @Override
  public synchronized void close() throws IOException {
    if (Files.exists(folder)) {
      List<ProcessHandle> all = servers();
      all.forEach(ProcessHandle::destroyForcibly);
      all.forEach(each -> each.onExit().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join());
      ProcessCluster.deleteTree(folder);
    }
  }
}
