package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.plan.FaultEvent;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A learner and a member are cut off until they need a state. The learner then replaces another
 * member, and a third one dies. So the new view depends on the removed member (trace F98).
 */
@NullMarked
final class HandoverPlot extends Plot {
  private final int learner;
  private boolean isCut;
  private long cutAt;

  HandoverPlot(Cluster cluster, FaultEvent event) {
    super(cluster, event);
    learner = world.config().replicas();
    ReplicaNode removed = others().get(random.nextInt(others().size()));
    int window = world.config().view().window();
    when(
        () -> cluster.decisions() > 0,
        () ->
            manager.ask(
                ViewChange.of(manager.view()).withLearner(new View.Member(learner, 1)), 0, 1));
    when(
        () -> hears(() -> manager.isReady(learner)),
        () -> {
          isCut = true;
          cutAt = cluster.decisions();
        });
    when(
        () -> cluster.decisions() > cutAt + 3 * world.config().checkpointing().period() + window,
        () ->
            manager.ask(
                ViewChange.of(manager.view())
                    .withMember(new View.Member(learner, 1))
                    .without(removed.id()),
                0,
                1));
    when(
        () -> hears(() -> manager.view().contains(learner)),
        () -> {
          dying.leave();
          isCut = false;
          world.figures().happened("handover-needed");
        });
  }

  private boolean hears(BooleanSupplier condition) {
    if (random.nextInt(4) == 0) {
      manager.look();
    }
    return condition.getAsBoolean();
  }

  @Override
  boolean loses(int from, int to, Message message) {
    return isCut && (from == learner || to == learner || from == victim.id() || to == victim.id());
  }
}
