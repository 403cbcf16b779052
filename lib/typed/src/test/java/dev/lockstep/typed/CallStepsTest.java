package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.VersionedService;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a method can use within one call, and the version that its service has. */
class CallStepsTest {
  interface Names {
    /** The codes of the refusals. */
    List<String> addAll(List<String> names);

    List<UUID> twoIds();

    @Read
    UUID idInARead();

    @Since(3)
    void later();
  }

  static final class Service extends TypedService implements Names {
    private final StoredMap<String, Boolean> names = map("names", String.class, Boolean.class);
    private final Timers<String> ends = timers("ends", String.class, names::remove);
    private final Topic<String> news = topic("news", String.class);
    private final EventLog<String> added = eventLog("added", String.class, 10, anyone -> true);

    Service(ServiceHost host) {
      super(host, Names.class);
    }

    @Override
    public List<String> addAll(List<String> all) {
      return all.stream()
          .map(name -> attempt(() -> add(name)))
          .flatMap(Optional::stream)
          .map(RefusedException::code)
          .toList();
    }

    private void add(String name) {
      names.put(name, true);
      ends.set(name, now().plusSeconds(10));
      news.push(caller(), name);
      added.append(name);
      require(name.charAt(0) != '-', "dash", "no dash");
    }

    @Override
    public List<UUID> twoIds() {
      return List.of(randomUuid(), randomUuid());
    }

    @Override
    public UUID idInARead() {
      return randomUuid();
    }

    @Override
    public void later() {}

    @Override
    public int version() {
      return 2;
    }

    @Override
    protected void migrate(int version) {
      names.put("version " + version, true);
    }
  }

  private final TestHost host = new TestHost(Map.of());
  private final TestContexts contexts = new TestContexts();
  private final Service service = new Service(host);
  private final List<String> pushed = new ArrayList<>();
  private final Names names =
      TypedClient.of(
              Names.class,
              contexts.invoker(
                  service, TestContexts.CLIENT, (to, push) -> pushed.add(new String(push, UTF_8))))
          .service();

  @AfterEach
  void close() {
    host.close();
  }

  @Test
  void refusedStepIsUndoneAndTheOthersStay() {
    assertThat(names.addAll(List.of("-a", "b", "-c", "d"))).containsExactly("dash", "dash");
    assertThat(service.names.first(10)).containsOnlyKeys("b", "d");
    assertThat(service.ends.get("-c")).isEmpty();
    assertThat(service.added.after(0, 10))
        .containsExactly(new Event<>(1, "b"), new Event<>(2, "d"));
    assertThat(pushed).containsExactly("news \"b\"", "news \"d\"");
  }

  @Test
  void bugInAStepUndoesTheCall() {
    assertThatThrownBy(() -> names.addAll(List.of("a", "")))
        .isInstanceOf(IndexOutOfBoundsException.class);
    assertThat(host.store().size()).isZero();
  }

  private String ids(long instance, int position) {
    MessageContext.BatchContext batch = new MessageContext.BatchContext(instance, 0, 0, 5, 7);
    return new String(
        service.executeOrdered(
            "twoIds".getBytes(UTF_8),
            new MessageContext(batch, TestContexts.CLIENT, 1, 1, position)),
        UTF_8);
  }

  @Test
  void idsAreFixedByThePlaceInTheOrderEvenIfTheLeaderRepeatsItsSeed() {
    assertThat(List.of(ids(1, 0), ids(1, 1), ids(2, 0))).doesNotHaveDuplicates();
    assertThat(ids(1, 0))
        .isEqualTo(
            "ok [\"9bacf2fe-bde9-4bf3-adfb-05348e163411\",\"19749daa-f9e4-4ba5-b902-f81e215f4b9a\"]");
    assertThat(names.twoIds())
        .doesNotHaveDuplicates()
        .allMatch(id -> id.version() == 4 && id.variant() == 2);
    assertThatThrownBy(names::idInARead).hasMessageContaining("@Read cannot");
  }

  @Test
  void highestSinceCountsIfTheOverrideIsLower() {
    VersionedService versioned = VersionedService.of(service);
    assertThat(versioned.version()).isEqualTo(3);
    contexts.upgrade(versioned, 3);
    assertThat(service.names.first(10)).containsOnlyKeys("version 2", "version 3");
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void callOpensOneTransaction() {
    List<String> used = new ArrayList<>();
    SortedStore watched =
        proxy(
            SortedStore.class,
            (self, method, arguments) -> {
              used.add(method.getName());
              return method.invoke(host.store(), arguments);
            });
    new Service(
            proxy(
                ServiceHost.class,
                (self, method, arguments) ->
                    method.getName().equals("store") ? watched : method.invoke(host, arguments)))
        .executeOrdered("twoIds".getBytes(UTF_8), contexts.ordered());
    assertThat(used).containsOnlyOnce("atomically");
  }
}
