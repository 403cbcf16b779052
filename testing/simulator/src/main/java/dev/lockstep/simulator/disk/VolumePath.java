package dev.lockstep.simulator.disk;

import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A path on a mounted {@link Volume}. A path of the default file system does the parsing. */
@NullMarked
record VolumePath(VolumeFileSystem fileSystem, Path text) implements Path {
  private Path of(Path other) {
    return new VolumePath(fileSystem, other);
  }

  private @Nullable Path ofNullable(@Nullable Path other) {
    return other == null ? null : of(other);
  }

  private static Path textOf(Path other) {
    return other instanceof VolumePath path ? path.text : other;
  }

  @Override
  public FileSystem getFileSystem() {
    return fileSystem;
  }

  @Override
  public boolean isAbsolute() {
    return text.isAbsolute();
  }

  @Override
  public @Nullable Path getRoot() {
    return ofNullable(text.getRoot());
  }

  @Override
  public @Nullable Path getFileName() {
    return ofNullable(text.getFileName());
  }

  @Override
  public @Nullable Path getParent() {
    return ofNullable(text.getParent());
  }

  @Override
  public int getNameCount() {
    return text.getNameCount();
  }

  @Override
  public Path getName(int index) {
    return of(text.getName(index));
  }

  @Override
  public Path subpath(int from, int to) {
    return of(text.subpath(from, to));
  }

  @Override
  public boolean startsWith(Path other) {
    return text.startsWith(textOf(other));
  }

  @Override
  public boolean endsWith(Path other) {
    return text.endsWith(textOf(other));
  }

  @Override
  public Path normalize() {
    return of(text.normalize());
  }

  @Override
  public Path resolve(Path other) {
    return of(text.resolve(textOf(other)));
  }

  @Override
  public Path relativize(Path other) {
    return of(text.relativize(textOf(other)));
  }

  @Override
  public Path toAbsolutePath() {
    return isAbsolute() ? this : fileSystem.getPath("/").resolve(this);
  }

  @Override
  public Path toRealPath(LinkOption... options) {
    return toAbsolutePath().normalize();
  }

  @Override
  public int compareTo(Path other) {
    return text.compareTo(textOf(other));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VolumePath path
        && fileSystem.equals(path.fileSystem)
        && text.equals(path.text);
  }

  /** The same in each run, so that maps of paths keep their order. */
  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text.toString();
  }

  @Override
  public URI toUri() {
    throw new UnsupportedOperationException();
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
    throw new UnsupportedOperationException();
  }
}
