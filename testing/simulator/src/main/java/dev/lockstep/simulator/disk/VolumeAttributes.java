package dev.lockstep.simulator.disk;

import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** What can be asked about a node. One user owns everything, and may do everything. */
@NullMarked
record VolumeAttributes(Node node) implements PosixFileAttributes, PosixFileAttributeView {
  private static final GroupPrincipal OWNER = () -> "simulated";

  @Override
  public FileTime lastModifiedTime() {
    return FileTime.from(Volume.EPOCH + node.changedAt, TimeUnit.MICROSECONDS);
  }

  @Override
  public FileTime lastAccessTime() {
    return lastModifiedTime();
  }

  @Override
  public FileTime creationTime() {
    return lastModifiedTime();
  }

  @Override
  public boolean isRegularFile() {
    return node instanceof Node.File;
  }

  @Override
  public boolean isDirectory() {
    return node instanceof Node.Folder;
  }

  @Override
  public boolean isSymbolicLink() {
    return false;
  }

  @Override
  public boolean isOther() {
    return false;
  }

  @Override
  public long size() {
    return node instanceof Node.File file ? file.content.size : 0;
  }

  @Override
  public Object fileKey() {
    return node;
  }

  @Override
  public UserPrincipal owner() {
    return OWNER;
  }

  @Override
  public UserPrincipal getOwner() {
    return OWNER;
  }

  @Override
  public GroupPrincipal group() {
    return OWNER;
  }

  @Override
  public Set<PosixFilePermission> permissions() {
    return EnumSet.allOf(PosixFilePermission.class);
  }

  @Override
  public String name() {
    return "posix";
  }

  @Override
  public PosixFileAttributes readAttributes() {
    return this;
  }

  @Override
  public void setPermissions(Set<PosixFilePermission> permissions) {
    // There is nobody else.
  }

  @Override
  public void setOwner(UserPrincipal owner) {
    // There is nobody else.
  }

  @Override
  public void setGroup(GroupPrincipal group) {
    // There is nobody else.
  }

  @Override
  public void setTimes(FileTime modified, FileTime accessed, FileTime created) {
    throw new UnsupportedOperationException();
  }
}
