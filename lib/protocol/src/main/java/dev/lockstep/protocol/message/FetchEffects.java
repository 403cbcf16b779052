package dev.lockstep.protocol.message;

import org.jspecify.annotations.NullMarked;

/**
 * Asks for the checksums of a range of instances, with both ends (RULES 48). The range may be
 * empty.
 *
 * @param diverged whether the sender has found that its own effects differ
 */
@NullMarked
public record FetchEffects(long first, long last, boolean diverged) implements Message.Separate {
  @Override
  public void handle(int from, MessageHandler to) {
    to.onFetchEffects(from, this);
  }
}
