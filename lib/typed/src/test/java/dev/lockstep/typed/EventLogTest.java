package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationException.Outcome;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class EventLogTest {
  private static final UUID STRANGER = new UUID(7, 7);

  record Said(String text) {}

  interface Chat {
    long say(String text);

    int trim(long position);
  }

  static class Service extends TypedService implements Chat {
    final EventLog<Said> said =
        eventLog("said", Said.class, 5, reader -> !reader.uuid().equals(STRANGER));

    Service(ServiceHost host) {
      super(host, Chat.class);
    }

    @Override
    public long say(String text) {
      long position = said.append(new Said(text));
      require(!text.isEmpty(), "empty", "say something");
      return position;
    }

    @Override
    public int trim(long position) {
      return said.trim(position, 3);
    }
  }

  private final TestHost host = new TestHost(Map.of());
  private final TestContexts contexts = new TestContexts();
  private final Service service = new Service(host);
  private final Invoker invoker = contexts.invoker(service);
  private final Chat chat = TypedClient.of(Chat.class, invoker).service();
  private final EventReader<Said> reader = EventReader.of("said", Said.class, invoker);

  @AfterEach
  void close() {
    host.close();
  }

  private void say(int count) {
    IntStream.rangeClosed(1, count).forEach(i -> chat.say("n" + i));
  }

  private List<Long> positions(long after, int limit) {
    return reader.page(after, limit).join().stream().map(Event::position).toList();
  }

  private static void assertRefused(EventReader<?> from, long after, int limit, String code) {
    assertThatThrownBy(() -> from.page(after, limit).join())
        .cause()
        .isInstanceOfSatisfying(RefusedException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void pagesHaveNoGapsAndNoEventOfAFailedCall() {
    assertThat(positions(0, 10)).isEmpty();
    chat.say("two\r\nlines \u2028");
    assertThatThrownBy(() -> chat.say("")).hasMessage("say something");
    say(3);
    assertThat(reader.page(0, 1).join())
        .containsExactly(new Event<>(1, new Said("two\r\nlines \u2028")));
    assertThat(positions(1, 2)).containsExactly(2L, 3L);
    assertThat(positions(4, 2)).isEmpty();
    assertRefused(reader, 5, 1, EventReader.AHEAD);
  }

  @Test
  void readerBehindWhatIsKeptIsTold() {
    say(7);
    assertRefused(reader, 1, 1, EventReader.TRIMMED);
    assertThat(positions(2, 1)).containsExactly(3L);
    assertThat(chat.trim(Long.MAX_VALUE)).isEqualTo(3);
    assertThat(positions(EventReader.OLDEST, 10)).containsExactly(6L, 7L);
    assertThat(chat.trim(6)).isEqualTo(1);
    assertThat(chat.trim(Long.MAX_VALUE)).isEqualTo(1);
    assertThat(host.store().size()).as("two shapes and the positions").isEqualTo(3);
    assertThat(positions(7, 1)).isEmpty();
    assertThat(chat.say("more")).isEqualTo(8);
  }

  @Test
  void readerOfADiscardedHistoryIsToldWhereTheCommonOneEnds() {
    say(3);
    contexts.restored();
    long next = chat.say("new");
    say(2);
    assertThat(next).isGreaterThan(1L << 30);
    assertThatThrownBy(() -> reader.page(5, 1).join()).hasMessageContaining("ends at position 3");
    assertRefused(reader, 5, 1, EventReader.DISCARDED);
    assertThat(positions(2, 2)).containsExactly(3L, next);
    assertThat(positions(EventReader.OLDEST, 10)).containsExactly(2L, 3L, next, next + 1, next + 2);
    say(2);
    assertThat(service.said.first()).isEqualTo(next);
    assertThat(positions(3, 1)).containsExactly(next);
    assertThat(chat.trim(next)).isOne();
    assertRefused(reader, 3, 1, EventReader.TRIMMED);
  }

  @Test
  void aSpanWithGapsHasAVersionInPlaceOfTheNumbersThatEarlierReleasesRead() {
    byte[] key = StoreLayout.SIZE.prefix("said");
    say(3);
    contexts.restored();
    chat.trim(1);
    assertThat(host.store().get(key)).isEqualTo(StoreLayout.bytes(1, 3));
    long next = chat.say("new");
    assertThat(host.store().get(key)).containsExactly(2);
    assertThat(positions(1, 10)).containsExactly(2L, 3L, next);
  }

  @Test
  void requestsAreCheckedAndBounded() {
    Invoker stranger = contexts.invoker(service, STRANGER, (to, push) -> {});
    assertRefused(EventReader.ofJson("said", stranger), 9, 1, "forbidden");
    assertRefused(EventReader.ofJson("other", invoker), 0, 1, "not-found");
    assertRefused(reader, -2, 1, RefusedException.INVALID_ARGUMENT);
    assertRefused(reader, 0, 0, RefusedException.INVALID_ARGUMENT);
    assertRefused(reader, 0, EventReader.MAX_PAGE + 1, RefusedException.INVALID_ARGUMENT);
    assertThatThrownBy(() -> chat.say("x".repeat(EventLog.MAX_EVENT_BYTES)))
        .hasMessageContaining("256 KiB");
    IntStream.range(0, 3).forEach(i -> chat.say("x".repeat(150_000)));
    assertThat(positions(0, 10)).containsExactly(1L, 2L);
  }

  private String description(TypedService of) {
    return new String(of.answer(ServiceDescription.question(), contexts.unordered()), UTF_8);
  }

  @Test
  void laterLogWaitsForItsVersionAndMustNameIt() {
    chat.say("a");
    Service careless =
        new Service(host) {
          final EventLog<Long> more = eventLog("more", Long.class, 1, anyone -> true);
        };
    assertThatThrownBy(() -> careless.restore(InputStream.nullInputStream()))
        .hasMessageContainingAll("'more: event log'", "@Since");
    Service second =
        new Service(host) {
          @Since(2)
          final EventLog<Long> more = eventLog("more", Long.class, 1, anyone -> true);
        };
    second.restore(InputStream.nullInputStream());
    EventReader<Long> more = EventReader.of("more", Long.class, contexts.invoker(second));
    assertRefused(more, 0, 1, "not-found");
    assertThat(description(second)).isEqualTo(description(service));
    contexts.upgrade(second, second.version());
    assertThat(more.page(0, 1).join()).isEmpty();
    assertThat(ServiceDescription.decode(description(second).getBytes(UTF_8)).orElseThrow().logs())
        .extracting(ServiceDescription.Log::name)
        .containsExactly("more", "said");
  }

  @Test
  void releasedProgramsSeeNoDifference() {
    record Released(int version, List<ServiceDescription.Operation> operations) {}
    Codec released = Codecs.of(Released.class, "");
    assertThat(CanonicalJson.read(description(service).getBytes(UTF_8), 0, released, Codec.CLIENT))
        .extracting("operations")
        .asString()
        .contains("say", "trim");
    AuctionService withoutLogs = new AuctionService(host);
    assertThat(description(withoutLogs))
        .startsWith("{\"operations\":")
        .endsWith("],\"version\":1}");
    assertRefused(
        EventReader.ofJson("said", contexts.invoker(withoutLogs)),
        0,
        1,
        RefusedException.UNKNOWN_METHOD);
  }

  @Test
  void trialOfNewCodeReadsTheEvents() {
    byte[] key = StoreLayout.ENTRY.prefix("said");
    byte[] json = "{\"text\":\"a\"}".getBytes(UTF_8);
    assertThat(service.reread(key, json, 1)).isEqualTo(StoreLayout.join(key, json));
    assertThatThrownBy(() -> service.reread(key, "{}".getBytes(UTF_8), 1))
        .hasMessageContaining("'said'");
  }

  @Test
  void followerOutlastsPassingFailuresAndEndsWithItsProxy() {
    say(2);
    Supplier<Exception> unsent = () -> new InvocationException(Outcome.NOT_EXECUTED, "closed");
    Supplier<Exception> works = () -> null;
    Iterator<Supplier<Exception>> script =
        List.of(
                unsent,
                works,
                () -> {
                  chat.say("meanwhile");
                  return new InvocationTimeoutException(Outcome.NOT_EXECUTED, "late");
                },
                works,
                unsent,
                unsent)
            .iterator();
    Invoker flaky =
        (Invoker)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Invoker.class},
                (self, method, arguments) -> {
                  if (method.getName().equals("nextChange")) {
                    return new CompletableFuture<>();
                  }
                  Exception failure = script.next().get();
                  return failure == null
                      ? method.invoke(invoker, arguments)
                      : failedFuture(failure);
                });
    List<Long> seen = new ArrayList<>();
    assertThatThrownBy(
            () -> EventReader.ofJson("said", flaky).follow(1, event -> seen.add(event.position())))
        .hasMessage("closed");
    assertThat(seen).containsExactly(2L, 3L);
  }

  @Test
  @Tag("integration")
  void followerSeesEachEventOnceThroughARestartOfAll(@TempDir Path folder) throws Exception {
    try (LocalCluster<Service> cluster =
        LocalCluster.hosting(4, 1, Service::new).onDisk(folder).checked().start()) {
      BlockingQueue<Event<Said>> seen = new LinkedBlockingQueue<>();
      EventReader<Said> remote = EventReader.of("said", Said.class, cluster.newClient());
      FutureTask<Void> follower =
          new FutureTask<>(() -> {
            remote.follow(0, seen::add);
            return null;
          });
      new Thread(follower).start();
      Chat writer = TypedClient.of(Chat.class, cluster.client()).service();
      for (int position = 1; position <= 8; position++) {
        writer.say("n" + position);
        if (position == 4) {
          IntStream.range(0, 4).forEach(cluster::kill);
          IntStream.range(0, 4).forEach(cluster::restart);
        }
        assertThat(seen.take()).isEqualTo(new Event<>(position, new Said("n" + position)));
      }
      assertThat(follower.cancel(true)).as("it was still following").isTrue();
    }
  }
}
