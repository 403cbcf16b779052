package dev.lockstep.cli.gateway;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.typed.EventLog;
import dev.lockstep.typed.Param;
import dev.lockstep.typed.Read;
import dev.lockstep.typed.Since;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.TypedService;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A typed service with an event log, and with the types that generated clients find hard. */
@SuppressWarnings("checkstyle:MissingJavadocType")
public interface Shop {
  enum Size {
    SMALL,
    LARGE
  }

  record Item(String name, BigDecimal price, Size size, Optional<Delivery> delivery) {}

  record Delivery(LocalDate day, Instant ordered, Duration window) {}

  record Discount(String name, @Since(2) BigDecimal rate) {}

  sealed interface Payment {
    record Cash(BigDecimal amount) implements Payment {}

    record Card(String number, BigDecimal amount) implements Payment {}
  }

  record Page<T>(List<T> entries, Set<Size> sizes) {}

  UUID add(Item item);

  @Read
  Payment echo(Payment payment);

  @Read
  Page<Payment> repeat(@Param("payment") Payment payment, @Param("sizes") Set<Size> sizes);

  /** Lets nobody read the events from now on. */
  void hide();

  @Read
  Optional<Item> find(UUID id);

  @Read
  List<Item> ofSize(Size size);

  @Read
  Map<String, BigDecimal> prices();

  @Read
  String greet(Optional<String> name);

  @Read
  String shout(String text);

  @Read
  BigDecimal sum(List<BigDecimal> terms);

  @Read
  byte[] logo();

  @Read
  long twice(long number);

  @Read
  BigDecimal rate(Discount discount);

  final class Service extends TypedService implements Shop {
    private final StoredMap<UUID, Item> items = map("items", UUID.class, Item.class);
    private final StoredMap<String, Boolean> flags = map("flags", String.class, Boolean.class);
    private final EventLog<Item> added =
        eventLog("added", Item.class, 3, reader -> !flags.containsKey("hidden"));

    public Service(ServiceHost host) {
      super(host, Shop.class);
    }

    @Override
    public UUID add(Item item) {
      UUID id = randomUuid();
      items.put(id, item);
      added.append(item);
      return id;
    }

    @Override
    public Payment echo(Payment payment) {
      return payment;
    }

    @Override
    public Page<Payment> repeat(Payment payment, Set<Size> sizes) {
      return new Page<>(List.of(payment, payment), sizes);
    }

    @Override
    public void hide() {
      flags.put("hidden", true);
    }

    @Override
    public Optional<Item> find(UUID id) {
      return items.get(id);
    }

    @Override
    public List<Item> ofSize(Size size) {
      return items.first(100).values().stream().filter(item -> item.size() == size).toList();
    }

    @Override
    public Map<String, BigDecimal> prices() {
      return Map.of("tea", new BigDecimal("2.50"));
    }

    @Override
    public String greet(Optional<String> name) {
      return "hello " + name.orElse("you");
    }

    @Override
    public String shout(String text) {
      return text + "!";
    }

    @Override
    public BigDecimal sum(List<BigDecimal> terms) {
      return terms.stream().reduce(BigDecimal.ZERO, BigDecimal::add);
    }

    @Override
    public byte[] logo() {
      return new byte[] {1, -1};
    }

    @Override
    public long twice(long number) {
      return 2 * number;
    }

    @Override
    public BigDecimal rate(Discount discount) {
      return discount.rate();
    }
  }
}
