package dev.lockstep.cli.growth;

import org.jspecify.annotations.NullMarked;

/** The features of one group, as the growth benchmark measures them. Found by a service loader. */
@NullMarked
public interface Scenario {
  /** As in {@code --only}. */
  String name();

  /** The usual number of entries. */
  int size();

  /** Makes and starts the group {@code g}. */
  void found(Rig rig) throws Exception;

  /** Adds the entries from one number up to the other, or deletes them if the second is lower. */
  void resize(Rig rig, int from, int to) throws Exception;

  /** Measures the items, and leaves the entries as they are. The first item is the baseline. */
  void measure(Rig rig, int size) throws Exception;
}
