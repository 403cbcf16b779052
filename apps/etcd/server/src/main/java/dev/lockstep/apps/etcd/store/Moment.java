package dev.lockstep.apps.etcd.store;

import org.jspecify.annotations.NullMarked;

/** A point in the history: the change with this index in this revision has just been made. */
@NullMarked
record Moment(long revision, int index) {
  static Moment endOf(long revision) {
    return new Moment(revision, Integer.MAX_VALUE);
  }

  /** What a transaction saw that began at a revision and had made this many changes. */
  static Moment after(long revision, int changes) {
    return changes == 0 ? endOf(revision) : new Moment(revision + 1, changes - 1);
  }

  boolean includes(Version version) {
    return version.mod < revision || (version.mod == revision && version.index <= index);
  }
}
