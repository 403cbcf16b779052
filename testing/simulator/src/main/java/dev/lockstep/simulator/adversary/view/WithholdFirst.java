package dev.lockstep.simulator.adversary.view;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps its proposal for the first instance of a new view to itself, and sends the later ones. The
 * next leader fills that instance with a NOOP.
 */
@NullMarked
public final class WithholdFirst extends Behaviour {
  public static final String NAME = "withhold-first";

  private int newestView;
  private long withheld;

  public WithholdFirst() {
    super(NAME);
  }

  @Override
  protected void propose(AdversaryContext context, int to, Message.Propose propose) {
    if (propose.batch().header().view() > newestView) {
      newestView = propose.batch().header().view();
      withheld = propose.instance();
    }
    if (propose.instance() != withheld) {
      context.send(to, propose);
    }
  }
}
