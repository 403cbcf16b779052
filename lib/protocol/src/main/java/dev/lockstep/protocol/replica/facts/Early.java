package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What came for instances above the {@linkplain ViewHistory#horizon horizon}. The view that orders
 * them is not known yet (RULES 32), so nothing of it is judged: it is looked at when its instance
 * is reached, as if it had come then.
 *
 * <pre>
 *   last delivered   +W             +2W             lookahead
 *   -----|-----------|--------------|---------------|
 *          open        votes and      decisions that
 *          slots       proposals      were asked for
 * </pre>
 *
 * <p>Bounds for each sender, so that none takes room from others: of votes and proposals the last
 * one of each kind for each of W instances, of decisions a share of the bytes.
 */
public final class Early {
  /** Decisions that a laggard asks for at the same time. */
  private static final int ASKED_AHEAD = 256;

  /** Bytes of decisions that wait, of all senders together. */
  private static final long DECISION_BYTES = 16L << 20;

  /** In the order in which they are looked at: a decision makes votes needless. */
  public enum Kind {
    DECISION,
    PROPOSE,
    WRITE,
    ACCEPT
  }

  private record Key(long instance, Kind kind, int from) {}

  private record Waiting(Runnable again, long bytes) {}

  private final int window;
  private final DecisionLog log;
  private final long share;

  private final TreeMap<Key, Waiting> waiting =
      new TreeMap<>(
          Comparator.comparingLong(Key::instance)
              .thenComparing(Key::kind)
              .thenComparingInt(Key::from));

  /** What the decisions of each sender weigh. */
  private final Map<Integer, Long> bytes = new HashMap<>();

  /**
   * @param window W
   * @param senders how many there may be
   */
  public Early(int window, int senders, DecisionLog log) {
    this.window = window;
    this.log = log;
    share = DECISION_BYTES / senders;
  }

  /** Whether votes and proposals for the instance are kept: up to 2W above the last delivered. */
  public boolean isNear(long instance) {
    return instance > log.last() && instance <= log.last() + 2L * window;
  }

  /** Decisions are kept up to this instance. */
  public long lookahead() {
    return log.last() + Math.max(2L * window, ASKED_AHEAD);
  }

  /** Whether more decisions of this sender are kept. */
  public boolean hasRoom(int from) {
    return bytes.getOrDefault(from, 0L) < share;
  }

  /** Whether somebody says that this is decided. */
  public boolean hasDecision(long instance) {
    Key next = waiting.ceilingKey(new Key(instance, Kind.DECISION, Integer.MIN_VALUE));
    return next != null && next.instance == instance && next.kind == Kind.DECISION;
  }

  /**
   * Keeps a vote or a proposal for an instance that {@linkplain #isNear is near}.
   *
   * @param again handles it
   */
  public void keep(Kind kind, int from, long instance, Runnable again) {
    waiting.put(new Key(instance, kind, from), new Waiting(again, 0));
  }

  /**
   * Keeps a decision if there is room for it.
   *
   * @param again handles it
   * @return whether it was kept
   */
  public boolean keepDecision(int from, Message.Decision decision, Runnable again) {
    long instance = decision.batch().instance();
    if (instance > lookahead() || !hasRoom(from)) {
      return false;
    }
    long weight = DecisionLog.weight(decision.batch(), decision.certificate(), decision.bodies());
    Waiting before =
        waiting.put(new Key(instance, Kind.DECISION, from), new Waiting(again, weight));
    bytes.merge(from, weight - (before == null ? 0 : before.bytes), Long::sum);
    return true;
  }

  /** What was kept first for an instance up to this one, or null; it is kept no more. */
  public Runnable pollOrNull(long upTo) {
    while (!waiting.isEmpty() && waiting.firstKey().instance <= upTo) {
      Map.Entry<Key, Waiting> first = waiting.pollFirstEntry();
      release(first.getKey(), first.getValue());
      if (first.getKey().instance > log.last()) {
        return first.getValue().again;
      }
    }
    return null;
  }

  /** A decision of this sender was none: its others are not worth waiting for. */
  public void forgetDecisions(int from) {
    waiting.keySet().removeIf(key -> key.from == from && key.kind == Kind.DECISION);
    bytes.remove(from);
  }

  private void release(Key key, Waiting value) {
    bytes.computeIfPresent(
        key.from, (from, all) -> all == value.bytes ? null : Long.valueOf(all - value.bytes));
  }

  /** Number of messages that wait. */
  public int size() {
    return waiting.size();
  }
}
