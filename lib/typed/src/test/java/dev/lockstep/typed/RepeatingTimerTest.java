package dev.lockstep.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.TimedService;
import dev.lockstep.api.TimerFailure;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RepeatingTimerTest {
  private static final Duration DAY = Duration.ofDays(1);

  interface Netting {
    void start(long periodSeconds);

    void once();

    void onceFor(String key);

    void behave(String how);

    @Read
    long runs();

    @Read
    Optional<Instant> next();
  }

  static final class Service extends TypedService implements Netting {
    private final StoredMap<String, String> behaviour =
        map("behaviour", String.class, String.class);
    private final StoredMap<String, Long> counts = map("counts", String.class, Long.class);
    private final Timers<String> netting = timers("netting", String.class, this::net);

    Service(ServiceHost host) {
      super(host, Netting.class);
    }

    @Override
    public void start(long periodSeconds) {
      netting.repeat("day", FIRST, Duration.ofSeconds(periodSeconds));
    }

    @Override
    public void once() {
      netting.set("day", FIRST);
    }

    @Override
    public void onceFor(String key) {
      netting.set(key, FIRST);
    }

    @Override
    public void behave(String how) {
      behaviour.put("", how);
    }

    @Override
    public long runs() {
      return counts.get("").orElse(0L);
    }

    @Override
    public Optional<Instant> next() {
      return netting.get("day");
    }

    private void net(String key) {
      counts.put("", runs() + 1);
      switch (behaviour.get("").orElse("")) {
        case "refuse" -> throw new RefusedException("uncovered", "a position is not covered");
        case "fail" -> throw new ArithmeticException();
        case "end" -> netting.cancel(key);
        default -> {}
      }
    }
  }

  private static final Instant FIRST = Instant.parse("2030-01-01T17:00:00Z");

  private final TestHost host = new TestHost(Map.of());
  private Instant now = FIRST.minusSeconds(60);
  private final TestContexts contexts = new TestContexts(() -> now);
  private final Service service = new Service(host);
  private final Netting netting =
      TypedClient.of(Netting.class, contexts.invoker(service)).service();

  @AfterEach
  void close() {
    host.close();
  }

  private List<String> fireAt(Instant time) {
    now = time;
    MessageContext context = TimedService.contextIn(contexts.ordered().batch());
    service.onDeadline(context, (client, message) -> {});
    return context.timerFailures().stream().map(TimerFailure::summary).toList();
  }

  @Test
  void aRefusalIsReportedAndDoesNotEndIt() {
    netting.start(DAY.toSeconds());
    netting.behave("refuse");
    assertThat(fireAt(FIRST))
        .containsExactly(
            "a timer of 'netting' was refused with 'uncovered', and runs again at its next time");
    assertThat(netting.runs()).isZero();
    netting.behave("");
    assertThat(fireAt(FIRST.plus(DAY))).isEmpty();
    assertThat(netting.runs()).isOne();
  }

  @Test
  void theReportedKeyIsEscapedAndBounded() {
    netting.onceFor("a\nü" + "x".repeat(1000));
    netting.behave("refuse");
    now = FIRST;
    MessageContext context = TimedService.contextIn(contexts.ordered().batch());
    service.onDeadline(context, (client, message) -> {});
    assertThat(context.timerFailures())
        .extracting(TimerFailure::key)
        .containsExactly("\"a\\n\\u00fc" + "x".repeat(195) + "...");
  }

  @Test
  void theRefusalOfASingleRunIsReportedToo() {
    netting.start(DAY.toSeconds());
    netting.once();
    netting.behave("refuse");
    assertThat(fireAt(FIRST)).singleElement().asString().endsWith("and is dropped");
    assertThat(netting.next()).isEmpty();
  }

  @Test
  void aFailureIsTriedAgainWithoutMovingLaterRuns() {
    netting.start(DAY.toSeconds());
    netting.behave("fail");
    assertThat(fireAt(FIRST)).singleElement().asString().contains("failed");
    assertThat(netting.next()).contains(FIRST.plusSeconds(60));
    netting.behave("");
    fireAt(FIRST.plusSeconds(61));
    assertThat(netting.runs()).isOne();
    assertThat(netting.next()).contains(FIRST.plus(DAY));
  }

  @Test
  void oneRunMakesUpForAllMissedOnes() {
    netting.start(DAY.toSeconds());
    fireAt(FIRST.plus(DAY.multipliedBy(5)).plusSeconds(7));
    assertThat(netting.runs()).isOne();
    assertThat(netting.next()).contains(FIRST.plus(DAY.multipliedBy(6)));
  }

  @Test
  void itsActionCanEndIt() {
    netting.start(DAY.toSeconds());
    netting.behave("end");
    fireAt(FIRST);
    assertThat(netting.next()).isEmpty();
  }

  @Test
  void allItsRunsMoveBackWithTheTime() {
    netting.start(DAY.toSeconds());
    service.onTimeSetBack(30_000_000, TimedService.contextIn(contexts.ordered().batch()));
    fireAt(FIRST.minusSeconds(30));
    assertThat(netting.next()).contains(FIRST.minusSeconds(30).plus(DAY));
  }

  @Test
  void thePeriodIsFromASecondToForever() {
    assertThatThrownBy(() -> netting.start(0)).hasMessageContaining("at least a second");
    netting.start(Long.MAX_VALUE);
    fireAt(FIRST);
    assertThat(netting.next().orElseThrow()).isAfter(FIRST.plus(DAY.multipliedBy(1_000_000)));
  }
}
