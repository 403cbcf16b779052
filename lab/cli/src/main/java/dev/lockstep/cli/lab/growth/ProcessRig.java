package dev.lockstep.cli.lab.growth;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.growth.Rig;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The {@link Rig} of real processes. */
@NullMarked
final class ProcessRig implements Rig, AutoCloseable {
  private static final int BASE_PORT = 23_400;
  private static final int PORTS_PER_GROUP = 50;
  private static final int IN_FLIGHT = 64;
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** An item's figure is the least of so many rounds, of which the first ones warm it up. */
  private static final int ROUNDS = 3;

  private static final Duration QUIET_LOOK = Duration.ofMillis(50);
  private static final int QUIET_LOOKS = 200;

  private static final int DELAYS = 15;
  private static final long IDLE_MILLIS = 30;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Programs programs;
  private final GrowthTable table;
  private final Consumer<String> progress;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private @Nullable ServiceProxy proxy;
  private String token = "";
  private int groups;
  private int number;

  ProcessRig(Programs programs, GrowthTable table, Consumer<String> progress) {
    this.programs = programs;
    this.table = table;
    this.progress = progress;
  }

  @Override
  public Path folder() {
    return programs.folder();
  }

  @Override
  public String lockstep(String line) throws IOException, InterruptedException {
    return programs.run(line);
  }

  @Override
  public void init(String line) throws IOException, InterruptedException {
    lockstep(line + " --base-port=" + (BASE_PORT + PORTS_PER_GROUP * groups++));
  }

  @Override
  public void down() throws IOException, InterruptedException {
    close();
    lockstep("down g");
  }

  @Override
  public ServiceProxy proxy() throws IOException {
    if (proxy == null) {
      proxy = ClientFolders.connect(ClientFolders.open(folder().resolve("g")), TIMEOUT);
    }
    return proxy;
  }

  @Override
  public int gateway(String command) throws IOException, InterruptedException {
    return programs.gateway(command);
  }

  @Override
  public HttpRequest.Builder request(String path) throws IOException, InterruptedException {
    int port = gateway("gateway g");
    if (token.isEmpty()) {
      token = Files.readString(folder().resolve("g/client/gateway.token")).strip();
    }
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .header("Authorization", "Bearer " + token)
        .header("Content-Type", "application/json");
  }

  @Override
  public CompletableFuture<?> http(String method, String path, String body)
      throws IOException, InterruptedException {
    return http.sendAsync(
            request(path).method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
            HttpResponse.BodyHandlers.ofString())
        .thenAccept(response -> {
          if (response.statusCode() >= 300) {
            throw new IllegalStateException(path + ": " + response.body().strip());
          }
        });
  }

  @Override
  public void all(int from, int to, Call call) throws Exception {
    pipeline(made -> from + made < to, made -> call.start(from + made));
  }

  /** Returns how many calls it has made. */
  private static int pipeline(IntPredicate goesOn, Call call) throws Exception {
    Deque<CompletableFuture<?>> open = new ArrayDeque<>();
    int made = 0;
    while (goesOn.test(made)) {
      open.add(call.start(made++));
      if (open.size() == IN_FLIGHT) {
        await(open.remove());
      }
    }
    for (CompletableFuture<?> rest : open) {
      await(rest);
    }
    return made;
  }

  private static void await(CompletableFuture<?> call) throws Exception {
    call.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Override
  public void calls(String item, Via via, Call call) throws Exception {
    measure(
        item,
        via,
        () -> {},
        () -> {
          long start = System.nanoTime();
          return pipeline(
              made -> System.nanoTime() - start < ROUND_NANOS, made -> call.start(number++));
        });
  }

  @Override
  public void steps(String item, Via via, int count, Step prepare, Step step) throws Exception {
    measure(
        item,
        via,
        prepare,
        () -> {
          step.run();
          return count;
        });
  }

  private void measure(String item, Via via, Step prepare, Callable<Integer> round)
      throws Exception {
    progress.accept(item);
    awaitQuiet();
    double least = Double.MAX_VALUE;
    for (int i = 0; i < (via == Via.COMMAND ? 1 : ROUNDS); i++) {
      prepare.run();
      Usage before = usage(via);
      int count = round.call();
      least = Math.min(least, usage(via).nanosSince(before) / 1e3 / count);
    }
    add(item, via, false, least);
  }

  /** Compactions and checkpoints that an earlier item has caused must not count for the next. */
  private void awaitQuiet() throws IOException, InterruptedException {
    for (int i = 0; i < QUIET_LOOKS; i++) {
      Usage before = new Usage(programs.servers());
      Thread.sleep(QUIET_LOOK);
      if (new Usage(programs.servers()).nanosSince(before) < QUIET_LOOK.toNanos() / 4) {
        return;
      }
    }
  }

  @Override
  public void delay(String item, Via via, Call call) throws Exception {
    progress.accept(item);
    long[] nanos = new long[DELAYS];
    for (int i = 0; i < DELAYS; i++) {
      Thread.sleep(IDLE_MILLIS);
      long start = System.nanoTime();
      await(call.start(number++));
      nanos[i] = System.nanoTime() - start;
    }
    Arrays.sort(nanos);
    add(item, via, true, nanos[DELAYS / 2] / 1e3);
  }

  private Usage usage(Via via) throws IOException {
    List<ProcessHandle> counted = programs.servers();
    if (via == Via.JAVA) {
      counted.add(ProcessHandle.current());
    }
    return new Usage(counted);
  }

  private void add(String item, Via via, boolean isDelay, double micros) throws IOException {
    String name =
        switch (via) {
          case JAVA -> "Java";
          case HTTP -> "HTTP";
          case GRPC -> "gRPC";
          case COMMAND -> "command";
        };
    table.add(item, name, isDelay, new GrowthTable.Figure(micros, usage(via).residentMib()));
  }

  @Override
  public void close() {
    if (proxy != null) {
      proxy.close();
      proxy = null;
    }
  }
}
