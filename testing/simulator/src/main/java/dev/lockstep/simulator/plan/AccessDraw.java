package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Consortium;
import org.jspecify.annotations.NullMarked;

/** Gives the first view of a run with {@link Restrictions#access} its organisations. */
@NullMarked
final class AccessDraw {
  private AccessDraw() {}

  static RunConfig apply(RunConfig usual) {
    if (!usual.origin().access()) {
      return usual;
    }
    View view = usual.view().withRulesVersion(RulesVersion.NEWEST).withAccess(Consortium.FIRST);
    return new RunConfigBuilder(usual).view(view).build();
  }
}
