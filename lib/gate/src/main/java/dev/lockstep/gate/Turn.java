package dev.lockstep.gate;

import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.tree.AbstractInsnNode;

/**
 * The turns of a loop, or the calls of a function, that take elements in an open order.
 *
 * @param fetch the instruction that takes the elements
 * @param order why their order is open
 */
@NullMarked
record Turn(AbstractInsnNode fetch, Site site, Source order) {
  /** The hazard of a value that an earlier turn has left in this place. */
  Source carried(String place) {
    return new Source(Hazard.CARRIED, site, place, null, order);
  }
}
