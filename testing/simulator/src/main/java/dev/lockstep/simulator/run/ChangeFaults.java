package dev.lockstep.simulator.run;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.SimNetwork;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.FaultEvent;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The faults that are aimed at changes of the group. A plan cannot say when those happen, so these
 * faults watch the proposals and strike when they see a change, or the first instance of a view.
 */
@NullMarked
final class ChangeFaults implements SimNetwork.Interceptor {
  private static final int STRIKE_PERCENT = 60;
  private static final int SPLIT_TIMEOUTS = 5;
  private static final int ABSENCE_TIMEOUTS = 16;

  private final Cluster cluster;
  private final World world;
  private final SplittableRandom random;
  private final long timeoutMicros;

  /** The faults that have begun, with the replicas that they may hit as a bit mask. */
  private final Map<Fault, Long> armed = new EnumMap<>(Fault.class);

  /** What the manager has asked for, by digest. */
  private final Map<Digest, Request> requests = new HashMap<>();

  private long lastChange;
  private int newestView;
  private @Nullable ChangeSplit split;

  /** The proposal whose sender loses power. It reaches {@link #listener} only. */
  private Message.@Nullable Propose lastWords;

  private int listener;

  ChangeFaults(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    world = cluster.world();
    timeoutMicros = world.config().timing().requestTimeout();
  }

  /** The fault may strike from now on, until the network heals. */
  void arm(FaultEvent event) {
    armed.put(event.fault(), event.targets());
  }

  @Override
  public SimNetwork.Fate onSend(int from, int to, Message message) {
    if (armed.isEmpty() && lastChange == 0) {
      return SimNetwork.Fate.PASS;
    }
    if (message instanceof Message.ClientRequest sent
        && sent.request().kind() == Request.Kind.RECONFIGURE) {
      requests.put(sent.request().digest(), sent.request());
    }
    if (world.isHealed() || from >= world.replicas() || to >= world.replicas()) {
      return SimNetwork.Fate.PASS;
    }
    if (split != null && split.isOver(world.now())) {
      split = null;
    }
    if (message instanceof Message.Propose propose && !world.isByzantine(from)) {
      watch(from, propose);
    }
    boolean lost =
        (to != listener && message.equals(lastWords))
            || (split != null && split.loses(from, to, message));
    return lost ? SimNetwork.Fate.DROP : SimNetwork.Fate.PASS;
  }

  private void watch(int leader, Message.Propose propose) {
    View next = propose.instance() > lastChange ? nextViewOrNull(leader, propose) : null;
    if (next != null) {
      lastChange = propose.instance();
      if (split == null && strikes(Fault.CHANGE_SPLIT)) {
        long until = world.now() + timeoutMicros * (3 + random.nextInt(SPLIT_TIMEOUTS));
        split = new ChangeSplit(viewAt(leader), next, world.replicas(), until, random);
      }
      if (strikes(Fault.CHANGE_ABSENCE)) {
        removeMember(leader);
      }
    }
    if (propose.batch().header().view() > newestView) {
      newestView = propose.batch().header().view();
      if (strikes(Fault.CHANGE_POWER)) {
        cutPower(leader, propose);
      }
    }
  }

  /** The view that the proposal would make if the managers have signed it. */
  private @Nullable View nextViewOrNull(int leader, Message.Propose propose) {
    View view = viewAt(leader);
    for (Reference reference : propose.batch().references()) {
      Request request = requests.get(reference.digest());
      ViewChange.Request asked =
          request == null ? null : ViewChange.Request.decodeOrNull(request.operation());
      if (asked == null) {
        continue;
      }
      ViewChangeRule rule = ViewChangeRule.STANDARD;
      ViewChangeRule.Case given =
          new ViewChangeRule.Case(
              view, propose.instance(), asked.approvals().size(), any -> true, any -> false);
      if (rule.refusalOrNull(asked.change(), given) == null) {
        return rule.next(asked.change(), view, propose.instance(), propose.regency());
      }
    }
    return null;
  }

  private boolean strikes(Fault fault) {
    if (!armed.containsKey(fault) || random.nextInt(100) >= STRIKE_PERCENT) {
      return false;
    }
    world.figures().happened(fault.label());
    world.trace("world", "STRIKES " + fault.label());
    return true;
  }

  private View viewAt(int leader) {
    return cluster.node(leader).replicaOrNull().view();
  }

  private int anyMember(int leader) {
    List<View.Member> members = viewAt(leader).members();
    return members.get(random.nextInt(members.size())).replica();
  }

  /** Once in a run. */
  private void removeMember(int leader) {
    int victim = anyMember(leader);
    long targets = armed.getOrDefault(Fault.CHANGE_ABSENCE, 0L);
    if (victim != leader && (targets >>> victim & 1) != 0) {
      armed.remove(Fault.CHANGE_ABSENCE);
      ReplicaNode node = cluster.node(victim);
      long until = world.now() + ABSENCE_TIMEOUTS * timeoutMicros;
      world.schedule(world.now(), () -> node.kill(until));
      world.schedule(until, node::restartIfDue);
    }
  }

  private void cutPower(int leader, Message.Propose propose) {
    lastWords = propose;
    listener = anyMember(leader);
    ReplicaNode node = cluster.node(leader);
    long until = world.now() + 1 + random.nextLong(timeoutMicros / 8);
    world.schedule(world.now(), () -> cluster.cutPower(node, until));
    world.schedule(until, node::restartIfDue);
  }
}
