package dev.lockstep.simulator.disk;

import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import org.jspecify.annotations.NullMarked;

/** The size of a mounted {@link Volume}. */
@NullMarked
final class VolumeStore extends FileStore {
  private final Device device;

  VolumeStore(Device device) {
    this.device = device;
  }

  @Override
  public long getUsableSpace() {
    return device.usableBytes();
  }

  @Override
  public long getUnallocatedSpace() {
    return device.usableBytes();
  }

  @Override
  public long getTotalSpace() {
    return Long.MAX_VALUE;
  }

  @Override
  public String name() {
    return "simulated";
  }

  @Override
  public String type() {
    return name();
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return false;
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return false;
  }

  @Override
  public <V extends FileStoreAttributeView> V getFileStoreAttributeView(Class<V> type) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Object getAttribute(String attribute) {
    throw new UnsupportedOperationException();
  }
}
