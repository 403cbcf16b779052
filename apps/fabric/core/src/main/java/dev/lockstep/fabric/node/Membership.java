package dev.lockstep.fabric.node;

import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.fabric.OrderingRule;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Founders;
import dev.lockstep.fabric.consortium.NodeOrganisations;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.consortium.ViewPlan;
import dev.lockstep.fabric.rpc.GrpcNodeSource;
import dev.lockstep.fabric.rpc.NodeLinks;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node does for the consortium without its operator. It registers its certificates, reports
 * that it has caught up after joining, has the replicas' view follow the directory, and switches
 * the group to the newest rules. It sends nothing while none of these is due.
 */
@NullMarked
final class Membership implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final int STEP_SECONDS = 10;
  private static final int PERIOD_MILLIS = 500;

  private final int id;
  private final ClusterConfig cluster;
  private final ReplicaCredentials credentials;
  private final NodeRecord record;
  private final NodeChannels channels;
  private final NodeLinks links;
  private final ConsortiumClient client;
  private final GroupManager manager;

  /** Whether a node that joins may get the state and all later commands. */
  private final Predicate<Directory.Node> mayFollow;

  private final ScheduledExecutorService thread;

  /** The heights that a joining node must reach; asked for once, since they keep growing. */
  private @Nullable List<Commands.ChannelHeight> goal;

  /** The nodes that said in the last step that they have the newest rules. */
  private volatile Set<Integer> able = Set.of();

  private String lastProblem = "";
  private boolean pauseBegun;

  Membership(
      int id,
      ClusterConfig cluster,
      ReplicaCredentials credentials,
      NodeRecord record,
      NodeChannels channels,
      NodeLinks links,
      ServiceProxy proxy,
      ConsortiumClient client,
      Predicate<Directory.Node> mayFollow) {
    this.mayFollow = mayFollow;
    this.id = id;
    this.cluster = cluster;
    this.credentials = credentials;
    this.record = record;
    this.channels = channels;
    this.links = links;
    this.client = client;
    manager = new GroupManager(cluster, proxy, List.of(new ManagerKey(credentials.signingKey())));
    thread =
        Executors.newSingleThreadScheduledExecutor(task -> {
          Thread made = new Thread(task, "fabric-" + id + "-membership");
          made.setDaemon(true);
          return made;
        });
  }

  void start() {
    thread.scheduleWithFixedDelay(this::step, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void step() {
    try {
      if (!pauseBegun && !cluster.restored().isEmpty()) {
        client.paused(); // so that an idle group reports its pause too
        pauseBegun = true;
      }
      changeView(this::nextChange);
      if (client.holds(OrderingRule.CONSORTIUM)
          && mustRegister(channels.directory())
          && mustRegister(client.directory())) {
        propose(new Proposal.Register(record));
      }
      Directory.Node self = channels.directory().nodes().get(id);
      if (self != null && self.role() == Directory.Role.JOINING && hasCaughtUp()) {
        propose(new Proposal.Ready());
      }
      able = askForRules();
      changeView(this::rulesSwitch);
    } catch (IOException | TimeoutException | RuntimeException e) {
      // Usual while the group is starting, or when another node made the same change first.
      if (!e.toString().equals(lastProblem) && !thread.isShutdown()) {
        lastProblem = e.toString();
        LOG.info("node {}: will try a membership step again: {}", id, e.getMessage());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean mustRegister(Directory directory) {
    Directory.Node self = directory.nodes().get(id);
    return self == null
        ? cluster.view().contains(id)
        : self.role() != Directory.Role.RETIRED && !record.saysTheSame(self.record());
  }

  private void propose(Proposal proposal) throws IOException {
    Outcome outcome = client.propose(id, credentials, proposal);
    if (!outcome.isAccepted()) {
      throw new IOException(outcome.text());
    }
  }

  private boolean hasCaughtUp() throws IOException, InterruptedException, TimeoutException {
    if (goal == null) {
      goal = client.heights();
    }
    Set<String> removed = channels.directory().removed();
    if (goal.stream()
        .anyMatch(each ->
            !removed.contains(each.channel()) && channels.height(each.channel()) < each.height())) {
      return false;
    }
    // After a restore the view can be ahead of the directory.
    return manager.refresh(STEP_SECONDS).contains(id) || manager.isReady(id);
  }

  private @Nullable ViewChange nextChange() {
    Set<Integer> past =
        Stream.concat(Stream.of(cluster.view()), manager.chain().stream().map(each -> each.view()))
            .flatMap(View::everybody)
            .map(View.Member::replica)
            .collect(Collectors.toSet());
    Directory directory = channels.directory();
    View view = manager.view();
    boolean waits =
        directory.present().stream()
            .filter(node -> node.role() == Directory.Role.JOINING)
            .anyMatch(node -> view.anyOrNull(node.id()) == null && !mayFollow.test(node));
    // Without the joiner, the view may still have to follow an earlier change.
    ViewChange ofReplicas =
        ViewPlan.next(waits ? directory.withoutJoiner() : directory, view, past);
    return ofReplicas != null ? ofReplicas : NodeOrganisations.next(directory, view);
  }

  /** Asks anew each time, because a node may return to its earlier release until the switch. */
  private Set<Integer> askForRules() {
    View view = manager.view();
    if (view.hasNewestRules()
        || !view.managers().keys().contains(credentials.signingPublicKey().raw())) {
      return Set.of();
    }
    return Stream.concat(
            Stream.of(id),
            links.sources().stream()
                .takeWhile(GrpcNodeSource::hasNewestRules)
                .map(GrpcNodeSource::node))
        .collect(Collectors.toSet());
  }

  private @Nullable ViewChange rulesSwitch() {
    return ViewPlan.rulesSwitch(channels.directory(), manager.view(), able);
  }

  private void changeView(Supplier<@Nullable ViewChange> due)
      throws InterruptedException, TimeoutException {
    if (due.get() == null) {
      return;
    }
    View base = manager.refresh(STEP_SECONDS);
    ViewChange change = due.get();
    if (change != null && base.contains(id)) {
      View now = manager.change(any -> change, this::collectApprovals, STEP_SECONDS);
      LOG.info("node {}: the group is in view {}", id, now.id());
    }
  }

  /** Asks the other nodes until enough of them have signed. */
  private List<Signed> collectApprovals(ViewChange change) {
    List<Signed> approvals = new ArrayList<>(manager.approvals(change));
    View.Managers managers = manager.view().managers();
    byte[] statement = statement(change);
    for (GrpcNodeSource source : links.sources()) {
      Bytes key = keyOf(source.node());
      int position = key == null ? -1 : managers.keys().indexOf(key);
      if (position >= 0 && approvals.size() < managers.needed()) {
        Bytes signature = new Bytes(source.askForApproval(statement));
        if (cluster.verifier().key(managers.keys().get(position), statement, signature)) {
          approvals.add(new Signed(position, signature));
        }
      }
    }
    if (approvals.size() < managers.needed()) {
      throw new IllegalStateException("too few nodes have signed the next view so far");
    }
    return approvals;
  }

  /** The directory is empty until a node has registered. Until then, the nodes are the founders. */
  private @Nullable Bytes keyOf(int node) {
    Directory.Node known = channels.directory().nodes().get(node);
    return known != null ? known.key() : Founders.of(cluster).keys().get(node);
  }

  private byte[] statement(ViewChange change) {
    return Statements.viewChange(cluster.domains().now(), change.hash());
  }

  /** This node's signature if the statement is that of a change it would make, else nothing. */
  byte[] approve(byte[] statement) {
    for (ViewChange change : Arrays.asList(nextChange(), rulesSwitch())) {
      if (change != null && Arrays.equals(statement, statement(change))) {
        List<Signed> own = manager.approvals(change);
        return own.isEmpty() ? new byte[0] : own.get(0).signature().array();
      }
    }
    return new byte[0];
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
