package dev.lockstep.fabric.node;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The channels that order nothing after a restore, because peers may hold later blocks than the
 * backup.
 *
 * @param restore the instance of the last backup that was restored; 0 if there was none
 */
@NullMarked
record RestorePause(long restore, List<String> channels) {
  static final RestorePause NONE = new RestorePause(0, List.of());

  boolean holds(String channel) {
    return channels.contains(channel);
  }

  RestorePause without(String channel) {
    return new RestorePause(
        restore, channels.stream().filter(each -> !each.equals(channel)).toList());
  }
}
