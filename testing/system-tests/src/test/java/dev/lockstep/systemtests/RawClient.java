package dev.lockstep.systemtests;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A client's connections to all replicas of a group, on which it may say anything. */
record RawClient(List<RawPeer> peers) implements Closeable {
  static RawClient of(ProcessCluster cluster, ClientCredentials client) throws IOException {
    ClusterConfig config = cluster.config();
    GroupId group = new GroupId(config.clusterDigest(), config.configurationDigest());
    List<RawPeer> peers = new ArrayList<>();
    for (int id = 0; id < cluster.size(); id++) {
      peers.add(RawPeer.client(config.member(id).clientPort(), group, client));
    }
    return new RawClient(peers);
  }

  /** Sends so many requests, each to all replicas. */
  void send(int count, Supplier<Message.ClientRequest> next) throws IOException {
    for (int i = 0; i < count; i++) {
      Message.ClientRequest request = next.get();
      for (RawPeer peer : peers) {
        peer.send(request);
      }
    }
    for (RawPeer peer : peers) {
      peer.out.flush();
    }
  }

  /** Has threads read the replies, and throw them away. */
  void readAll() {
    for (RawPeer peer : peers) {
      Attack.thread(
              () -> {
                byte[] buffer = new byte[1 << 16];
                try {
                  while (peer.in.read(buffer) >= 0) {
                    // Nobody wants to know.
                  }
                } catch (IOException e) {
                  Thread.currentThread().interrupt(); // closed, which ends the attack
                }
              })
          .start();
    }
  }

  @Override
  public void close() throws IOException {
    for (RawPeer peer : peers) {
      peer.close();
    }
  }
}
