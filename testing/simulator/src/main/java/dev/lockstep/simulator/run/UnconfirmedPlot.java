package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.plan.FaultEvent;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A member is cut off while two of its three peers take a checkpoint and restart, so it installs a
 * state. One of those two never confirms it, and dies (trace F90). In most runs the group decides a
 * view before that, which then lacks its certificate (trace F99).
 */
@NullMarked
final class UnconfirmedPlot extends Plot {
  private enum Stage {
    BEFORE,
    CUT,
    FETCHING,
    UNVERIFIED
  }

  private Stage stage = Stage.BEFORE;

  UnconfirmedPlot(Cluster cluster, FaultEvent event) {
    super(cluster, event);
    ReplicaNode witness = others().get(0);
    ReplicaNode idle = others().get(1);
    long past = world.config().view().window() + 1L;
    when(
        () -> newestCheckpoint(idle) > 0 && victim.lastDelivered() > newestCheckpoint(idle),
        () -> stage = Stage.CUT);
    when(
        () ->
            Math.min(newestCheckpoint(witness), newestCheckpoint(dying))
                > victim.lastDelivered() + past,
        () -> {
          for (ReplicaNode node : List.of(witness, dying)) {
            node.kill(0);
            node.start();
          }
          stage = Stage.FETCHING;
        });
    when(() -> world.figures().count(Event.TRANSFER_INSTALLED) > 0, () -> stage = Stage.UNVERIFIED);
    if (random.nextInt(4) > 0) {
      when(() -> true, () -> manager.ask(ViewChange.of(manager.view()), 0, 1));
      when(() -> idle.isRunning() && idle.replicaOrNull().view().id() > 0, () -> {});
    }
    when(() -> true, dying::leave);
  }

  @Override
  boolean loses(int from, int to, Message message) {
    return switch (stage) {
      case BEFORE -> false;
      case CUT -> from == victim.id() || to == victim.id();
      // The group must not reach the next turn of its schedule meanwhile.
      case FETCHING ->
          message instanceof Message.Propose
              || isConfirmation(from, message)
              || (to == victim.id() && bringsDecisions(message));
      case UNVERIFIED -> isConfirmation(from, message);
    };
  }

  private boolean isConfirmation(int from, Message message) {
    return from == dying.id()
        && (message instanceof Message.Offers
            || message instanceof Message.Certify
            || message instanceof Message.Views);
  }

  private static boolean bringsDecisions(Message message) {
    return message instanceof Message.Decision
        || message instanceof Message.Sync
        || (message instanceof Message.Fetched end && end.next() > end.from());
  }
}
