package dev.lockstep.replica.execution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.KeyedCommand;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.state.SessionId;
import dev.lockstep.protocol.view.View;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class KeyTableTest {
  private static final long MINUTE = 60_000_000;
  private static final UUID ONE = new UUID(1, 1);
  private static final UUID OTHER = new UUID(2, 2);
  private static final View SECOND =
      ReservedParameters.foundedUnder(
              ClusterConfig.builder("keys").local(ClusterKeys.generate(1)).build(), 2)
          .view();

  private KeyTable table = new KeyTable(DeliveryRule.STANDARD);
  private View view = SECOND.withRulesVersion(3);
  private long instance;

  /** Of the next calls; 0 for calls without a deadline. */
  private long session;

  private long time = 1000 * MINUTE;

  private void begin(long later) {
    time += later;
    table.begin(new Delivery(++instance, time, Digest.ZERO, 0, 0, List.of(), view));
  }

  private KeyedCommand.Status call(UUID client, String key, String command, int replyBytes) {
    byte[] bytes = command.getBytes(UTF_8);
    byte[] keyed = KeyedCommand.of(key, bytes, bytes);
    return KeyedCommand.Status.of(
        table
            .claim(client, session, session == 0 ? keyed : KeyedCommand.withDeadline(keyed))
            .reply()
            .apply(new byte[replyBytes], false));
  }

  private KeyedCommand.Status batch(long later, String key) {
    begin(later);
    KeyedCommand.Status status = call(ONE, key, "pay", 1);
    table.deliver();
    return status;
  }

  @Test
  void keyBelongsToOneClientAndOneRequest() {
    begin(1);
    assertThat(call(ONE, "k", "pay", 1)).isEqualTo(KeyedCommand.Status.FIRST);
    assertThat(call(ONE, "k", "pay more", 1)).isEqualTo(KeyedCommand.Status.REUSED);
    assertThat(call(OTHER, "k", "pay", 1)).isEqualTo(KeyedCommand.Status.FIRST);
  }

  @Test
  void keyLastsTenMinutesAcrossCheckpointsAndAnOutageCountsAsOne() throws DecodeException {
    batch(1, "k");
    for (int minute = 1; minute <= 10; minute++) {
      byte[] stored = table.fix().get();
      table = new KeyTable(DeliveryRule.STANDARD);
      table.restore(stored);
      assertThat(batch(minute == 5 ? 300 * MINUTE : MINUTE, "k"))
          .isEqualTo(KeyedCommand.Status.REPEATED);
    }
    assertThat(batch(1, "k")).isEqualTo(KeyedCommand.Status.FIRST);
    assertThat(batch(1441 * MINUTE, "k")).as("after a day").isEqualTo(KeyedCommand.Status.FIRST);
  }

  @Test
  void fullClientIsRefusedAndLeavesRoomForOthers() {
    begin(1);
    int taken = 0;
    while (call(ONE, "k" + taken, "pay", 1 << 20) == KeyedCommand.Status.FIRST) {
      taken++;
    }
    assertThat(taken).isEqualTo(32);
    assertThat(call(ONE, "k0", "pay", 0)).isEqualTo(KeyedCommand.Status.REPEATED);
    assertThat(call(ONE, "k31", "pay", 0)).isEqualTo(KeyedCommand.Status.REPEATED);
    assertThat(call(OTHER, "huge", "pay", 20 << 20)).isEqualTo(KeyedCommand.Status.FIRST);
    assertThat(call(OTHER, "huge", "pay", 0)).isEqualTo(KeyedCommand.Status.NOT_HELD);
  }

  @Test
  void tentativeBatchesReachNoCheckpointAndCanBeUndone() {
    batch(1, "old");
    byte[] delivered = table.fix().get();
    for (int i = 0; i < 3; i++) {
      begin(2000 * MINUTE);
      assertThat(call(ONE, "old", "other" + i, 1)).isEqualTo(KeyedCommand.Status.FIRST);
    }
    assertThat(table.fix().get()).isEqualTo(delivered);
    table.rollBack(2);
    assertThat(table.fix().get()).isEqualTo(delivered);
    assertThatThrownBy(() -> table.restore(Arrays.copyOf(delivered, delivered.length - 1)))
        .isInstanceOf(DecodeException.class);
  }

  @Test
  void earlierRulesPassTheBytesToTheService() {
    byte[] keyed = KeyedCommand.of("k", new byte[0], new byte[0]);
    view = SECOND;
    begin(1);
    assertThat(table.claim(ONE, 1, keyed)).isNull();
    view = SECOND.withRulesVersion(4);
    begin(1);
    assertThat(table.claim(ONE, 1, KeyedCommand.withDeadline(keyed))).isNull();
    assertThat(table.fix().get()).isEmpty();
  }

  @Test
  void keyOutlastsTheSessionOfAnAttemptWhateverTheClocksDo() throws DecodeException {
    view = SECOND.withRulesVersion(4);
    batch(1, "k");
    // Ten minutes in which to send it, one to renew its session, and ten until that expires.
    for (int second = 1; second <= 21 * 60; second++) {
      byte[] stored = table.fix().get();
      table.restore(stored);
      long later = second == 5 ? 500_000 * MINUTE : MINUTE;
      assertThat(batch(later, "k")).isEqualTo(KeyedCommand.Status.REPEATED);
    }
    assertThat(batch(-500_000 * MINUTE, "k")).isEqualTo(KeyedCommand.Status.REPEATED);
    assertThat(batch(1, "k")).isEqualTo(KeyedCommand.Status.FIRST);
  }

  /** F111. */
  @Test
  void attemptIsRefusedBeforeItsKeyExpiresHoweverLongItsSessionLives() throws DecodeException {
    view = SECOND.withRulesVersion(5);
    session = SessionId.of(1, 0);
    batch(1, "k");
    batch(24 * 60 * MINUTE, "day"); // so that no key is spared
    for (int second = 2; second <= 30 * 60; second++) {
      table.restore(table.fix().get());
      if (second <= 10 * 60) {
        session = SessionId.of(instance, 0); // it may be repeated for ten minutes
      }
      assertThat(batch(MINUTE, "k"))
          .isEqualTo(second <= 12 * 60 ? KeyedCommand.Status.REPEATED : KeyedCommand.Status.LATE);
    }
    session = SessionId.of(instance - 90, 0);
    assertThat(batch(1, "other")).isEqualTo(KeyedCommand.Status.FIRST);
  }

  @Test
  void keyStaysForADayUnlessItsRoomIsNeeded() {
    view = SECOND.withRulesVersion(5);
    for (int second = 0; second < 60 * 60; second++) {
      session = SessionId.of(instance + 1, 0);
      assertThat(batch(MINUTE / 60, "k") == KeyedCommand.Status.FIRST).isEqualTo(second == 0);
    }
    begin(1);
    call(OTHER, "large", "pay", view.limits().replyCacheBytes() / 4);
    table.deliver();
    assertThat(batch(1, "k")).isEqualTo(KeyedCommand.Status.FIRST);
  }

  @Test
  void oneClientCanUse500KeysASecond() {
    view = SECOND.withRulesVersion(5);
    session = SessionId.of(1, 0);
    begin(1);
    int taken = 0;
    while (call(ONE, "k" + taken, "pay", 16) == KeyedCommand.Status.FIRST) {
      taken++;
    }
    assertThat(taken).isGreaterThan(500 * 12 * 60);
    assertThat(call(OTHER, "k", "pay", 16)).isEqualTo(KeyedCommand.Status.FIRST);
  }
}
