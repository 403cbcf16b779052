package dev.lockstep.peers;

import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import dev.lockstep.benchmarks.compare.Contestant;
import dev.lockstep.benchmarks.floor.Link;
import dev.lockstep.benchmarks.floor.Loop;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * SOFAJRaft. It has no protocol for clients, applications bring theirs: here it is that of the bare
 * pattern, to the leader only, which costs less than any that applications use.
 */
public final class JRaftPeer implements Contestant {
  private static final int ELECTION_MILLIS = 1000;
  private static final int ATTEMPTS = 30;
  private static final int CLIENT_PORT = 1;

  private Loop clients;

  /** The replica that answered the last new client. Each other one costs a timeout. */
  private int leader;

  /** Made by the processes of the comparison. */
  public JRaftPeer() {}

  @Override
  public void startReplica(Layout layout, int id) throws IOException {
    Configuration members = new Configuration();
    for (int port : layout.ports()) {
      members.addPeer(new PeerId("127.0.0.1", port));
    }
    File folder = layout.folder().resolve("jraft-" + id).toFile();
    if (!folder.mkdirs()) {
      throw new IOException(folder + " cannot be made");
    }
    RaftOptions raft = new RaftOptions();
    raft.setSync(layout.synced());
    NodeOptions options = new NodeOptions();
    options.setElectionTimeoutMs(ELECTION_MILLIS);
    options.setInitialConf(members);
    options.setLogUri(new File(folder, "log").getPath());
    options.setRaftMetaUri(new File(folder, "meta").getPath());
    options.setApplyTaskMode(ApplyTaskMode.Blocking);
    options.setRaftOptions(raft);
    JRaftNullService service = new JRaftNullService();
    options.setFsm(service);
    PeerId self = new PeerId("127.0.0.1", layout.port(id, 0));
    service.serve(
        new RaftGroupService("null", self, options).start(), layout.port(id, CLIENT_PORT));
  }

  @Override
  public synchronized Connection connect(Layout layout, int number, int mostCalls)
      throws IOException, InterruptedException, ExecutionException {
    if (clients == null) {
      clients = new Loop("clients", new Link.Replies());
      clients.start();
    }
    for (int attempt = 0; attempt < ATTEMPTS * layout.replicas(); attempt++) {
      Link link =
          new Link(clients, number, List.of(layout.port(leader, CLIENT_PORT)), 1, mostCalls);
      try {
        link.call(new byte[0]).get(ELECTION_MILLIS, TimeUnit.MILLISECONDS);
        return link;
      } catch (TimeoutException e) {
        link.close();
        leader = (leader + 1) % layout.replicas();
      }
    }
    throw new IOException("there is no leader");
  }
}
