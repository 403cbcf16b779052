package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Enrolment;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.testkit.TestClock;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FeedTest {
  record Note(String to, String text) {}

  interface Notes {
    void send(@Param("note") Note note, @Param("copies") int copies);
  }

  static final class Service extends TypedService implements Notes {
    private final EventLog<Note> notes =
        eventLog(
            "notes",
            Note.class,
            1000,
            any -> true,
            note -> note.to().equals(enrolment().organisation()));

    Service(ServiceHost host) {
      super(host, Notes.class);
    }

    @Override
    public void send(Note note, int copies) {
      for (int i = 0; i < copies; i++) {
        notes.append(note);
      }
    }
  }

  private static final Note MINE = new Note("acme", "a b");
  private static final Note LARGE = new Note("globex", "x".repeat(100_000));

  private final TestHost host = new TestHost(Map.of());
  private final Service service = new Service(host);
  private final TestClock clock = new TestClock();
  private final TestContexts contexts = new TestContexts(clock);
  private final Invoker acme = contexts.invoker(service, Enrolment.of("acme", "a", "writer"));
  private final Notes notes = TypedClient.of(Notes.class, acme).service();
  private final EventReader<Note> reader = EventReader.of("notes", Note.class, acme);

  @AfterEach
  void close() {
    host.close();
  }

  private String read(String command) {
    return new String(acme.invokeUnordered(command.replace('\'', '"').getBytes(UTF_8)), UTF_8);
  }

  /** Counts the reads, and gives this hint. */
  private EventReader<Note> hinted(CompletableFuture<Void> hint, List<String> calls) {
    return EventReader.of(
        "notes",
        Note.class,
        (Invoker)
            Proxy.newProxyInstance(
                Invoker.class.getClassLoader(),
                new Class<?>[] {Invoker.class},
                (self, method, arguments) -> {
                  calls.add(method.getName());
                  return method.getName().equals("nextChange")
                      ? hint
                      : method.invoke(acme, arguments);
                }));
  }

  @Test
  void aFalseHintCostsOneRead() {
    List<String> calls = new CopyOnWriteArrayList<>();
    assertThat(hinted(CompletableFuture.completedFuture(null), calls).poll(0).join()).isEmpty();
    assertThat(calls).containsExactly("nextChange", "invokeUnorderedAsync", "invokeUnorderedAsync");
  }

  @Test
  void aReaderGetsItsOwnEventsBehindAnyNumberOfOthers() {
    notes.send(LARGE, 30);
    notes.send(MINE, 1);
    notes.send(LARGE, 1);
    assertThat(read(":events {'log':'notes','after':0,'limit':5}")).isEqualTo("ok more 11\n");
    assertThat(reader.page(0, 5).join()).containsExactly(new Event<>(31, MINE));
    assertThat(reader.page(31, 5).join()).isEmpty();
    assertThat(read(":event {'log':'notes','position':30}")).startsWith("refused not-found");
    assertThat(read(":event {'log':'notes','position':31}"))
        .startsWith("ok {\"time\":")
        .contains("a b");
  }

  @Test
  void aFollowerWithoutEventsDoesNotFallBehindTheLog() {
    for (int i = 0; i < 3; i++) {
      notes.send(new Note("globex", ""), 600);
      assertThat(reader.page(0, 5).join()).isEmpty();
    }
    notes.send(MINE, 1);
    assertThat(reader.page(0, 5).join()).containsExactly(new Event<>(1801, MINE));
  }

  @Test
  void anEventHasTheTimeOfItsCall() {
    clock.advance(Duration.ofHours(1));
    Instant then = clock.instant();
    notes.send(MINE, 1);
    clock.advance(Duration.ofHours(1));
    assertThat(reader.withTimes().page(0, 1).join().get(0).value())
        .isEqualTo(new Timed<>(Optional.of(then), MINE));
  }

  @Test
  void earlierRulesStoreNoTimeAndKnowNoNewCommand() {
    MessageContext next = contexts.ordered();
    MessageContext old =
        new MessageContext(next.batch().withRulesVersion(4), next.client(), 1, 1, 0);
    service.executeOrdered(
        "send {\"copies\":1,\"note\":{\"to\":\"acme\",\"text\":\"a b\"}}".getBytes(UTF_8), old);
    assertThat(reader.withTimes().page(0, 1).join().get(0).value())
        .isEqualTo(new Timed<>(Optional.empty(), MINE));
    assertThat(service.executeOrdered(TypedCalls.event("notes", 1), old))
        .asString()
        .startsWith("refused unknown-method");
  }
}
