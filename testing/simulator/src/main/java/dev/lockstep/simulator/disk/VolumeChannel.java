package dev.lockstep.simulator.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.NullMarked;

/** An open file or folder of a {@link Volume}. */
@NullMarked
final class VolumeChannel extends FileChannel {
  private final Volume volume;
  private final Device device;
  private final Node node;
  private long position;

  VolumeChannel(Volume volume, Device device, Node node) {
    this.volume = volume;
    this.device = device;
    this.node = node;
  }

  private Node.File file() throws IOException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    } else if (node instanceof Node.File file) {
      return file;
    }
    throw new IOException("Is a directory");
  }

  @Override
  public int read(ByteBuffer target, long at) throws IOException {
    Node.Content content = file().content;
    if (at >= content.size) {
      return -1;
    }
    int count = Math.min(target.remaining(), content.size - (int) at);
    target.put(content.bytes, (int) at, count);
    return count;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    int count = read(target, position);
    position += Math.max(0, count);
    return count;
  }

  @Override
  public long read(ByteBuffer[] targets, int from, int length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int write(ByteBuffer source, long at) throws IOException {
    long time = device.beforeChange();
    byte[] bytes = new byte[source.remaining()];
    source.get(bytes);
    volume.write(file(), time, at, bytes);
    return bytes.length;
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    int count = write(source, position);
    position += count;
    return count;
  }

  @Override
  public long write(ByteBuffer[] sources, int from, int length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    if (size < size()) {
      volume.write(file(), device.beforeChange(), size, null);
    }
    return this;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    volume.sync(node, device.beforeSync());
  }

  @Override
  public long size() throws IOException {
    return file().content.size;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public FileChannel position(long at) {
    position = at;
    return this;
  }

  /** What is written to the buffer never reaches the file. */
  @Override
  public MappedByteBuffer map(MapMode mode, long at, long size) {
    return (MappedByteBuffer) ByteBuffer.allocateDirect((int) size);
  }

  /** A machine runs one process at a time, so a lock is always free. */
  @Override
  public FileLock tryLock(long at, long size, boolean shared) {
    return new FileLock(this, at, size, shared) {
      @Override
      public boolean isValid() {
        return isOpen();
      }

      @Override
      public void release() {
        // Nobody waits for it.
      }
    };
  }

  @Override
  public FileLock lock(long at, long size, boolean shared) {
    return tryLock(at, size, shared);
  }

  @Override
  protected void implCloseChannel() {
    // It holds nothing.
  }

  @Override
  public long transferTo(long at, long count, WritableByteChannel target) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long at, long count) {
    throw new UnsupportedOperationException();
  }
}
