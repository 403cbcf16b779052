package dev.lockstep.simulator.run;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.Weights;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.adversary.view.WithholdFirst;
import dev.lockstep.simulator.client.ByzantineClient;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.Machine;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.LeaseDraw;
import dev.lockstep.simulator.plan.Pace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * What the managers of a group do to it in a random run (RULES 32 to 35): replicas come, follow,
 * take the place of others, or lead; weights, f and limits change, and clients are revoked. Now and
 * then they ask for what must not happen: forged, replayed, too early, twice at a time.
 */
final class Changes {
  private static final int MANAGERS = 3;

  /** The longest that a quiet group is left alone before its last change. */
  private static final int QUIET_TIMEOUTS = 30;

  /** The state of a valid change in the calm group, whose delay is checked. */
  private enum LastChange {
    NOT_DUE,
    DUE,
    ASKED,
    DONE
  }

  private final World world;
  private final SimManager manager;
  private final SplittableRandom random;

  /** Clients that lie. */
  private final List<ByzantineClient> liars;

  /** Until then it changes the group at random. A quiet run's restarts come after that. */
  private final long until;

  private LastChange lastChange = LastChange.NOT_DUE;
  private long lastChangeAt;

  /** The view that the last change must replace. */
  private int replaced;

  /** The next replica that was never a member. */
  private int next;

  private ViewChange.Request last;

  /** Null in a group without an access policy. */
  private Function<View, ViewChange> policyChanges;

  Changes(Cluster cluster, List<ByzantineClient> liars, SplittableRandom random) {
    world = cluster.world();
    this.random = random;
    manager = new SimManager(cluster);
    this.liars = liars;
    until = world.config().healAt() / (world.config().pace() == Pace.STEADY ? 1 : 3);
    next = world.config().replicas();
  }

  /** Half of the changes are then these. */
  void include(Function<View, ViewChange> ofPolicy) {
    policyChanges = ofPolicy;
  }

  void start() {
    manager.start();
    later();
  }

  private void later() {
    long timeout = world.config().timing().requestTimeout();
    world.schedule(world.now() + timeout / 4 + random.nextLong(timeout), this::step);
  }

  private void step() {
    manager.look();
    if (world.now() < until && !manager.isWaiting()) {
      change(manager.view());
    } else if (isChanging() && world.now() >= lastChangeAt) {
      continueLastChange();
    }
    later();
  }

  /** In most runs the managers make one more change once the group is calm. */
  void onCalm() {
    if (lastChange == LastChange.NOT_DUE) {
      lastChange = random.nextInt(100) < 60 ? LastChange.DUE : LastChange.DONE;
      long quiet =
          world.config().pace() == Pace.STEADY
              ? 0
              : QUIET_TIMEOUTS * world.config().timing().requestTimeout();
      lastChangeAt = world.now() + random.nextLong(quiet + 1);
    }
  }

  /** Whether that change has not taken effect yet. */
  boolean isChanging() {
    return lastChange == LastChange.DUE || lastChange == LastChange.ASKED;
  }

  private void continueLastChange() {
    View view = manager.view();
    ViewChange.Result answer = manager.answerOrNull();
    if (lastChange == LastChange.ASKED && view.id() > replaced) {
      lastChange = LastChange.DONE;
      world.saw(new Sighting.Changing(true));
      return;
    }
    boolean isDecided =
        lastChange == LastChange.ASKED && answer != null && answer.view() > replaced;
    if (manager.isWaiting() || isDecided) {
      return;
    }
    if (lastChange == LastChange.ASKED && answer != null) {
      checkNotDisplaced(view, answer);
    }
    if (lastChange == LastChange.DUE) {
      lastChange = LastChange.ASKED;
      replaced = view.id();
      world.saw(new Sighting.Changing(false));
    }
    liars.forEach(ByzantineClient::beforeChange);
    boolean mayBeAhead =
        world.config().has(Fault.CLOCK_LEAP) || world.config().has(Fault.KEY_RETRY);
    manager.ask(mayBeAhead ? ViewChange.of(view).withCorrectedTime() : ViewChange.of(view), two());
  }

  /** Under the first rules a faulty leader can put junk first, and is replaced for it. */
  private void checkNotDisplaced(View view, ViewChange.Result answer) {
    boolean mayBeDisplaced =
        view.rulesVersion() == RulesVersion.FIRST && !world.config().adversaries().isEmpty();
    if (!mayBeDisplaced && ViewChange.Result.TOO_MANY.equals(answer.refusal())) {
      throw new Violation("V6", "the managers' change is refused: " + answer.refusal());
    }
  }

  private void change(View view) {
    if (view.limits().policy().tuning() && manager.tune()) {
      world.figures().happened("tuning-asked");
      return;
    }
    if (view.limits().policy().tuning() && random.nextBoolean()) {
      manager.tuneBadly(new Random(random.nextLong()));
      return;
    }
    int dice = random.nextInt(100);
    ViewChange wanted = wanted(view);
    if (dice < 8 && last != null) {
      manager.ask(last);
    } else if (dice < 14) {
      manager.ask(wanted, random.nextInt(MANAGERS));
    } else if (dice < 18) {
      int one = random.nextInt(MANAGERS);
      manager.ask(wanted, one, one);
    } else if (dice < 26) {
      // Without its word, perhaps without having followed at all.
      Member stranger = new Member(any(List.of(next, Math.max(0, next - 1))), 1);
      manager.ask(request(ViewChange.of(view).withMember(stranger)));
    } else {
      manager.ask(request(wanted));
      if (dice < 40) {
        manager.ask(wanted(view), two());
      }
    }
  }

