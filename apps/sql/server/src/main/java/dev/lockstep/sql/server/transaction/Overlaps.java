package dev.lockstep.sql.server.transaction;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The commits that have removed and inserted rows in place of statements, or freed locks before
 * their end. A statement that runs meanwhile could take a changed row for a deleted one, or get a
 * lock too early, so it is run again. Safe for any number of threads.
 */
@NullMarked
public final class Overlaps {
  private static final int KEPT = 1000;

  /** The tables of each, oldest first. */
  private final Deque<Set<String>> recent = new ArrayDeque<>();

  private long count;
  private boolean isOpen;

  /** Such a commit begins. */
  public synchronized void open(Set<String> tables) {
    isOpen = true;
    count++;
    recent.add(tables);
    if (recent.size() > KEPT) {
      recent.poll();
    }
  }

  synchronized void close() {
    isOpen = false;
  }

  synchronized boolean isOpen() {
    return isOpen;
  }

  /** Stands for all that have ended. */
  synchronized long mark() {
    return isOpen ? count - 1 : count;
  }

  /** Whether one after a mark has used any of these tables. */
  synchronized boolean meet(long mark, Set<String> tables) {
    return count - mark > recent.size()
        || recent.stream()
            .skip(recent.size() - (count - mark))
            .anyMatch(each -> !Collections.disjoint(each, tables));
  }

  synchronized boolean anySince(long mark) {
    return count > mark;
  }
}
