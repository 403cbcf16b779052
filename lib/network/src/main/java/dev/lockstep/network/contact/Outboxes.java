package dev.lockstep.network.contact;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Collects entries for other replicas, so that many leave in one frame. */
@NullMarked
final class Outboxes<E> {
  private final BiConsumer<Integer, List<E>> sender;
  private final Map<Integer, List<E>> waiting = new TreeMap<>();

  Outboxes(BiConsumer<Integer, List<E>> sender) {
    this.sender = sender;
  }

  void add(int peer, E entry) {
    List<E> entries = waiting.computeIfAbsent(peer, any -> new ArrayList<>());
    entries.add(entry);
    if (entries.size() == ContactFrame.MOST_ENTRIES) {
      waiting.remove(peer);
      sender.accept(peer, entries);
    }
  }

  void flush() {
    if (!waiting.isEmpty()) {
      waiting.forEach(sender);
      waiting.clear();
    }
  }
}
