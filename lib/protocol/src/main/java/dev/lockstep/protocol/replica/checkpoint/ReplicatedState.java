package dev.lockstep.protocol.replica.checkpoint;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.ReplicatedPart;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The protocol's part of the state that is the same at all replicas: what a checkpoint holds of it,
 * and how a replica goes on from one. Whatever else is to be in checkpoints is one more part here.
 */
public final class ReplicatedState {
  private final int window;
  private final DecisionLog log;
  private final ViewHistory views;
  private final List<ReplicatedPart> delivered;
  private final List<ReplicatedPart> executed;

  /**
   * @param window W
   * @param delivered parts that change with the delivery of an instance
   * @param executed parts that change when the service has executed it, which may be later
   */
  public ReplicatedState(
      int window,
      DecisionLog log,
      ViewHistory views,
      List<ReplicatedPart> delivered,
      List<ReplicatedPart> executed) {
    this.window = window;
    this.log = log;
    this.views = views;
    this.delivered = delivered;
    this.executed = executed;
  }

  /** What is known at the delivery of the last instance; the rest follows with its execution. */
  public CheckpointHead delivered() {
    long instance = log.last();
    List<Digest> headers = new ArrayList<>();
    List<Certificate> certificates = new ArrayList<>();
    for (long t = Math.max(1, instance - window + 1); t <= instance; t++) {
      headers.add(log.header(t));
      certificates.add(log.certificateOrNull(t));
    }
    List<Bytes> parts = stored(delivered, instance).map(ReplicatedPart::snapshot).toList();
    return new CheckpointHead(instance, headers, certificates, parts);
  }

  /**
   * The whole of it, once that instance and nothing after it is executed; encoded by whoever asks
   * for it, see {@link ReplicatedPart#fix}.
   */
  public Supplier<Bytes> executed(CheckpointHead noted) {
    List<Supplier<Bytes>> fixed = executed.stream().map(ReplicatedPart::fix).toList();
    return () -> {
      List<Bytes> parts = new ArrayList<>(noted.parts());
      fixed.forEach(part -> parts.add(part.get()));
      return new CheckpointHead(noted.instance(), noted.headers(), noted.certificates(), parts)
          .encode();
    };
  }

  /** Whether the service has executed this instance, and nothing after it. */
  boolean isExecuted(long instance) {
    return executed.stream().allMatch(part -> part.lastInstance() == instance);
  }

  /** Goes on from this state. */
  public void adopt(CheckpointHead head) throws DecodeException {
    restore(parts(head.instance()), head);
    if (!views.isStoredAt(head.instance())) {
      views.restoreUnstored(head.instance());
    }
    log.restore(head.instance(), head.headers(), head.certificates());
    views.onDelivered(log.last());
  }

  /**
   * Refuses a state that could not be adopted; changes nothing.
   *
   * @return the newest view that would be known after its adoption
   */
  public View refuseUnfit(CheckpointHead head) throws DecodeException {
    List<ReplicatedPart> blank =
        parts(head.instance()).stream().map(ReplicatedPart::blank).toList();
    restore(blank, head);
    Digest spine = null;
    View newest = views.newest();
    for (ReplicatedPart part : blank) {
      if (part.lastInstance() != head.instance()) {
        throw new DecodeException(
            "state of " + part.lastInstance() + " in a checkpoint of " + head.instance());
      }
      Digest own = part.spineOrNull();
      if (spine != null && own != null && !own.equals(spine)) {
        throw new DecodeException(
            "parts of the checkpoint of " + head.instance() + " do not belong together");
      }
      spine = own == null ? spine : own;
      if (part instanceof ViewHistory history) {
        newest = history.newest();
      }
    }
    return newest;
  }

  private List<ReplicatedPart> parts(long instance) {
    return Stream.concat(stored(delivered, instance), executed.stream()).toList();
  }

  private Stream<ReplicatedPart> stored(List<ReplicatedPart> parts, long instance) {
    return parts.stream().filter(part -> part != views || views.isStoredAt(instance));
  }

  private static void restore(List<ReplicatedPart> parts, CheckpointHead head)
      throws DecodeException {
    if (HostPart.without(head.parts()).size() != parts.size()) {
      throw new DecodeException(
          head.parts().size() + " parts in a checkpoint, not " + parts.size());
    }
    for (int i = 0; i < parts.size(); i++) {
      parts.get(i).restore(head.parts().get(i));
    }
  }
}
