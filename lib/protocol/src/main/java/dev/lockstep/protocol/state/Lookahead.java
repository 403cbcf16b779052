package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Predicts what delivery will make of the batches that follow the delivered state, without changing
 * that state (RULES 42). It does so only for <i>plain</i> batches, of which every request is an
 * ordered command that will be executed.
 */
@NullMarked
public final class Lookahead {
  /**
   * The clocks after a batch, in microseconds.
   *
   * @param timeMicros ordered time
   * @param sessionTimeMicros the clock by which sessions expire
   */
  public record Time(long timeMicros, long sessionTimeMicros) {}

  private final Sessions sessions;

  /** By session: its last sequence in the batches that were added and not yet delivered. */
  private final Map<Long, Long> sequences = new HashMap<>();

  public Lookahead(Sessions sessions) {
    this.sessions = sessions;
  }

  /**
   * The clocks after the next batch, or null if it is not plain.
   *
   * @param before the clocks after the last batch that was added; null if none is undelivered
   */
  public @Nullable Time predict(Batch batch, List<Request> bodies, @Nullable Time before) {
    Time after =
        sessions.timeAfterOrNull(before, batch.instance(), batch.header().timestampMicros());
    Map<Long, Long> within = new HashMap<>();
    for (int i = 0; after != null && i < bodies.size(); i++) {
      Reference reference = batch.references().get(i);
      Request body = bodies.get(i);
      long executed = sessions.lastExecutedIfLive(reference, batch.instance(), after);
      long last =
          within.getOrDefault(
              reference.session(), sequences.getOrDefault(reference.session(), executed));
      if (executed < 0
          || body.kind() != Request.Kind.ORDERED
          || !body.reference().equals(reference)
          || reference.sequence() != last + 1) {
        return null;
      }
      within.put(reference.session(), reference.sequence());
    }
    return after;
  }

  /** The endorsement in the session of a request of a plain batch. */
  public Bytes endorsementOf(Request request) {
    return sessions.endorsementOf(request.session());
  }

  /** Later predictions follow this plain batch. */
  public void add(Batch batch) {
    batch.references().forEach(each -> sequences.put(each.session(), each.sequence()));
  }

  /** The oldest batch that was added is delivered. */
  public void onDelivered(Batch batch) {
    batch.references().forEach(each -> sequences.remove(each.session(), each.sequence()));
  }

  /** Forgets all batches. */
  public void clear() {
    sequences.clear();
  }
}
