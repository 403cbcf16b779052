package dev.lockstep.simulator.disk;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A file or a folder of a {@link Volume}: what programs see of it, and what is on the platter. */
@NullMarked
abstract sealed class Node {
  /** When it last changed, in virtual time. */
  long changedAt;

  static final class Folder extends Node {
    final NavigableMap<String, Node> names = new TreeMap<>();
    final NavigableMap<String, Node> durable = new TreeMap<>();
  }

  static final class File extends Node {
    final Content durable = new Content();
    Content content = new Content();

    /** Those that are not synced, the oldest first. */
    final Deque<Write> writes = new ArrayDeque<>();
  }

  /** Without bytes, it cuts the file at its position. */
  record Write(long serial, long time, int position, byte @Nullable [] bytes) {}

  /** Bytes that read as zeros where nothing was written. */
  static final class Content {
    byte[] bytes = {};
    int size;

    void apply(Write write) {
      if (write.bytes() == null) {
        Arrays.fill(bytes, Math.min(size, write.position()), size, (byte) 0);
        size = Math.min(size, write.position());
      } else {
        put(write.position(), write.bytes(), 0, write.bytes().length);
      }
    }

    void put(int position, byte[] source, int from, int length) {
      if (position + length > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(position + length, 2 * bytes.length));
      }
      System.arraycopy(source, from, bytes, position, length);
      size = Math.max(size, position + length);
    }

    Content copy() {
      Content copy = new Content();
      copy.put(0, bytes, 0, size);
      return copy;
    }
  }
}
