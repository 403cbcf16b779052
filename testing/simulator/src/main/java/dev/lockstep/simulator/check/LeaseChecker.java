package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * I23: a leased reply shows everything that any replica had delivered when the read first arrived.
 * At that moment, a quorum of the view had not testified for a later regency.
 *
 * <p>The second part fails long before a client sees a stale value.
 */
@NullMarked
final class LeaseChecker implements Observer {
  private record Read(int replica, Digest request) {}

  private record Tenure(int view, long regency) {}

  private final Map<Integer, View> views = new HashMap<>();

  /** The last instance that anybody had delivered when the read first arrived. */
  private final Map<Read, Long> arrivals = new HashMap<>();

  private final Map<Read, Long> served = new HashMap<>();
  private final Map<Integer, Tenure> tenures = new HashMap<>();
  private final Map<Integer, Long> deliveredAt = new HashMap<>();

  /** Reads that arrived, at least once, while their replica could rightly hold a lease. */
  private final Set<Read> justified = new HashSet<>();

  private final List<Testimony> testimonies = new ArrayList<>();

  /** By replica: the testimonies before this position are of votes that it has lost since. */
  private final Map<Integer, Integer> outdated = new HashMap<>();

  private final boolean isOn;
  private long delivered;

  LeaseChecker(CheckContext context) {
    views.put(context.view().id(), context.view());
    isOn = !context.view().byzantine();
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (!isOn) {
      return;
    }
    if (sighting instanceof Sighting.ViewKnown seen) {
      views.put(seen.view().id(), seen.view());
    } else if (sighting instanceof Sighting.Delivered seen) {
      delivered = Math.max(delivered, seen.delivery().instance());
      deliveredAt.put(seen.replica(), seen.delivery().instance());
    } else if (sighting instanceof Sighting.Started seen) {
      deliveredAt.remove(seen.replica());
      if (seen.state().kind() == StartState.Kind.LOST) {
        outdated.put(seen.replica(), testimonies.size());
      }
    } else if (sighting instanceof Sighting.Sent seen) {
      sent(seen.from(), seen.message());
    } else if (sighting instanceof Sighting.ReadArrived seen) {
      arrived(new Read(seen.replica(), seen.request()));
    } else if (sighting instanceof Sighting.ReadServed seen) {
      served.merge(new Read(seen.replica(), seen.request()), seen.instance(), Math::max);
    } else if (sighting instanceof Sighting.Replied seen
        && seen.message() instanceof LeasedReply leased) {
      replied(new Read(seen.replica(), leased.reply().requestDigest()));
    }
  }

  private void sent(int from, Message message) {
    if (message instanceof LeaseMessage lease && lease.step() == LeaseMessage.Step.ASK) {
      tenures.put(from, new Tenure(lease.view(), lease.regency()));
    } else if (message instanceof Message.StopData stopData) {
      testimonies.add(stopData.testimony().core());
    } else if (message instanceof Message.Sync sync) {
      sync.entries().stream()
          .map(Message.SignedTestimony::core)
          .filter(each -> each.replica() == from)
          .forEach(testimonies::add);
    }
  }

  private void arrived(Read read) {
    arrivals.putIfAbsent(read, delivered);
    Tenure tenure = tenures.get(read.replica());
    if (tenure != null && isHeld(tenure, read.replica())) {
      justified.add(read);
    }
  }

  /** Whether the tenure's view is open at the leader, and no later regency can begin in it yet. */
  private boolean isHeld(Tenure tenure, int leader) {
    View view = Objects.requireNonNull(views.get(tenure.view()));
    View next = views.get(view.id() + 1);
    if (next != null && deliveredAt.getOrDefault(leader, 0L) + 1 >= next.firstInstance()) {
      return false;
    }
    Group group = new Group(view, Set.of());
    long silent = 0;
    for (View.Member member : view.members()) {
      silent |= group.bit(member.replica());
    }
    for (int i = 0; i < testimonies.size(); i++) {
      Testimony each = testimonies.get(i);
      if (each.regency() > tenure.regency()
          && each.lastDelivered() >= view.firstInstance() - view.window()
          && i >= outdated.getOrDefault(each.replica(), 0)) {
        silent &= ~group.bit(each.replica());
      }
    }
    return group.isVoteQuorum(silent);
  }

  private void replied(Read read) {
    long needed = Objects.requireNonNull(arrivals.get(read));
    long seen = Objects.requireNonNull(served.get(read));
    if (seen < needed) {
      throw violation(read, "from instance " + seen + ", but " + needed + " was delivered before");
    }
    if (!justified.contains(read)) {
      throw violation(read, "although its view had ended or too many had testified since");
    }
  }

  private static Violation violation(Read read, String what) {
    return new Violation("I23", "replica " + read.replica() + " answers a read alone " + what);
  }
}
