package dev.lockstep.sql.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.wire.LocalFront;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SharedClientsTest {
  private final List<Path> opened = new ArrayList<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  private SharedClients clients(long lingerMillis) {
    return new SharedClients(
        folder -> {
          opened.add(folder);
          return client(false);
        },
        lingerMillis);
  }

  @Test
  void connectionsOfOneFolderShareAClient() throws Exception {
    SharedClients clients = clients(60_000);
    SharedClients.Lease one = clients.lease(Path.of("/a"));
    SharedClients.Lease two = clients.lease(Path.of("/b/../a"));
    SharedClients.Lease other = clients.lease(Path.of("/b"));
    assertThat(one.front()).isSameAs(two.front()).isNotSameAs(other.front());
  }

  @Test
  void aClientOutlivesItsLastConnectionForAWhile() throws Exception {
    SharedClients clients = clients(60_000);
    SharedClients.Lease one = clients.lease(Path.of("/a"));
    one.release();
    assertThat(clients.lease(Path.of("/a")).front()).isSameAs(one.front());
    assertThat(opened).hasSize(1);
  }

  @Test
  void thenItIsClosed() throws Exception {
    SharedClients clients = clients(1);
    SharedClients.Lease one = clients.lease(Path.of("/a"));
    SharedClients.Lease two = clients.lease(Path.of("/a"));
    one.release();
    one.release();
    assertThat(closed.getCount()).as("two is still there").isOne();
    two.release();
    assertThat(closed.await(10, TimeUnit.SECONDS)).isTrue();
    assertThat(clients.lease(Path.of("/a")).front()).isNotSameAs(one.front());
  }

  @Test
  void anOutdatedClientGetsNoNewConnection() throws Exception {
    SharedClients clients = new SharedClients(folder -> client(true), 60_000);
    LocalFront before = clients.lease(Path.of("/a")).front();
    assertThat(clients.lease(Path.of("/a")).front()).isNotSameAs(before);
  }

  private SqlClient client(boolean isOutdated) {
    return (SqlClient)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {SqlClient.class},
            (self, method, given) -> {
              if (method.getName().equals("close")) {
                closed.countDown();
              }
              return method.getName().equals("isOutdated") ? isOutdated : null;
            });
  }
}
