package dev.lockstep.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps what is written in this process until it is synced, so that killing the process loses it:
 * what a power cut does, for tests of real processes. The operating system would keep it. Names are
 * never lost. All files of a process that are written go through one of these. Thread-safe.
 */
final class UnsyncedInMemoryDisk implements Disk {
  private record Write(long position, byte[] bytes) {
    long end() {
      return position + bytes.length;
    }
  }

  /** What was written to one file and not synced, the oldest first; guarded by itself. */
  private final Map<Path, List<Write>> unsynced = new HashMap<>();

  private synchronized List<Write> of(Path path, boolean anew) {
    if (anew) {
      unsynced.remove(path);
    }
    return unsynced.computeIfAbsent(path, any -> new ArrayList<>());
  }

  @Override
  public DiskFile create(Path path) throws IOException {
    return new HeldFile(Disk.super.create(path), of(path, true));
  }

  @Override
  public DiskFile open(Path path) throws IOException {
    return new HeldFile(Disk.super.open(path), of(path, false));
  }

  @Override
  public DiskFile openReadOnly(Path path) throws IOException {
    return new HeldFile(Disk.super.openReadOnly(path), of(path, false));
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    Disk.super.rename(from, to);
    unsynced.put(to, of(from, false));
    unsynced.remove(from);
  }

  @Override
  public synchronized void delete(Path path) throws IOException {
    Disk.super.delete(path);
    unsynced.remove(path);
  }

  private record HeldFile(DiskFile file, List<Write> held) implements DiskFile {
    @Override
    public void write(ByteBuffer source, long position) {
      byte[] bytes = new byte[source.remaining()];
      source.get(bytes);
      synchronized (held) {
        held.add(new Write(position, bytes));
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      synchronized (held) {
        long end = Math.min(size(), position + target.remaining());
        if (end <= position) {
          return 0;
        }
        ByteBuffer all = ByteBuffer.allocate((int) (end - position));
        file.read(all, position);
        for (Write write : held) {
          long from = Math.max(position, write.position);
          long to = Math.min(end, write.end());
          if (from < to) {
            all.put(
                (int) (from - position),
                write.bytes,
                (int) (from - write.position),
                (int) (to - from));
          }
        }
        target.put(all.array());
        return all.capacity();
      }
    }

    @Override
    public void force() throws IOException {
      synchronized (held) {
        apply();
        file.force();
      }
    }

    private void apply() throws IOException {
      for (Write write : held) {
        file.write(ByteBuffer.wrap(write.bytes), write.position);
      }
      held.clear();
    }

    @Override
    public long size() throws IOException {
      synchronized (held) {
        long size = file.size();
        for (Write write : held) {
          size = Math.max(size, write.end());
        }
        return size;
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      synchronized (held) {
        apply();
        file.truncate(size);
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
