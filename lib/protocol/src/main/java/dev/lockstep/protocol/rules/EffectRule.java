package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/** When a replica concludes that its own execution went wrong (RULES 48). Pure. */
@NullMarked
public interface EffectRule {
  EffectRule STANDARD = new EffectRule() {};

  /**
   * Whether so many members with other effects are enough. In crash mode too, f of them may be the
   * wrong ones.
   */
  default boolean isOutvoted(int members, View view) {
    return members > view.faults();
  }
}
