package dev.lockstep.cli.gateway;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.typed.Read;
import dev.lockstep.typed.Since;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.Timers;
import dev.lockstep.typed.TypedService;
import java.time.Duration;
import java.time.Instant;

/** A typed service for the gateway's tests. */
@SuppressWarnings("checkstyle:MissingJavadocType")
public interface Bank {
  record Payment(long amount) {}

  long pay(Payment payment);

  /** Pays 100 after this time. */
  void schedule(Duration delay);

  @Read
  long total();

  @Read
  ClientIdentity me();

  @Read
  Instant time();

  @Since(2)
  void reset();

  final class Service extends TypedService implements Bank {
    private final StoredMap<String, Long> totals = map("totals", String.class, Long.class);
    private final Timers<Long> orders =
        timers("orders", Long.class, amount -> pay(new Payment(amount)));

    public Service(ServiceHost host) {
      super(host, Bank.class);
    }

    @Override
    public long pay(Payment payment) {
      totals.put("", Math.addExact(total(), payment.amount()));
      require(payment.amount() > 0, "not-positive", "pay something");
      return total();
    }

    @Override
    public void schedule(Duration delay) {
      orders.set(100L, now().plus(delay));
    }

    @Override
    public long total() {
      return totals.get("").orElse(0L);
    }

    @Override
    public ClientIdentity me() {
      return caller();
    }

    @Override
    public Instant time() {
      return now();
    }

    @Override
    public void reset() {
      totals.remove("");
    }
  }
}
