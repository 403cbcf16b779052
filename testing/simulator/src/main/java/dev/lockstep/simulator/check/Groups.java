package dev.lockstep.simulator.check;

import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Which group orders which instance, as far as any correct replica knows. */
final class Groups {
  /** More than there are replicas in any run; ids are below it. */
  static final int REPLICAS = 64;

  private final List<Group> groups = new ArrayList<>();
  private final Set<Integer> byzantine;

  Groups(CheckContext context) {
    byzantine = context.byzantine();
    groups.add(new Group(context.view(), byzantine));
  }

  /** To be told of everything, before anybody asks. */
  void saw(Sighting sighting) {
    if (sighting instanceof Sighting.ViewKnown seen && seen.view().id() > newest().view().id()) {
      groups.add(new Group(seen.view(), byzantine));
    }
  }

  Group newest() {
    return groups.get(groups.size() - 1);
  }

  /** The members that vote at the instance. */
  Group at(long instance) {
    int i = groups.size() - 1;
    while (i > 0 && groups.get(i).view().firstInstance() > instance) {
      i--;
    }
    return groups.get(i);
  }

  View viewAt(long instance) {
    return at(instance).view();
  }

  /** Whether it holds for any view: for those who may act on what they know, which may be old. */
  boolean any(Predicate<Group> condition) {
    return groups.stream().anyMatch(condition);
  }

  boolean isByzantineMode() {
    return groups.get(0).isByzantineMode();
  }
}
