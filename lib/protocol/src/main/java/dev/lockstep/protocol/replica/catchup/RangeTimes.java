package dev.lockstep.protocol.replica.catchup;

import dev.lockstep.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * How long each source needs for a range of decisions, also for one that was given up. Times are in
 * microseconds.
 */
@NullMarked
final class RangeTimes {
  private static final int MAX_OPEN = 64;

  private record Question(int source, long from, long at) {}

  private final Deque<Question> open = new ArrayDeque<>();
  private final Map<Integer, Long> took = new HashMap<>();

  void onAsked(int source, long from, long now) {
    if (open.size() == MAX_OPEN) {
      open.removeFirst();
    }
    open.add(new Question(source, from, now));
  }

  /** A repeated question is timed from its last asking, because the first may have been lost. */
  void onAnswered(int source, Message.Fetched answer, long now) {
    for (Iterator<Question> each = open.iterator(); each.hasNext(); ) {
      Question question = each.next();
      if (question.source == source && question.from == answer.from()) {
        each.remove();
        if (answer.next() > answer.from()) {
          took.put(source, now - question.at);
        }
      }
    }
  }

  /** Its last time says nothing about the present. */
  void onLate(int source) {
    took.remove(source);
  }

  /** No slow source can raise this while another one is quick. 0 if nothing is known. */
  long quickest() {
    return took.isEmpty() ? 0 : Collections.min(took.values());
  }

  void clear() {
    open.clear();
    took.clear();
  }
}
