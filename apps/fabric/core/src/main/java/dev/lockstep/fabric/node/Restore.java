package dev.lockstep.fabric.node;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Generations;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A restore of the group from a backup.
 *
 * @param instance the last one whose requests were made before it
 * @param view in which the group continued; null if that was the backup's
 */
@NullMarked
record Restore(long instance, @Nullable View view) {
  /** Those of which the service learns, oldest first. */
  static List<Restore> allOf(ClusterConfig cluster) {
    List<Long> instances = Generations.restoresUnderSecondRules(cluster.domains(), cluster.view());
    List<Domains.Restored> entries =
        cluster.domains().restored().stream()
            .filter(each ->
                GroupRule.KNOWN_RESTORES.holdsIn(
                    Objects.requireNonNullElse(each.view(), cluster.view())))
            .toList();
    // Of two at one instance, the later one has replaced the earlier one.
    Map<Long, Restore> restores = new TreeMap<>();
    for (int i = 0; i < instances.size(); i++) {
      restores.put(instances.get(i), new Restore(instances.get(i), entries.get(i).view()));
    }
    return List.copyOf(restores.values());
  }
}
