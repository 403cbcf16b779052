package dev.lockstep.cli.gateway;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.typed.EventLog;
import dev.lockstep.typed.Read;
import dev.lockstep.typed.Sealed;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.Timers;
import dev.lockstep.typed.TypedService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** The typed service of the growth benchmark. */
@NullMarked
public interface Depot {
  /** An entry. */
  record Item(long id, String name, long price) {}

  /** A run of numbers. */
  record Span(long from, int count) {}

  void put(Item item);

  @Read
  Optional<Item> get(long id);

  @Read
  List<Item> page(long after);

  void fill(Span ids);

  void clear(Span ids);

  void enqueue(Span ids);

  void take();

  void drop(long id);

  /** Sets timers for the distant future. */
  void plan(Span ids);

  void cancel(long id);

  /** Sets timers that are due. */
  void ring(Span ids);

  /**
   * The timer that has fired last. Asking for a timer itself would fire it ahead of the others. As
   * a command, this also has the next portion fired.
   */
  long lastRung();

  long announce(String text);

  /** Keeps the value in place of the last one. */
  void confide(Sealed<String> value);

  @Read
  Sealed<String> confided();

  /** Each version after the first rewrites all items. */
  final class Service extends TypedService implements Depot {
    private final StoredMap<Long, Item> items = map("items", Long.class, Item.class);
    private final StoredMap<Long, Long> jobs = map("jobs", Long.class, Long.class);
    private final StoredMap<Long, Secret> secrets = map("secrets", Long.class, Secret.class);
    private final StoredMap<Long, Long> rung = map("rung", Long.class, Long.class);
    private final Timers<Long> timers = timers("timers", Long.class, id -> rung.put(0L, id));
    private final EventLog<String> news = eventLog("news", String.class, 10_000, any -> true);

    record Secret(Sealed<String> value) {}

    public Service(ServiceHost host) {
      super(host, Depot.class);
    }

    private static LongStream of(Span ids) {
      return LongStream.range(ids.from(), ids.from() + ids.count());
    }

    @Override
    public int version() {
      return 5;
    }

    @Override
    protected void migrate(int version) {
      for (List<Item> page = page(-1);
          !page.isEmpty();
          page = page(page.get(page.size() - 1).id())) {
        page.forEach(item -> put(new Item(item.id(), item.name(), version)));
      }
    }

    @Override
    public void put(Item item) {
      items.put(item.id(), item);
    }

    @Override
    public Optional<Item> get(long id) {
      return items.get(id);
    }

    @Override
    public List<Item> page(long after) {
      return List.copyOf(items.after(after, 100).values());
    }

    @Override
    public void fill(Span ids) {
      of(ids).forEach(id -> put(new Item(id, "n".repeat(60), 0)));
    }

    @Override
    public void clear(Span ids) {
      of(ids).forEach(items::remove);
    }

    @Override
    public void enqueue(Span ids) {
      of(ids).forEach(id -> jobs.put(id, id));
    }

    @Override
    public void take() {
      jobs.first(1).keySet().forEach(jobs::remove);
    }

    @Override
    public void drop(long id) {
      jobs.remove(id);
    }

    @Override
    public void plan(Span ids) {
      of(ids).forEach(id -> timers.set(id, now().plus(Duration.ofDays(1))));
    }

    @Override
    public void cancel(long id) {
      timers.cancel(id);
    }

    @Override
    public void ring(Span ids) {
      of(ids).forEach(id -> timers.set(id, now()));
    }

    @Override
    public long lastRung() {
      return rung.get(0L).orElse(-1L);
    }

    @Override
    public long announce(String text) {
      return news.append(text);
    }

    @Override
    public void confide(Sealed<String> value) {
      secrets.put(0L, new Secret(value));
    }

    @Override
    public Sealed<String> confided() {
      return secrets.get(0L).orElseThrow().value();
    }
  }
}
