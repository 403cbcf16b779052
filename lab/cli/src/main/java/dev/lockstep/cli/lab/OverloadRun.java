package dev.lockstep.cli.lab;

import dev.lockstep.api.InvocationException;
import dev.lockstep.benchmarks.Overload;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.Main;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.launch.JavaOptions;
import dev.lockstep.launch.JvmLauncher;
import dev.lockstep.launch.PidFile;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.Readiness;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** {@code bench --overload}: starts groups and gateways as an operator does, and overloads them. */
@NullMarked
final class OverloadRun {
  private static final int BASE_PORT = 23_400;
  private static final int LARGE_BYTES = 99_000;
  private static final Pattern READY = Pattern.compile("(listens on|ready at) http");
  private static final long GATEWAY_HEAP = 256L << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** More than a proxy or a gateway takes, so that they have to refuse. */
  private static final int CALLERS = 5000;

  /** The same where each call holds a connection or a large value. */
  private static final int FEW_CALLERS = 1280;

  private final int replicas;
  private final int warmUp;
  private final int seconds;
  private final Consumer<String> progress;
  private final List<Overload.Curve> curves = new ArrayList<>();
  private final Path folder = Files.createTempDirectory("lockstep-overload-");

  OverloadRun(int replicas, int warmUp, int seconds, Consumer<String> progress) throws IOException {
    this.replicas = replicas;
    this.warmUp = warmUp;
    this.seconds = seconds;
    this.progress = progress;
  }

  List<Overload.Curve> run() throws IOException, InterruptedException {
    Thread atExit = new Thread(this::remove, "overload-cleanup");
    Runtime.getRuntime().addShutdownHook(atExit);
    try {
      keyValueStore();
      stopProcesses();
      etcd();
      return curves;
    } finally {
      remove();
      Runtime.getRuntime().removeShutdownHook(atExit);
    }
  }

  private void keyValueStore() throws IOException, InterruptedException {
    Path group = folder.resolve("kv");
    lockstep(
        "init",
        group.toString(),
        "--replicas=" + replicas,
        "--base-port=" + BASE_PORT,
        "--heap=1GiB");
    lockstep("up", group.toString(), "--service=kv");
    List<ProcessHandle> members = processes();
    try (ServiceProxy proxy = ClientFolders.connect(ClientFolders.open(group), TIMEOUT)) {
      KeyValueStore store = new KeyValueStore(proxy);
      for (byte[] value : values()) {
        measure("Java", value, () -> put(store, value), ProcessHandle.current(), members);
      }
    }
    int port = freePort();
    ProcessHandle gateway = gateway(group, port, "gateway");
    String token = Files.readString(group.resolve("client/gateway.token")).strip();
    for (byte[] value : values()) {
      try (HttpPuts puts = new HttpPuts(port, token, value)) {
        measure("HTTP", value, puts::put, gateway, members);
      }
    }
  }

  private void etcd() throws IOException, InterruptedException {
    Path group = folder.resolve("etcd");
    lockstep(
        "etcd",
        "init",
        group.toString(),
        "--replicas=" + replicas,
        "--base-port=" + BASE_PORT,
        "--heap=1GiB",
        "--parameter=etcd.auto-compaction-mode=revision",
        "--parameter=etcd.auto-compaction-retention=100");
    lockstep("up", group.toString());
    List<ProcessHandle> members = processes();
    int port = freePort();
    ProcessHandle gateway = gateway(group, port, "etcd", "gateway");
    for (byte[] value : values()) {
      try (EtcdPuts puts = new EtcdPuts(port, value)) {
        measure("etcd", value, puts::put, gateway, members);
      }
    }
  }

  private static List<byte[]> values() {
    return List.of(new byte[0], new byte[LARGE_BYTES]);
  }

  private static CompletableFuture<Boolean> put(KeyValueStore store, byte[] value) {
    return store
        .putAsync(new byte[] {'k'}, value)
        .thenApply(version -> true)
        .exceptionally(failure -> {
          if (failure.getCause() instanceof InvocationException call
              && call.outcome() == InvocationException.Outcome.BUSY) {
            return false;
          }
          throw new CompletionException(failure);
        });
  }

  private void measure(
      String path,
      byte[] value,
      Supplier<CompletableFuture<Boolean>> call,
      ProcessHandle front,
      List<ProcessHandle> members)
      throws IOException, InterruptedException {
    String name = path + (value.length == 0 ? ", empty" : ", 99 kB");
    progress.accept(name);
    int callers = value.length > 0 || path.equals("HTTP") ? FEW_CALLERS : CALLERS;
    int saturating = callers / (value.length > 0 ? 20 : 4);
    curves.add(
        Overload.measure(
            new Overload.Target(name, call, saturating, callers, front, members), warmUp, seconds));
    if (!front.isAlive() || !members.stream().allMatch(ProcessHandle::isAlive)) {
      throw new IOException("a process has ended under the load '" + name + "'");
    }
  }

  private static void lockstep(String... arguments) throws IOException {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said, true);
    if (Main.commandLine(arguments).setOut(out).setErr(out).execute(arguments) != 0) {
      throw new IOException(said.toString().strip());
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static ProcessHandle gateway(Path group, int port, String... command)
      throws IOException, InterruptedException {
    Path client = group.resolve("client");
    Path log = client.resolve("gateway.log");
    JavaOptions.ofHeap(GATEWAY_HEAP).write(client);
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of(client.toString(), "--listen=127.0.0.1:" + port));
    ProcessHandle process =
        new JvmLauncher(Main.class)
            .start(
                new ProcessSpec(
                    "gateway",
                    client,
                    arguments,
                    client.resolve("gateway.pid"),
                    log,
                    any -> new Readiness(Readiness.State.READY, "runs")));
    for (long end = System.nanoTime() + 2 * TIMEOUT.toNanos();
        !READY.matcher(Files.readString(log)).find();
        Thread.sleep(100)) {
      if (!process.isAlive() || System.nanoTime() - end > 0) {
        throw new IOException("the gateway does not start: " + Files.readString(log).strip());
      }
    }
    return process;
  }

  /** The replicas and the gateways that run. */
  private List<ProcessHandle> processes() throws IOException {
    List<ProcessHandle> running = new ArrayList<>();
    for (Path group : List.of(folder.resolve("kv"), folder.resolve("etcd"))) {
      new PidFile(group.resolve("client/gateway.pid")).process().ifPresent(running::add);
      for (int id = 0; id < replicas; id++) {
        new PidFile(group.resolve("replica-" + id + "/replica.pid"))
            .process()
            .ifPresent(running::add);
      }
    }
    return running;
  }

  private void stopProcesses() throws IOException {
    List<ProcessHandle> all = processes();
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(each -> each.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join());
  }

  private void remove() {
    try {
      stopProcesses();
      ProcessCluster.deleteTree(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(folder + " cannot be removed", e);
    }
  }
}
