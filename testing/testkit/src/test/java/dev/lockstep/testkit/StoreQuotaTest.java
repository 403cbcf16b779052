package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.QuotaExceededException;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.StoreQuota;
import dev.lockstep.api.StoredService;
import dev.lockstep.services.command.QuotaClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreQuotaTest {
  /** Each command is a key, whose value has 1,000 bytes. */
  static final class Names extends StoredService {
    Names(ServiceHost host, int foundingRules) {
      super(host);
      setQuotaApprovals(new Guard(foundingRules));
      setFirstQuota(2000);
    }

    @Override
    protected byte[] execute(byte[] command, MessageContext context, SortedStore store) {
      store.put(command, new byte[1000]);
      return command;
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
  private final Names names = new Names(host, 5);
  private final Invoker invoker = new TestContexts().invoker(names);
  private final QuotaClient quota = new QuotaClient(invoker, StoreQuota.FORMAT);

  @AfterEach
  void close() {
    host.close();
  }

  @Test
  void growthBeyondTheQuotaIsUndoneUntilTheManagersRaiseIt() throws IOException {
    invoker.invokeOrdered(new byte[] {1});
    assertThatThrownBy(() -> invoker.invokeOrdered(new byte[] {2}))
        .isInstanceOf(QuotaExceededException.class);
    assertThat(host.store().size()).isOne();
    assertThat(invoker.invokeOrdered(new byte[] {1})).containsExactly(1);

    assertThat(quota.set(0, OptionalLong.of(3000), statement -> new byte[] {2})).isFalse();
    assertThat(quota.set(0, OptionalLong.of(3000), statement -> new byte[] {1})).isTrue();
    assertThat(quota.set(0, OptionalLong.of(9000), statement -> new byte[] {1})).isFalse();
    invoker.invokeOrdered(new byte[] {2});
    assertThat(quota.usage()).contains(new QuotaClient.Usage(1, OptionalLong.of(3000), 2258));

    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    names.snapshot().writeTo(snapshot);
    Names restored = new Names(host, 5);
    restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    assertThat(restored.quotaBytes()).hasValue(3000);
  }

  @Test
  void theServicesOwnBytesAreNeitherCommandsNorAQuota() {
    byte[] similar = {(byte) StoreQuota.FORMAT, (byte) 0xf0};
    assertThat(invoker.invokeOrdered(similar)).isEqualTo(similar);
    names.restore(new ByteArrayInputStream("an earlier version's own snapshot".getBytes(UTF_8)));
    assertThat(names.quotaBytes()).hasValue(2000);
  }

  @Test
  void aGroupThatBeganUnderEarlierRulesHasNoFirstQuota() {
    assertThat(new Names(host, 4).quotaBytes()).isEmpty();
  }
}
