package dev.lockstep.simulator.disk;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Carries out a program's calls on the names of a {@link Volume}. */
@NullMarked
final class VolumeProvider extends FileSystemProvider {
  private final Volume volume;
  private final Device device;

  VolumeProvider(Volume volume, Device device) {
    this.volume = volume;
    this.device = device;
  }

  private @Nullable Node findOrNull(Path path) {
    String text = path.toString();
    Node node = volume.root();
    for (int from = 1; from < text.length() && node != null; ) {
      int slash = text.indexOf('/', from);
      int end = slash < 0 ? text.length() : slash;
      node =
          node instanceof Node.Folder folder ? folder.names.get(text.substring(from, end)) : null;
      from = end + 1;
    }
    return node;
  }

  private Node find(Path path) throws IOException {
    Node node = findOrNull(path);
    if (node == null) {
      throw new NoSuchFileException(path.toString());
    }
    return node;
  }

  private Node.Folder folder(Path path) throws IOException {
    if (find(path) instanceof Node.Folder folder) {
      return folder;
    }
    throw new NotDirectoryException(path.toString());
  }

  private Volume.Name name(Path path, @Nullable Node node) throws IOException {
    return new Volume.Name(
        folder(requireNonNull(path.getParent())), String.valueOf(path.getFileName()), node);
  }

  private Node add(Path path, Node node) throws IOException {
    if (findOrNull(path) != null) {
      throw new FileAlreadyExistsException(path.toString());
    }
    Volume.Name name = name(path, node);
    node.changedAt = device.beforeChange();
    volume.name(node.changedAt, name);
    return node;
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    boolean creates =
        options.contains(StandardOpenOption.CREATE_NEW)
            || (options.contains(StandardOpenOption.CREATE) && findOrNull(path) == null);
    VolumeChannel channel =
        new VolumeChannel(volume, device, creates ? add(path, new Node.File()) : find(path));
    if (options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
      channel.truncate(0);
    }
    if (options.contains(StandardOpenOption.APPEND)) {
      channel.position(channel.size());
    }
    if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
      delete(path);
    }
    return channel;
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path path, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> entries = new ArrayList<>();
    for (String name : folder(path).names.keySet()) {
      Path entry = path.resolve(name);
      if (filter.accept(entry)) {
        entries.add(entry);
      }
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return entries.iterator();
      }

      @Override
      public void close() {
        // It holds nothing.
      }
    };
  }

  @Override
  public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
    add(path, new Node.Folder());
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    add(link, find(existing));
  }

  @Override
  public void delete(Path path) throws IOException {
    if (find(path) instanceof Node.Folder folder && !folder.names.isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    volume.name(device.beforeChange(), name(path, null));
  }

  @Override
  public void move(Path from, Path to, CopyOption... options) throws IOException {
    Node node = find(from);
    Node replaced = findOrNull(to);
    if (replaced != null && options.length == 0) {
      throw new FileAlreadyExistsException(to.toString());
    } else if (replaced instanceof Node.Folder folder && !folder.names.isEmpty()) {
      throw new DirectoryNotEmptyException(to.toString());
    }
    volume.name(device.beforeChange(), name(from, null), name(to, node));
  }

  @Override
  public void copy(Path from, Path to, CopyOption... options) throws IOException {
    Files.write(to, Files.readAllBytes(from));
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    find(path);
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return type.cast(new VolumeAttributes(requireNonNull(findOrNull(path))));
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return type.cast(new VolumeAttributes(find(path)));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileStore getFileStore(Path path) {
    return new VolumeStore(device);
  }

  @Override
  public boolean isSameFile(Path one, Path other) {
    return one.equals(other);
  }

  @Override
  public boolean isHidden(Path path) {
    return false;
  }

  @Override
  public String getScheme() {
    return "simulated";
  }

  @Override
  public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> settings) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException();
  }
}
