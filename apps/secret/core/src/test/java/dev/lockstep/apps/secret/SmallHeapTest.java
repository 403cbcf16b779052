package dev.lockstep.apps.secret;

import static dev.lockstep.apps.secret.DirectSecrets.command;
import static dev.lockstep.apps.secret.DirectSecrets.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.cli.fixtures.SmallHeap;
import dev.lockstep.services.command.Remote;
import dev.lockstep.storage.rolling.RollingStore;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A secret keeps a record for each client that has read its version, also after a revocation. */
@Timeout(300)
@Tag("integration")
class SmallHeapTest {
  private static final int READERS = 2000;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void formerReadersOfFourTimesTheHeap(boolean deletes, @TempDir Path folder) throws Exception {
    SmallHeap.run(
        folder,
        24,
        heap -> {
          DirectSecrets secrets = new DirectSecrets(heap.host(new TestHost(Map.of())));
          secrets.call(put(1, 0));
          heap.fill(secrets::addFormerReader);
          SmallHeap.reload(secrets.service);
          secrets.call(command(Operation.DESCRIBE));
          secrets.call(command(Operation.HISTORY).i64(0));
          secrets.call(Remote.command(Operation.FORMAT, Operation.LIST).text(""));
          secrets.call(deletes ? command(Operation.DELETE) : put(2, 0));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsAreNotDeletedAtomically(boolean deletes) {
    TestHost host = new TestHost(Map.of());
    SortedStore watched =
        proxy(
            SortedStore.class,
            (self, method, given) -> {
              long before = host.store().size();
              try {
                return method.invoke(host.store(), given);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              } finally {
                assertThat(before - host.store().size()).as("deleted in one call").isLessThan(2);
              }
            });
    DirectSecrets secrets =
        withFormerReaders(
            READERS,
            proxy(
                ServiceHost.class,
                (self, method, given) ->
                    method.getName().equals("store") ? watched : method.invoke(host, given)));
    long before = host.store().size();
    secrets.call(deletes ? command(Operation.DELETE) : put(2, 0));
    assertThat(host.store().size()).isEqualTo(before - READERS + (deletes ? 0 : 1));
  }

  @Test
  void theQuotaCountsTheReadsThatAPutDeletes() {
    DirectSecrets unlimited = withFormerReaders(1, new TestHost(Map.of()));
    unlimited.call(put(2, 1000));
    long needed = unlimited.service.stateBytes();

    DirectSecrets secrets = withFormerReaders(1, new TestHost(Map.of()));
    long before = secrets.service.stateBytes();
    secrets.service.setFirstQuota(needed - 1);
    assertThat(
            secrets.service.executeOrdered(
                put(2, 1000).toByteArray(), new TestContexts().ordered()))
        .asString(UTF_8)
        .contains("needs " + (needed - before) + " bytes");
    secrets.service.setFirstQuota(needed);
    secrets.call(put(2, 1000));
    assertThat(secrets.service.stateBytes()).isEqualTo(needed);
  }

  @Test
  void theWritesAreThoseOfEarlierReleases() {
    TestHost host = new TestHost(Map.of());
    DirectSecrets secrets = withFormerReaders(READERS, host);
    secrets.call(put(2, 10));
    secrets.addFormerReader(0);
    secrets.call(command(Operation.DELETE));
    assertThat(List.of(((RollingStore) host.store()).takeChecksum(), secrets.service.stateBytes()))
        .containsExactly(7513831297158454284L, 2420996L);
  }

  private static DirectSecrets withFormerReaders(int count, ServiceHost host) {
    DirectSecrets secrets = new DirectSecrets(host);
    secrets.call(put(1, 0));
    IntStream.range(0, count).forEach(secrets::addFormerReader);
    return secrets;
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
