package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.testkit.TestClock;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TypedQuotaTest {
  private static final int QUOTA = 3000;

  interface Texts {
    void add(int length);

    void addLater(int length);

    void remove(int length);
  }

  static final class Service extends TypedService implements Texts {
    private final StoredMap<Integer, String> texts = map("texts", Integer.class, String.class);
    private final Timers<Integer> later = timers("later", Integer.class, this::add);

    Service(ServiceHost host) {
      super(host, Texts.class);
    }

    @Override
    public void add(int length) {
      texts.put(length, "x".repeat(length));
    }

    @Override
    public void addLater(int length) {
      later.set(length, now().plusSeconds(1));
    }

    @Override
    public void remove(int length) {
      texts.remove(length);
    }
  }

  /** Its managers sign with the byte 1. */
  private record Guard(int rulesVersion) implements ManagedService.Approvals {
    @Override
    public boolean isApproved(byte[] statement, byte[] approval) {
      return Arrays.equals(approval, new byte[] {1});
    }
  }

  private final TestHost host = new TestHost(Map.of());
  private final TestClock clock = new TestClock();
  private final TestContexts contexts = new TestContexts(clock);
  private Service service;
  private Texts texts;

  @AfterEach
  void close() {
    host.close();
  }

  private void start(int foundingRules) {
    service = new Service(host);
    service.setApprovals(new Guard(foundingRules));
    service.setFirstQuota(QUOTA);
    service.restore(InputStream.nullInputStream());
    texts = TypedClient.of(Texts.class, contexts.invoker(service)).service();
  }

  private static byte[] setting(long serial, long quota, int signature) {
    return ByteBuffer.allocate(23)
        .put(new byte[] {1, (byte) 0xf1})
        .putLong(serial)
        .putLong(quota)
        .putInt(1)
        .put((byte) signature)
        .array();
  }

  private boolean isDone(byte[] command) {
    return service.executeOrdered(command, contexts.ordered())[1] == 0;
  }

  private void assertNoRoom(int length) {
    long before = service.stateBytes();
    assertThatThrownBy(() -> texts.add(length))
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(e.code()).isEqualTo(TypedService.QUOTA_EXCEEDED));
    assertThat(service.stateBytes()).isEqualTo(before);
  }

  @Test
  void growthBeyondItIsUndoneButTimersAndShrinkingWork() {
    start(4);
    texts.add(1);
    assertNoRoom(QUOTA);
    texts.addLater(QUOTA);
    clock.advance(Duration.ofSeconds(2));
    texts.add(1);
    assertThat(service.texts.size()).isEqualTo(2);
    assertNoRoom(2);
    contexts.upgrade(service, 2); // the next write records the map's shape again
    texts.remove(1);
    assertThat(service.stateBytes()).isGreaterThan(QUOTA);
    texts.remove(QUOTA);
    texts.add(2);
    assertThat(service.texts.first(10)).containsOnlyKeys(2);
  }

  @Test
  void onlyAFreshApprovalChangesItAndTheChangeIsState() {
    start(4);
    byte[] raise = setting(1, 2 * QUOTA, 1);
    assertThat(isDone(setting(1, 2 * QUOTA, 0))).isFalse();
    assertThat(isDone(setting(1, -1, 1))).isFalse();
    assertThat(service.executeUnordered(raise, contexts.unordered())[1]).isNotZero();
    for (int length = 2; length < raise.length; length++) {
      assertThat(isDone(Arrays.copyOf(raise, length))).isFalse();
    }
    assertThat(isDone(raise)).isTrue();
    assertThat(isDone(raise)).isFalse();
    start(4);
    texts.add(QUOTA);
    assertNoRoom(QUOTA + 1);
    assertThat(isDone(setting(2, 0, 1))).isTrue();
    assertThat(service.quotaBytes()).isEmpty();
  }

  @Test
  void olderGroupHasNoneUntilItsManagersSetOneUnderTheNewRules() {
    start(3);
    texts.add(QUOTA);
    assertThat(service.stateBytes()).isEqualTo(host.store().bytes());
    MessageContext old =
        new MessageContext(
            contexts.ordered().batch().withRulesVersion(3), TestContexts.CLIENT, 1, 1, 0);
    assertThat(new String(service.executeOrdered(setting(1, 1, 1), old), UTF_8))
        .startsWith("refused unknown-method");
    assertThat(isDone(setting(1, QUOTA, 1))).isTrue();
    assertNoRoom(1);
  }
}
