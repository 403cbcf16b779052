import dev.lockstep.api.ServiceHost;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.Timers;
import dev.lockstep.typed.TypedService;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The service of the fixture "call", which keeps it as compiled against its release. */
public interface Till {
  record Alarm(String name, Duration after) {}

  record AlarmState(Instant now, Optional<Instant> due, long rings) {}

  /** Returns the new total. */
  long add(long amount);

  /** Returns when it is due. */
  Instant set(Alarm alarm);

  /** Ordered, so that overdue timers fire first. */
  AlarmState alarm(String name);

  final class Service extends TypedService implements Till {
    private final StoredMap<String, Long> sums = map("sums", String.class, Long.class);
    private final Timers<String> alarms = timers("alarms", String.class, name -> addTo(name, 1));

    public Service(ServiceHost host) {
      super(host, Till.class);
    }

    @Override
    public long add(long amount) {
      return addTo("total", amount);
    }

    @Override
    public Instant set(Alarm alarm) {
      Instant due = now().plus(alarm.after());
      alarms.set(alarm.name(), due);
      return due;
    }

    @Override
    public AlarmState alarm(String name) {
      return new AlarmState(now(), alarms.get(name), sums.get(name).orElse(0L));
    }

    private long addTo(String name, long amount) {
      long sum = sums.get(name).orElse(0L) + amount;
      sums.put(name, sum);
      return sum;
    }
  }
}
