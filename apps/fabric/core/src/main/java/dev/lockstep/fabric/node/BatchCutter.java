package dev.lockstep.fabric.node;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts the messages of one channel into batches as Fabric's own orderer does: a batch is full when
 * it has the most messages, or when the next one would make it larger than preferred; a message
 * that alone is larger than that is alone in its batch. Not thread-safe.
 */
final class BatchCutter {
  /**
   * Sizes of batches.
   *
   * @param messages most messages of a batch
   * @param preferredBytes what a batch of more than one message does not exceed
   */
  record Limits(long messages, long preferredBytes) {}

  /**
   * A message that waits.
   *
   * @param countedBytes what the limits count of it: its payload and its signature
   */
  record Pending(ByteString envelope, long countedBytes) {}

  private List<Pending> pending = new ArrayList<>();
  private long pendingBytes;
  private long firstMicros;

  /** While nothing waits: when the next batch's timer was started ahead of it, or else 0. */
  private long startedMicros;

  /**
   * Adds a message.
   *
   * @param nowMicros the group's time
   * @return the batches that are full now, none of them empty
   */
  List<List<ByteString>> add(Pending message, Limits limits, long nowMicros) {
    List<List<ByteString>> full = new ArrayList<>(0);
    if (message.countedBytes > limits.preferredBytes) {
      cutInto(full);
      full.add(List.of(message.envelope));
      return full;
    }
    if (pendingBytes + message.countedBytes > limits.preferredBytes) {
      cutInto(full);
    }
    if (pending.isEmpty()) {
      firstMicros = startedMicros == 0 ? nowMicros : startedMicros;
      startedMicros = 0;
    }
    pending.add(message);
    pendingBytes += message.countedBytes;
    if (pending.size() >= limits.messages) {
      cutInto(full);
    }
    return full;
  }

  private void cutInto(List<List<ByteString>> batches) {
    List<ByteString> batch = cut();
    if (!batch.isEmpty()) {
      batches.add(batch);
    }
  }

  /** What waits becomes a batch, which is empty if nothing waits. */
  List<ByteString> cut() {
    List<ByteString> batch = pending.stream().map(Pending::envelope).toList();
    pending = new ArrayList<>();
    pendingBytes = 0;
    return batch;
  }

  /** What waits, in order; a copy. */
  List<Pending> pending() {
    return List.copyOf(pending);
  }

  int size() {
    return pending.size();
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Lets the next batch's timer run from now on, and not from its first message. None may wait. */
  void startTimer(long nowMicros) {
    startedMicros = nowMicros;
  }

  /** Since when the timer runs, in the group's time; 0 if it does not. */
  long firstMicros() {
    return pending.isEmpty() ? startedMicros : firstMicros;
  }

  /** Takes up what waited elsewhere, instead of what waits here. */
  void restore(List<Pending> waiting, long firstMicros) {
    pending = new ArrayList<>(waiting);
    pendingBytes = waiting.stream().mapToLong(Pending::countedBytes).sum();
    this.firstMicros = firstMicros;
    startedMicros = waiting.isEmpty() ? firstMicros : 0;
  }
}
