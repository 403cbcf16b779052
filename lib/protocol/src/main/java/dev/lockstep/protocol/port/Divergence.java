package dev.lockstep.protocol.port;

import org.jspecify.annotations.NullMarked;

/**
 * The first instances at which a replica's effects were found to differ from those of f+1 members;
 * 0 for none.
 *
 * @param replies are kept apart, because they differ by design in some services
 * @param state for its writes and pushes
 */
@NullMarked
public record Divergence(long replies, long state) {
  public static final Divergence NONE = new Divergence(0, 0);

  /** Whether anything differs. */
  public boolean isFound() {
    return first() > 0;
  }

  /** The earlier of the two instances. */
  public long first() {
    return earlier(replies, state);
  }

  /** Both findings together. */
  public Divergence and(Divergence other) {
    return new Divergence(earlier(replies, other.replies), earlier(state, other.state));
  }

  private static long earlier(long one, long other) {
    return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
  }
}
