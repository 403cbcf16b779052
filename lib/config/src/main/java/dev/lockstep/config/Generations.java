package dev.lockstep.config;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What the entries {@code restored} of a configuration say about the group's histories. */
@NullMarked
public final class Generations {
  private Generations() {}

  /**
   * The id of a new generation: 128 random bits, and 128 bits of the generation that it ends. A
   * second restore of one backup drops the entry of the first, so this is the only trace of it.
   */
  public static Digest newId(Digest ended) {
    SecureRandom random = new SecureRandom();
    return new Digest(random.nextLong(), random.nextLong(), ended.c(), ended.d());
  }

  /** Whether the group's last restore ended this generation. */
  public static boolean lastEnded(Domains group, Digest generation) {
    if (group.restored().isEmpty()) {
      return false;
    }
    Digest id = group.restored().get(group.restored().size() - 1).id();
    return id.c() == generation.c() && id.d() == generation.d();
  }

  /** The last instance that two generations of one group share. */
  public static long commonInstances(Domains one, Domains other) {
    return Stream.concat(
            one.restored().stream().filter(each -> !other.restored().contains(each)),
            other.restored().stream().filter(each -> !one.restored().contains(each)))
        .mapToLong(Domains.Restored::after)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * The backups' instances, for the restores that continued under rules version 2. A group that has
   * switched to that version gets a view with each restore.
   */
  public static List<Long> restoresUnderSecondRules(Domains group, View first) {
    return group.restored().stream()
        .filter(
            each ->
                Objects.requireNonNullElse(each.view(), first).rulesVersion() > RulesVersion.FIRST)
        .map(Domains.Restored::after)
        .toList();
  }
}
