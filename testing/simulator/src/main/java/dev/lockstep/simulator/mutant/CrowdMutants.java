package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Mutants.BFT;
import static dev.lockstep.simulator.mutant.Mutants.breaks;
import static dev.lockstep.simulator.mutant.Mutants.stalls;

import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.machine.Flaw;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants with which an overload outlasts its cause, or is taken for a fault. */
@NullMarked
final class CrowdMutants {
  private static final Restrictions CROWDS = BFT.withFault("crowd");

  private CrowdMutants() {}

  static List<Mutant> all() {
    return List.of(
        stalls("handshakes-in-kernel-order", "connections wait for longer than their dialers do")
            .at(
                new Flaw() {
                  @Override
                  public boolean drainsKernelQueue() {
                    return false;
                  }
                })
            .huntedIn(CROWDS),
        stalls("sends-without-links", "a client sends to whichever replicas it has reached")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean maySend(QuorumSystem quorums, long linked) {
                    return true;
                  }
                })
            .huntedIn(CROWDS),
        breaks("room-for-every-client", "the requests of all clients together have no bound")
            .in(
                RequestRule.class,
                new RequestRule() {
                  @Override
                  public boolean boundsAllClients() {
                    return false;
                  }
                })
            .huntedIn(CROWDS),
        stalls("forgets-unheld", "a request that found no room is not authentic when proposed")
            .in(
                RequestRule.class,
                new RequestRule() {
                  @Override
                  public boolean remembersUnheld() {
                    return false;
                  }
                })
            .huntedIn(CROWDS),
        stalls("dead-sessions-stay", "the sessions of programs that have ended keep their room")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public boolean endsIdleSessions(View view) {
                    return false;
                  }
                })
            .huntedIn(CROWDS));
  }
}
