package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TypedServiceTest {
  interface Notes {
    record Note(String text) {}

    void put(Note note);

    @Read
    List<String> all();

    @Read
    void sneak();
  }

  static final class First extends TypedService implements Notes {
    private final StoredMap<String, Note> notes = map("notes", String.class, Note.class);
    private final Timers<String> ends = timers("ends", String.class, this::end);
    private final Topic<String> news = topic("news", String.class);

    First(ServiceHost host) {
      super(host, Notes.class);
    }

    @Override
    public void put(Note note) {
      notes.put(note.text(), note);
      ends.set(note.text(), now().plusSeconds(10));
      news.push(caller(), note.text());
      require(!note.text().equals("refuse"), "no", "not that");
      Objects.checkIndex(0, note.text().length());
    }

    private void end(String key) {
      notes.remove(key);
      if (key.equals("bug")) {
        throw new IllegalStateException();
      }
    }

    @Override
    public List<String> all() {
      return List.copyOf(notes.after("", 10).keySet());
    }

    @Override
    public void sneak() {
      notes.remove("a");
    }
  }

  interface Tagged {
    record Note(@Since(2) String tag, String text) {}

    void put(Note note);

    @Read
    List<String> all();

    @Read
    void sneak();

    @Since(2)
    @Read
    Optional<Note> get(String text);
  }

  static class Second extends TypedService implements Tagged {
    private final StoredMap<String, Note> notes = map("notes", String.class, Note.class);

    Second(ServiceHost host, Class<?> api) {
      super(host, api);
      timers("ends", String.class, notes::remove);
    }

    @Override
    public void put(Note note) {
      notes.put(note.text(), note);
    }

    @Override
    public List<String> all() {
      return List.of();
    }

    @Override
    public void sneak() {}

    @Override
    public Optional<Note> get(String text) {
      return notes.get(text);
    }
  }

  interface Unmarked extends Tagged {
    void clear();
  }

  static final class Careless extends Second implements Unmarked {
    Careless(ServiceHost host) {
      super(host, Unmarked.class);
    }

    @Override
    public void clear() {}
  }

  private final TestHost host = new TestHost(Map.of());
  private final TestClock clock = new TestClock();
  private final TestContexts contexts = new TestContexts(clock);
  private final List<String> pushed = new ArrayList<>();
  private final First first = new First(host);
  private final TypedClient<Notes> client =
      TypedClient.of(
          Notes.class,
          contexts.invoker(
              first, TestContexts.CLIENT, (to, message) -> pushed.add(new String(message, UTF_8))));
  private final Notes notes = client.service();

  @AfterEach
  void close() {
    host.close();
  }

  private String order(TypedService service, String command) {
    return new String(service.executeOrdered(command.getBytes(UTF_8), contexts.ordered()), UTF_8);
  }

  @Test
  void failedCallLeavesNothingAndStoredBytesAreFixed() {
    assertThatThrownBy(() -> notes.put(new Notes.Note("refuse")))
        .isInstanceOf(RefusedException.class)
        .hasMessage("not that");
    assertThatThrownBy(() -> notes.put(new Notes.Note("")))
        .isInstanceOf(IndexOutOfBoundsException.class);
    assertThat(order(first, "put {")).startsWith("refused invalid-argument");
    assertThat(host.store().size()).isZero();
    assertThat(first.nextDeadlineMicros()).isEqualTo(TimedService.NEVER);
    notes.put(new Notes.Note("a"));
    assertThat(pushed).containsExactly("news \"a\"");
    CRC32 sum = new CRC32();
    host.store()
        .scan(
            null,
            null,
            (key, value) -> {
              sum.update(key);
              sum.update(value);
              return true;
            });
    assertThat(host.store().size())
        .as("four shapes, an entry, a size, and a timer in two places")
        .isEqualTo(8);
    assertThat(sum.getValue()).isEqualTo(807_199_055L);
  }

  @Test
  void readCannotWriteEvenIfItIsOrdered() {
    notes.put(new Notes.Note("a"));
    assertThatThrownBy(() -> order(first, "sneak")).hasMessageContaining("@Read cannot write");
    assertThat(first.executeUnordered("put {\"text\":\"b\"}".getBytes(UTF_8), contexts.unordered()))
        .asString()
        .startsWith("refused not-a-read");
    assertThat(notes.all()).containsExactly("a");
  }

  @Test
  void timerThatThrowsIsUndoneAndHoldsNoOtherBack() {
    Stream.concat(Stream.of("bug"), IntStream.range(0, 3000).mapToObj(i -> "n" + i))
        .forEach(text -> notes.put(new Notes.Note(text)));
    clock.advance(Duration.ofSeconds(11));
    assertThatThrownBy(notes::all).hasMessageContaining("tried again");
    assertThat(notes.all()).containsExactly("bug");
    assertThat(first.nextDeadlineMicros())
        .isEqualTo(clock.instant().plusSeconds(60).toEpochMilli() * 1000);
  }

  @Test
  void laterMethodsAndFieldsWaitForTheirVersion() {
    notes.put(new Notes.Note("a"));
    Second second = new Second(host, Tagged.class);
    second.restore(InputStream.nullInputStream());
    for (String command : List.of("get \"a\"", "put {\"text\":\"b\",\"tag\":\"t\"}")) {
      assertThat(order(second, command)).startsWith("refused").isEqualTo(order(first, command));
    }
    Tagged tagged = TypedClient.of(Tagged.class, contexts.invoker(second)).service();
    tagged.put(new Tagged.Note("", "new client"));
    contexts.upgrade(second, second.version());
    tagged.put(new Tagged.Note("t", "b"));
    assertThat(tagged.get("a")).contains(new Tagged.Note("", "a"));
    assertThat(tagged.get("b")).contains(new Tagged.Note("t", "b"));
    assertThat(order(second, "put {\"text\":\"old client\"}")).isEqualTo("ok ");
  }

  @Test
  void checkpointRefusesAnUnmarkedChange() {
    notes.put(new Notes.Note("a"));
    assertThatThrownBy(() -> new Careless(host).restore(InputStream.nullInputStream()))
        .hasMessageContainingAll("'clear: command'", "@Since");
  }

  @Test
  void stateInAFieldIsRefused() {
    assertThatThrownBy(() ->
            new Second(host, Tagged.class) {
              long count;
            })
        .hasMessageContaining(".count is not final");
  }

  @Test
  void asynchronousCallIsOneUntouchedCall() {
    assertThat(client.callAsync(Notes::all).join()).isEmpty();
    assertThatThrownBy(() -> client.runAsync(each -> {})).hasMessageContaining("exactly one");
    assertThatThrownBy(() -> client.callAsync(each -> "" + each.all()))
        .hasMessageContaining("untouched");
  }

  record Strict(String text) {
    Strict {
      if (text.length() < 2) {
        throw new RefusedException("short", "too short");
      }
    }
  }

  @Test
  void timerStaysIfLaterCodeRefusesAStoredValue() {
    notes.put(new Notes.Note("a"));
    final class Stricter extends TypedService implements Notes {
      Stricter(ServiceHost on) {
        super(on, Notes.class);
        timers("ends", String.class, map("notes", String.class, Strict.class)::get);
      }

      @Override
      public void put(Note note) {}

      @Override
      public List<String> all() {
        return List.of();
      }

      @Override
      public void sneak() {}
    }
    Stricter stricter = new Stricter(host);
    clock.advance(Duration.ofSeconds(11));
    assertThatThrownBy(
            () -> TypedClient.of(Notes.class, contexts.invoker(stricter)).service().all())
        .hasMessageContaining("tried again");
    assertThat(stricter.nextDeadlineMicros()).isNotEqualTo(TimedService.NEVER);
  }
}