  private ViewChange.Request request(ViewChange change) {
    last = manager.request(change, two());
    return last;
  }

  private int[] two() {
    int one = random.nextInt(MANAGERS);
    return new int[] {one, (one + 1) % MANAGERS};
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  /** Something that could be of use. */
  private ViewChange wanted(View view) {
    ViewChange same = ViewChange.of(view);
    if (world.config().has(Fault.CORRECTED_CODE) && random.nextBoolean()) {
      return serviceSwitch(view);
    }
    if (policyChanges != null && random.nextBoolean()) {
      return policyChanges.apply(view);
    }
    for (int liar : world.byzantine()) {
      if (world.config().adversaries().get(liar).contains(WithholdFirst.NAME)
          && view.contains(liar)
          && random.nextBoolean()) {
        return same.withLeader(liar).withCorrectedTime();
      }
    }
    List<Integer> ready = new ArrayList<>();
    for (Member learner : view.learners()) {
      if (manager.isReady(learner.replica())) {
        ready.add(learner.replica());
      }
    }
    if (!ready.isEmpty() && random.nextInt(100) < 80) {
      int weight = any(view.members()).weight();
      ViewChange more = same.withMember(new Member(any(ready), weight));
      return random.nextInt(3) == 0 ? more : more.without(leaver(view));
    }
    if (next < world.replicas()
        && view.learners().size() < 2
        && random.nextInt(100) < joinPercent()) {
      return same.withLearner(new Member(next++, 1));
    }
    return other(view, same);
  }

  private static ViewChange serviceSwitch(View view) {
    ViewChange change = ViewChange.of(view).withServiceVersion(view.serviceVersion() + 1);
    return GroupRule.NAMED_MIGRATION_CODE.holdsIn(view)
        ? change.withCodeVersion(Machine.CODE)
        : change;
  }

  /** A learner asks for empty batches, and so ends the silence of a quiet run. */
  private int joinPercent() {
    return world.config().pace() == Pace.STEADY ? 70 : 15;
  }

  private int leaver(View view) {
    return random.nextBoolean() ? view.leaderOrder().get(0) : any(view.members()).replica();
  }

  /** A client that lies: others would miss what they ask for. */
  private Bytes liar() {
    int place = world.config().workload().clients() + random.nextInt(liars.size());
    return World.clientId(place).bytes();
  }

  /** Other replies, or another leader order with other heavy members. */
  private ViewChange geoChange(View view, ViewChange same) {
    if (random.nextBoolean()) {
      return same.withPolicy(
          view.limits().policy().withReplies(any(List.of(Policy.Replies.values()))));
    }
    List<Integer> order = new ArrayList<>(view.leaderOrder());
    Collections.shuffle(order, new Random(random.nextLong()));
    int heavy = Weights.heavyCount(view.mode(), view.size(), view.faults());
    return Weights.withHeavy(view.mode(), same.withLeaderOrder(order), order.subList(0, heavy));
  }

  private ViewChange other(View view, ViewChange same) {
    if (world.config().origin().geo() && random.nextBoolean()) {
      return geoChange(view, same);
    }
    if (world.config().origin().leases() && random.nextInt(4) == 0) {
      return LeasePolicy.with(
          same, random.nextInt(3) == 0 ? 0 : LeaseDraw.length(world.config(), random));
    }
    Limits limits = view.limits();
    long patience = world.config().timing().requestTimeout();
    return switch (random.nextInt(13)) {
      case 10, 11 -> serviceSwitch(view);
      case 12 -> withoutExtensions(view);
      case 0 -> same.withMember(any(view.members()).withWeight(1 + random.nextInt(4)));
      case 1 ->
          same.withFaults(
              Math.max(world.config().view().faults(), view.faults() + random.nextInt(3) - 1));
      case 2 -> same.without(leaver(view));
      case 3, 6, 7 -> same.withLeader(any(view.members()).replica());
      case 4 -> liars.isEmpty() ? same : same.withRevoked(liar());
      case 8 -> same.withRules(Math.min(RulesVersion.NEWEST, view.rulesVersion() + 1));
      case 5 -> view.learners().isEmpty() ? same : same.without(any(view.learners()).replica());
      default ->
          same.withLimits(
              limits.with(
                  any(List.of(2_048, 8_192, 65_536)),
                  limits.clockBoundMicros(),
                  any(List.of(0L, patience / 2, patience, 2 * patience))));
    };
  }

  /** As a program might make it from scratch. */
  private static ViewChange withoutExtensions(View view) {
    return new ViewChange(
        view.id(),
        view.members(),
        view.learners(),
        view.faults(),
        view.limits(),
        view.managers(),
        ViewChange.SAME,
        view.revokedIdentities());
  }
}
