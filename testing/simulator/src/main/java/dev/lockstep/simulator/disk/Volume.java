package dev.lockstep.simulator.disk;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The disk of one machine. It outlives the programs that {@linkplain #mount mount} it.
 *
 * <p>A task runs whole as one event, so its calls come before their time. Each change therefore
 * carries the time at which its thread gets to it, and each sync the time at which it is done. A
 * power cut undoes what lies after it, and keeps a random part of what was not synced.
 */
@NullMarked
public final class Volume {
  /** The date at virtual time 0, in microseconds since 1970. */
  public static final long EPOCH = 1_000_000_000_000L;

  private static final int SECTOR_BYTES = 512;

  /** One name in a folder gets a node, or loses it. */
  record Name(Node.Folder folder, String name, @Nullable Node node) {
    void applyTo(Map<String, Node> names) {
      if (node == null) {
        names.remove(name);
      } else {
        names.put(name, node);
      }
    }
  }

  /** Names that change in one step. */
  private record Naming(long serial, long time, List<Name> names) {
    void makeDurable() {
      names.forEach(each -> each.applyTo(each.folder.durable));
    }
  }

  private record Sync(long serial, long doneAt, Node node) {}

  /** What a power cut leaves of a file's unsynced writes. */
  private enum Survival {
    NOTHING,
    PREFIX,
    SOME_SECTORS,
    ALL
  }

  private final LongSupplier clock;
  private final List<Naming> namings = new ArrayList<>();
  private final List<Sync> syncs = new ArrayList<>();
  private Node.Folder root = new Node.Folder();
  private long serial;

  /** Changes and syncs up to this serial are of ended programs, so their time has come. */
  private long past;

  /** The clock gives virtual time. */
  public Volume(LongSupplier clock) {
    this.clock = clock;
  }

  /** The root folder, for a program whose calls go through this device. */
  public Path mount(Device device) {
    return new VolumeFileSystem(this, device).getPath("/");
  }

  /** The root folder, for calls that take no time and never fail. */
  public Path mount() {
    return mount(
        new Device() {
          @Override
          public long beforeChange() {
            return clock.getAsLong();
          }

          @Override
          public long beforeSync() {
            return clock.getAsLong();
          }

          @Override
          public long usableBytes() {
            return Long.MAX_VALUE;
          }
        });
  }

  Node.Folder root() {
    return root;
  }

  void write(Node.File file, long time, long position, byte @Nullable [] bytes) {
    Node.Write write = new Node.Write(++serial, time, Math.toIntExact(position), bytes);
    file.content.apply(write);
    file.writes.add(write);
    file.changedAt = time;
  }

  void name(long time, Name... names) {
    for (Name each : names) {
      each.applyTo(each.folder.names);
      each.folder.changedAt = Math.max(time, each.folder.changedAt + 1);
    }
    namings.add(new Naming(++serial, time, List.of(names)));
  }

  void sync(Node node, long doneAt) {
    syncs.add(new Sync(++serial, doneAt, node));
    settle();
  }

  /** The calls of all programs so far count as made, because another one is about to see them. */
  public void catchUp() {
    past = serial;
    settle();
  }

  private boolean isMade(long ofSerial, long time, long now) {
    return ofSerial <= past || time <= now;
  }

  private void settle() {
    for (Iterator<Sync> each = syncs.iterator(); each.hasNext(); ) {
      Sync sync = each.next();
      if (isMade(sync.serial, sync.doneAt, clock.getAsLong())) {
        each.remove();
        complete(sync);
      }
    }
  }

  private void complete(Sync sync) {
    if (sync.node instanceof Node.File file) {
      while (!file.writes.isEmpty() && file.writes.getFirst().serial() < sync.serial) {
        file.durable.apply(file.writes.removeFirst());
      }
      return;
    }
    // A move between two folders takes the earlier changes of both along.
    Set<Node> folders = new HashSet<>(List.of(sync.node));
    Deque<Naming> covered = new ArrayDeque<>();
    for (int i = namings.size() - 1; i >= 0; i--) {
      Naming naming = namings.get(i);
      if (naming.serial < sync.serial
          && (sync.serial <= past || isMade(naming.serial, naming.time, sync.doneAt))
          && naming.names.stream().anyMatch(each -> folders.contains(each.folder))) {
        naming.names.forEach(each -> folders.add(each.folder));
        covered.addFirst(namings.remove(i));
      }
    }
    covered.forEach(Naming::makeDurable);
  }

  /** The power fails. Without a source of chance, nothing survives that is not synced. */
  public void cutPower(@Nullable SplittableRandom random) {
    settle();
    syncs.clear();
    // The file system commits changes of names in their order.
    int kept = random == null ? 0 : random.nextInt(namings.size() + 1);
    namings.subList(0, kept).stream()
        .filter(each -> isMade(each.serial, each.time, clock.getAsLong()))
        .forEach(Naming::makeDurable);
    namings.clear();
    recover(root, random);
  }

  private void recover(Node node, @Nullable SplittableRandom random) {
    if (node instanceof Node.Folder folder) {
      folder.names.clear();
      folder.names.putAll(folder.durable);
      folder.names.values().forEach(each -> recover(each, random));
    } else if (node instanceof Node.File file && !file.writes.isEmpty()) {
      file.writes.removeIf(each -> !isMade(each.serial(), each.time(), clock.getAsLong()));
      if (random != null && !file.writes.isEmpty()) {
        keepSome(file, random);
      }
      file.writes.clear();
      file.content = file.durable.copy();
    }
  }

  private static void keepSome(Node.File file, SplittableRandom random) {
    Survival survival = Survival.values()[random.nextInt(Survival.values().length)];
    int whole =
        switch (survival) {
          case NOTHING, SOME_SECTORS -> 0;
          case PREFIX -> random.nextInt(file.writes.size());
          case ALL -> file.writes.size();
        };
    for (int i = 0; i < whole; i++) {
      file.durable.apply(file.writes.removeFirst());
    }
    for (Node.Write write : file.writes) {
      byte[] bytes = write.bytes();
      if (bytes == null || survival == Survival.NOTHING) {
        return;
      } else if (survival == Survival.PREFIX) {
        file.durable.put(write.position(), bytes, 0, random.nextInt(bytes.length + 1));
        return;
      }
      for (int from = 0; from < bytes.length; ) {
        int length =
            Math.min(bytes.length - from, SECTOR_BYTES - (write.position() + from) % SECTOR_BYTES);
        if (random.nextBoolean()) {
          file.durable.put(write.position() + from, bytes, from, length);
        }
        from += length;
      }
    }
  }

  /** Everything reaches the platter, as it does when a machine is idle for long. */
  public void syncAll() {
    catchUp();
    namings.forEach(Naming::makeDurable);
    namings.clear();
    syncAll(root);
  }

  private void syncAll(Node node) {
    if (node instanceof Node.Folder folder) {
      folder.names.values().forEach(this::syncAll);
    } else {
      complete(new Sync(Long.MAX_VALUE, 0, node));
    }
  }

  /** Another volume with the files that programs see here now, all synced. */
  public Volume snapshot() {
    Volume other = new Volume(clock);
    other.root = (Node.Folder) copy(root);
    return other;
  }

  /** Loses all that it has, and takes the files of a snapshot instead. */
  public void replaceWith(Volume snapshot) {
    namings.clear();
    syncs.clear();
    root = (Node.Folder) copy(snapshot.root);
  }

  private static Node copy(Node node) {
    if (node instanceof Node.File file) {
      Node.File copy = new Node.File();
      copy.content = file.content.copy();
      copy.durable.put(0, file.content.bytes, 0, file.content.size);
      return copy;
    }
    Node.Folder copy = new Node.Folder();
    ((Node.Folder) node).names.forEach((name, each) -> copy.names.put(name, copy(each)));
    copy.durable.putAll(copy.names);
    return copy;
  }
}
