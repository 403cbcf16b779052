package dev.lockstep.apps.etcd;

import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.LimitsBuilder;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.byzantine.Misbehaviour;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Four replicas in this JVM, and gateways in front of them. */
final class ReplicatedStore implements AutoCloseable {
  final LocalCluster<EtcdService> cluster;
  private final List<Gateway> gateways = new ArrayList<>();

  ReplicatedStore(UnaryOperator<LocalCluster.Builder<EtcdService>> settings) {
    LocalCluster.Builder<EtcdService> builder =
        LocalCluster.hosting(4, 1, EtcdService::new)
            .limits(LimitsBuilder.defaults().requestBytes(2 << 20).build());
    cluster = settings.apply(builder).start();
  }

  /** Starts a gateway with a new identity, and returns its port. */
  int gateway(boolean getsPushes) throws IOException {
    ServiceProxy proxy = cluster.newClient();
    Gateway gateway =
        Connection.gateway(proxy, proxy.id().getMostSignificantBits(), Connection.anyPort());
    if (getsPushes) {
      proxy.onPush((instance, position, index, push) -> gateway.hint(Connection.LOGIN, push));
    }
    gateways.add(gateway);
    gateway.whenConnected().join();
    return gateway.port();
  }

  void restartAsLiar(int replica) {
    cluster.kill(replica);
    cluster.restart(replica, Misbehaviour.falseReplies().interceptor());
  }

  @Override
  public void close() {
    gateways.forEach(Gateway::close);
    cluster.close();
  }
}
