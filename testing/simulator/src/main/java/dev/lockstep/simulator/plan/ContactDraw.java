package dev.lockstep.simulator.plan;

import dev.lockstep.simulator.adversary.client.ClientBadTags;
import dev.lockstep.simulator.adversary.follower.FaultyContact;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Adds the two adversaries that only runs with {@link Restrictions#contacts} can use. */
@NullMarked
final class ContactDraw {
  private ContactDraw() {}

  static RunConfig apply(RunConfig usual) {
    Restrictions origin = usual.origin();
    if (!origin.contacts()
        || origin.adversary() != null
        || origin.fault() != null
        || usual.pace() != Pace.STEADY) {
      return usual;
    }
    SplittableRandom random = RunConfigDraw.stream(usual.seed(), "contacts");
    SortedMap<Integer, List<String>> replicas = new TreeMap<>(usual.adversaries());
    if (RunConfigDraw.chance(random, 50)) {
      replicas.replaceAll((replica, names) -> List.of(FaultyContact.NAME, names.get(0)));
    }
    List<String> clients = new ArrayList<>(usual.clientAdversaries());
    if (!clients.isEmpty() && RunConfigDraw.chance(random, 50)) {
      clients.set(0, ClientBadTags.NAME);
    }
    return usual.withAdversaries(replicas, clients);
  }
}
