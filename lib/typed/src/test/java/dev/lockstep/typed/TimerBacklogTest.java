package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.TimedService;
import dev.lockstep.testkit.TestClock;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** More timers are due than one batch fires. */
class TimerBacklogTest {
  private static final int LEASES = 2 * TimerFiring.PER_BATCH + 10;
  private static final int LAST = LEASES - 1;

  interface Leases {
    void grant(int count);

    /** Whether the lease had ended before. */
    boolean renew(int lease);

    boolean cancel(int lease);

    /** Who ended it. */
    String endedBy(int lease);

    void refuse(int lease);

    @Read
    boolean runs(int lease);

    @Read
    long ended();
  }

  static final class Service extends TypedService implements Leases {
    private final StoredMap<Integer, String> ended = map("ended", Integer.class, String.class);
    private final Timers<Integer> ends = timers("ends", Integer.class, this::end);
    private final Topic<Integer> news = topic("news", Integer.class);

    Service(ServiceHost host) {
      super(host, Leases.class);
    }

    private void end(int lease) {
      ended.put(lease, caller().uuid().toString());
      news.push(caller(), lease);
    }

    @Override
    public void grant(int count) {
      for (int lease = 0; lease < count; lease++) {
        ends.set(lease, now().plusSeconds(10));
      }
    }

    @Override
    public boolean renew(int lease) {
      boolean hadEnded = ended.containsKey(lease);
      ends.set(lease, now().plusSeconds(10));
      return hadEnded;
    }

    @Override
    public boolean cancel(int lease) {
      return ends.cancel(lease);
    }

    @Override
    public String endedBy(int lease) {
      return ends.get(lease).isPresent() ? "" : ended.get(lease).orElseThrow();
    }

    @Override
    public void refuse(int lease) {
      require(ends.get(lease).isPresent(), "closed", "it is over");
    }

    @Override
    public boolean runs(int lease) {
      return ends.get(lease).isPresent();
    }

    @Override
    public long ended() {
      return ended.size();
    }
  }

  private final TestHost host = new TestHost(Map.of());
  private final TestClock clock = new TestClock();
  private final TestContexts contexts = new TestContexts(clock);
  private final List<String> pushed = new ArrayList<>();
  private final Replier.Outbox outbox = (to, message) -> pushed.add(new String(message, UTF_8));
  private Service service = new Service(host);

  @BeforeEach
  void letAllExpire() {
    order("grant " + LEASES);
    clock.advance(Duration.ofSeconds(11));
  }

  @AfterEach
  void close() {
    host.close();
  }

  private void fire(int rules) {
    service.onDeadline(
        TimedService.contextIn(contexts.ordered().batch().withRulesVersion(rules)), outbox);
  }

  private String order(String command) {
    MessageContext context = contexts.ordered();
    byte[] bytes = command.getBytes(UTF_8);
    return new String(
        service.reply(context, bytes, service.executeOrdered(bytes, context), outbox), UTF_8);
  }

  private String read(String query) {
    return new String(service.executeUnordered(query.getBytes(UTF_8), contexts.unordered()), UTF_8);
  }

  @Test
  void eachBatchFiresOnePortionInOrder() {
    long entries = host.store().size();
    for (int expected : new int[] {500, 1000, LEASES}) {
      fire(4);
      assertThat(pushed).hasSize(expected).endsWith("news " + (expected - 1));
    }
    assertThat(service.nextDeadlineMicros()).isEqualTo(TimedService.NEVER);
    assertThat(host.store().size()).as("two shapes and a size").isEqualTo(entries - LEASES + 3);
  }

  @Test
  void earlierRulesFireAllAtOnce() {
    fire(3);
    assertThat(pushed).hasSize(LEASES);
  }

  @Test
  void commandFindsThatTheActionOfItsTimerHasRun() {
    fire(4);
    pushed.clear();
    assertThat(order("renew " + LAST)).isEqualTo("ok true");
    assertThat(order("cancel " + (LAST - 1))).isEqualTo("ok false");
    assertThat(order("endedBy " + (LAST - 2))).contains("00000000-0000-0000-0000-000000000000");
    assertThat(pushed).containsExactly("news " + LAST, "news " + (LAST - 1), "news " + (LAST - 2));
    assertThat(read("runs " + LAST)).isEqualTo("ok true");
    fire(4);
    fire(4);
    assertThat(pushed).hasSize(LEASES - 500).doesNotHaveDuplicates();
  }

  @Test
  void overdueTimerIsOverAlsoAfterARestartAndFiresAfterARefusal() {
    fire(4);
    service = new Service(host);
    service.restore(InputStream.nullInputStream());
    assertThat(read("runs " + LAST)).isEqualTo("ok false");
    assertThat(order("refuse " + LAST)).isEqualTo("refused closed it is over");
    assertThat(read("ended")).isEqualTo("ok 500");
    fire(4);
    fire(4);
    assertThat(pushed).hasSize(LEASES).doesNotHaveDuplicates();
  }

  @Test
  void theTestKitWorksOffTheBacklogAsAnIdleGroupDoes() {
    assertThat(TypedClient.of(Leases.class, contexts.invoker(service)).service().ended())
        .isEqualTo(LEASES);
  }

  @Test
  void timersKeepWhatTheyHaveLeftWhenTheTimeIsSetBack() {
    fire(4);
    order("grant " + 3 * LEASES);
    long due = service.nextDeadlineMicros();
    long back = 1_000_000;
    MessageContext.BatchContext batch = contexts.ordered().batch();
    service.onTimeSetBack(back, TimedService.contextIn(batch));
    assertThat(service.nextDeadlineMicros()).isEqualTo(due - back);

    pushed.clear();
    clock.advance(Duration.ofMillis(8_500));
    fire(3);
    assertThat(pushed).isEmpty();
    clock.advance(Duration.ofSeconds(1));
    fire(3);
    assertThat(pushed).hasSize(3 * LEASES);
  }
}
