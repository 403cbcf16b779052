package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * How long a client waits for an unordered read before it orders it (RULES 41): the setting, or
 * longer if its reads take longer. It also times reads that it has given up, or a distant client
 * would never see one succeed. Times are in microseconds.
 */
@NullMarked
final class ReadTimes {
  /** Before a read has been timed, the timeout is at most so many times the setting. */
  static final int FIRST_FACTOR = 5;

  private static final int MAX_ABANDONED = 16;

  private record Abandoned(long sentAt, VoteSet answered) {}

  private final ClientConfig.Timing timing;
  private final ProgressRule rule;
  private final AnswerTimes times = new AnswerTimes();

  /** By request digest, the oldest first. */
  private final Map<Digest, Abandoned> abandoned = new LinkedHashMap<>();

  /** How long the last OPEN took, which is no less than a read takes. */
  private long openMicros = Long.MAX_VALUE;

  /** How long reads took once they were ordered: the last one, or half of an earlier value. */
  private long orderedMicros;

  ReadTimes(ClientConfig.Timing timing, ProgressRule rule) {
    this.timing = timing;
    this.rule = rule;
  }

  long timeoutMicros() {
    long setting = timing.readTimeoutMicros();
    long expected =
        times.isKnown()
            ? times.usualMicros() + times.meanMicros()
            : FIRST_FACTOR * Math.min(openMicros / FIRST_FACTOR, setting);
    // A faulty leader can delay reads at will, but ordered calls only until it is replaced.
    long ordered = Math.min(Math.max(openMicros, orderedMicros), timing.retransmitCapMicros());
    long longest = Math.min(rule.longestReadTimeout(ordered), timing.retransmitCapMicros());
    return Math.max(setting, Math.min(expected, longest));
  }

  /** Nearly every read is answered within this; 0 before the first answer. */
  long usualMicros() {
    return Math.min(times.usualMicros(), timeoutMicros());
  }

  void onOpened(long micros) {
    openMicros = micros;
  }

  /** A read was ordered, and took so long from then on. */
  void onOrdered(long micros) {
    orderedMicros = Math.max(micros, orderedMicros / 2);
  }

  void onAnswered(long micros) {
    times.add(micros);
  }

  /** The read is ordered because too few have answered. */
  void onAbandoned(Pending read, QuorumSystem quorums) {
    VoteSet answered = quorums.none();
    List<View.Member> members = quorums.view().members();
    IntStream.range(0, members.size())
        .filter(read.ballot::has)
        .forEach(position -> answered.add(members.get(position).replica()));
    if (abandoned.size() == MAX_ABANDONED) {
      abandoned.remove(abandoned.keySet().iterator().next());
    }
    abandoned.put(read.request.digest(), new Abandoned(read.launchedAt, answered));
  }

  /** A reply to a request that is no longer in flight. */
  void onLateReply(int replica, Message.Reply reply, long now) {
    Abandoned read = abandoned.isEmpty() ? null : abandoned.get(reply.requestDigest());
    if (read != null && reply.outcome() == Outcome.EXECUTED) {
      read.answered().add(replica);
      if (read.answered().isVoteQuorum()) {
        abandoned.remove(reply.requestDigest());
        times.add(now - read.sentAt());
      }
    }
  }
}
