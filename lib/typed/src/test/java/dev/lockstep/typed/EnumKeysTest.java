package dev.lockstep.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import dev.lockstep.typed.StoredMapTest.Grown;
import dev.lockstep.typed.StoredMapTest.Shrunk;
import java.io.InputStream;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EnumKeysTest {
  interface Alarms {
    void set(String constant);
  }

  static final class Service<E extends Enum<E>> extends TypedService implements Alarms {
    private final Class<E> type;
    private final Timers<E> alarms;

    Service(ServiceHost host, Class<E> type) {
      super(host, Alarms.class);
      this.type = type;
      alarms = timers("alarms", type, key -> {});
    }

    @Override
    public void set(String constant) {
      alarms.set(Enum.valueOf(type, constant), now().plusSeconds(10));
    }
  }

  private final TestHost host = new TestHost(Map.of());

  @AfterEach
  void close() {
    host.close();
  }

  private Alarms client() {
    return TypedClient.of(
            Alarms.class, new TestContexts().invoker(new Service<>(host, Grown.class)))
        .service();
  }

  @Test
  void aLaterConstantInAKeyRaisesTheVersion() {
    assertThat(new Service<>(host, Grown.class).version()).isEqualTo(2);
    Service<Shrunk> withMap = new Service<>(host, Shrunk.class);
    withMap.map("m", Grown.class, Long.class);
    assertThat(withMap.version()).isEqualTo(2);
  }

  @Test
  void aTimerWaitsForTheVersionOfItsConstant() {
    assertThatThrownBy(() -> client().set("BLOCKED")).hasMessageContaining("must be one of");
  }

  @Test
  void aTimersConstantCannotBeRemoved() {
    client().set("DONE");
    assertThatThrownBy(
            () -> new Service<>(host, Shrunk.class).restore(InputStream.nullInputStream()))
        .hasMessageContaining("had \"DONE\"");
  }
}
