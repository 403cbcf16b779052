package dev.lockstep.cli.gateway;

import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import dev.lockstep.typed.EventReader;
import dev.lockstep.typed.Sealed;
import dev.lockstep.typed.TypedClient;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A typed service with its collections, events and sealed values, in the growth benchmark. */
@NullMarked
public class TypedScenario implements Scenario {
  private static final int PER_CALL = 100;
  private static final String NAME = "n".repeat(60);

  /** The same with its store on disk. */
  public static final class OnDisk extends TypedScenario {
    /** Made by the service loader. */
    public OnDisk() {
      super("typed-on-disk", " --store=disk");
    }
  }

  private final String name;
  private final String options;
  private int version = 1;

  /** Jobs and timers never use a number twice, as in a real queue. */
  private long firstId;

  /** Made by the service loader. */
  public TypedScenario() {
    this("typed", " --heap=2GiB");
  }

  private TypedScenario(String name, String options) {
    this.name = name;
    this.options = options;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int size() {
    return 50_000;
  }

  @Override
  public void found(Rig rig) throws Exception {
    rig.init("init g --replicas=1 --parameter=lockstep.service-version=1" + options);
    rig.lockstep("up g --service=" + Depot.Service.class.getName());
    rig.lockstep("keyring new-key g");
  }

  private static void inBulk(Rig rig, long from, int count, BiConsumer<Depot, Depot.Span> method)
      throws Exception {
    TypedClient<Depot> client = TypedClient.of(Depot.class, rig.proxy());
    rig.all(
        0,
        (count + PER_CALL - 1) / PER_CALL,
        i -> {
          int done = i * PER_CALL;
          Depot.Span ids = new Depot.Span(from + done, Math.min(PER_CALL, count - done));
          return client.runAsync(depot -> method.accept(depot, ids));
        });
  }

  @Override
  public void resize(Rig rig, int from, int to) throws Exception {
    inBulk(rig, Math.min(from, to), Math.abs(to - from), from < to ? Depot::fill : Depot::clear);
  }

  @Override
  public void measure(Rig rig, int size) throws Exception {
    TypedClient<Depot> client = TypedClient.of(Depot.class, rig.proxy());
    entries(rig, client, size);
    queues(rig, client, size / 10);
    sealed(rig, client);
    events(rig, client);
    rig.command(
        "migration, per entry", size, "view upgrade-service g " + ++version + " --no-replay");
  }

  private static String json(int id) {
    return "{\"id\":" + id + ",\"name\":\"" + NAME + "\",\"price\":1}";
  }

  private static void entries(Rig rig, TypedClient<Depot> client, int size) throws Exception {
    rig.calls(
        "write",
        Rig.Via.JAVA,
        i -> client.runAsync(depot -> depot.put(new Depot.Item(Rig.spread(i, size), NAME, i))));
    rig.calls("read", Rig.Via.JAVA, i -> client.callAsync(depot -> depot.get(Rig.spread(i, size))));
    rig.calls(
        "page of 100",
        Rig.Via.JAVA,
        i -> client.callAsync(depot -> depot.page(Rig.spread(i, size))));
    rig.calls(
        "write", Rig.Via.HTTP, i -> rig.http("POST", "/v1/service/put", json(Rig.spread(i, size))));
    rig.calls(
        "read",
        Rig.Via.HTTP,
        i -> rig.http("POST", "/v1/service/get", Integer.toString(Rig.spread(i, size))));
    rig.command("read", 1, "call g get 1");
    Path rows = Files.createTempFile(rig.folder(), "rows", ".jsonl");
    Files.write(rows, IntStream.range(0, size / 10).mapToObj(TypedScenario::json).toList());
    rig.command("load, per row", size / 10, "call g put --from=" + rows.getFileName());
  }

  private void queues(Rig rig, TypedClient<Depot> client, int count) throws Exception {
    Rig.Step enqueue = () -> inBulk(rig, firstId += count, count, Depot::enqueue);
    rig.steps(
        "job, by its key",
        Rig.Via.JAVA,
        count,
        enqueue,
        () -> rig.all(0, count, i -> client.runAsync(depot -> depot.drop(firstId + i))));
    rig.steps(
        "job, the first",
        Rig.Via.JAVA,
        count,
        enqueue,
        () -> rig.all(0, count, i -> client.runAsync(Depot::take)));
    rig.steps(
        "timer, cancelled",
        Rig.Via.JAVA,
        count,
        () -> inBulk(rig, firstId += count, count, Depot::plan),
        () -> rig.all(0, count, i -> client.runAsync(depot -> depot.cancel(firstId + i))));
    rig.steps(
        "timer, set and fired",
        Rig.Via.JAVA,
        count,
        () -> firstId += count,
        () -> {
          inBulk(rig, firstId, count, Depot::ring);
          while (client.service().lastRung() != firstId + count - 1) {
            Thread.sleep(1);
          }
        });
  }

  private static void sealed(Rig rig, TypedClient<Depot> client) throws Exception {
    rig.calls(
        "sealed for organisations",
        Rig.Via.JAVA,
        i -> client.runAsync(depot -> depot.confide(Sealed.forOrganisations(NAME))));
    rig.calls("opened for organisations", Rig.Via.JAVA, i -> client.callAsync(Depot::confided));
    rig.calls(
        "sealed for a subject",
        Rig.Via.JAVA,
        i -> client.runAsync(depot -> depot.confide(Sealed.forSubject(NAME, "s"))));
    rig.calls("opened for a subject", Rig.Via.JAVA, i -> client.callAsync(Depot::confided));
    rig.calls(
        "sealed for a subject",
        Rig.Via.HTTP,
        i -> rig.http("POST", "/v1/service/confide", "{\"subject\":\"s\",\"value\":\"v\"}"));
  }

  private static void events(Rig rig, TypedClient<Depot> client) throws Exception {
    Rig.Call announce = i -> client.callAsync(depot -> depot.announce(NAME));
    rig.calls("event", Rig.Via.JAVA, announce);
    rig.delay("write", Rig.Via.JAVA, announce);

    EventReader<String> reader = EventReader.of("news", String.class, rig.proxy());
    long last = client.service().announce(NAME);
    arrivals(rig, Rig.Via.JAVA, announce, seen -> reader.follow(last, event -> seen.run()));

    HttpRequest stream =
        rig.request("/v1/events/news/stream?after=" + client.service().announce(NAME)).build();
    try (Stream<String> lines =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .build()
            .send(stream, HttpResponse.BodyHandlers.ofLines())
            .body()) {
      arrivals(
          rig,
          Rig.Via.HTTP,
          announce,
          seen -> lines.filter(line -> line.startsWith("data:")).forEach(line -> seen.run()));
    }
  }

  private interface Follower {
    void follow(Runnable onEvent) throws InterruptedException;
  }

  private static void arrivals(Rig rig, Rig.Via via, Rig.Call announce, Follower follower)
      throws Exception {
    BlockingQueue<CompletableFuture<Boolean>> awaited = new LinkedBlockingQueue<>();
    FutureTask<Boolean> following =
        new FutureTask<>(() -> {
          follower.follow(() -> awaited.remove().complete(true));
          return true;
        });
    Thread thread = new Thread(following, "follower");
    thread.setDaemon(true);
    thread.start();
    try {
      rig.delay(
          "event to a follower",
          via,
          i -> {
            CompletableFuture<Boolean> arrived = new CompletableFuture<>();
            awaited.add(arrived);
            return announce.start(i).thenCompose(position -> arrived);
          });
    } finally {
      following.cancel(true);
    }
  }
}
