package dev.lockstep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.services.kv.Expectation;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The versions of the key-value store across restores. */
class RestoredVersionsTest {
  private static final byte[] KEY = {1};

  private final TestContexts contexts = new TestContexts();
  private final KeyValueService service = new KeyValueService();
  private final KeyValueStore store = new KeyValueStore(contexts.invoker(service));

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    service.snapshot().writeTo(out);
    return out.toByteArray();
  }

  @Test
  void noVersionOfADiscardedHistoryMatchesAgain() throws IOException {
    long kept = store.put(KEY, new byte[] {10});
    byte[] backup = snapshot();
    long discarded = store.put(KEY, new byte[] {9});
    for (int restore = 0; restore < 2; restore++) {
      service.restore(new ByteArrayInputStream(backup));
      contexts.restored();
      long outdated = discarded;
      discarded = store.put(KEY, new byte[] {50});
      service.restore(new ByteArrayInputStream(snapshot()));

      assertThat(discarded).isGreaterThan(outdated);
      assertThatThrownBy(() -> store.compareAndSet(KEY, Expectation.version(outdated), KEY))
          .hasMessageContaining("The common history ends at version " + kept + ".");
      assertThat(store.compareAndSet(KEY, Expectation.version(kept), KEY).done()).isFalse();
    }
    assertThat(store.compareAndSet(KEY, Expectation.version(discarded), KEY).done()).isTrue();
  }

  @Test
  void onlyASnapshotWithSkippedVersionsHasVersion3() throws IOException {
    int versionAt = Short.BYTES + "lockstep/kv".length();
    service.setFirstQuota(1000);
    store.put(KEY, KEY);
    contexts.restored();
    assertThat(snapshot()[versionAt]).isEqualTo((byte) 1);
    store.put(KEY, KEY);
    byte[] skipping = snapshot();
    assertThat(skipping[versionAt]).isEqualTo((byte) 3);
    service.restore(new ByteArrayInputStream(skipping));
    assertThat(snapshot()).isEqualTo(skipping);
    assertThat(service.quotaBytes()).hasValue(1000);
  }
}
