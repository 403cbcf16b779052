package dev.lockstep.sql.server.commit;

import dev.lockstep.api.Snapshot;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.server.checkpoint.Base;
import dev.lockstep.sql.server.checkpoint.Dump;
import dev.lockstep.sql.server.checkpoint.TrialLoads;
import dev.lockstep.sql.server.state.Members;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.UnreproducibleException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last checkpoint that is known to load, and the commands since, until a newer one has
 * loaded. If a checkpoint fails to load, they give the same state. The files are named by the
 * number of commands before them. They are a second line of defence, so a failure to write them
 * stops nothing. Safe for any number of threads.
 */
@NullMarked
public final class LoadedCheckpoint implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LoadedCheckpoint.class);
  private static final String CHECKPOINT = ".checkpoint";
  private static final String COMMANDS = ".commands";

  private interface Work {
    void run() throws IOException;
  }

  private final Path folder;
  private final long trialBytesMin;
  private @Nullable FileOutputStream file;
  private DataOutputStream out = new DataOutputStream(OutputStream.nullOutputStream());
  private boolean isBegun;
  private long checkpointBytes;

  /** The position of the checkpoint in a trial, or -1. */
  private long tried = -1;

  /** A trial is due after so many bytes of commands, or as many as the checkpoint has. */
  public LoadedCheckpoint(Path folder, long trialBytesMin) {
    this.folder = folder;
    this.trialBytesMin = trialBytesMin;
  }

  private void quietly(Work work) {
    try {
      work.run();
    } catch (IOException e) {
      LOG.warn(
          "no older checkpoint is kept in {} until the next trial load: {}", folder, e.toString());
      close();
    }
  }

  /**
   * Before each command. A replica that has loaded nothing begins with its empty or migrated
   * database.
   */
  public synchronized void beginIfNew(long position, Supplier<Snapshot> first) {
    if (!isBegun) {
      isBegun = true;
      quietly(() -> {
        try (Snapshot snapshot = first.get();
            OutputStream copy = Files.newOutputStream(incoming())) {
          snapshot.writeTo(copy);
        }
        continueAt(position);
        keep(incoming(), position);
      });
    }
  }

  private Path incoming() throws IOException {
    return Files.createDirectories(folder).resolve("incoming");
  }

  public synchronized void add(Base.Executed command, Members members) {
    quietly(() -> {
      ByteWriter encoded = new ByteWriter();
      members.write(encoded);
      byte[] bytes = encoded.toByteArray();
      out.writeShort(bytes.length);
      out.write(bytes);
      Base.writeLog(out, List.of(command));
    });
  }

  /** Makes the commands durable for a checkpoint, and returns whether that should be tried. */
  public synchronized boolean onCheckpoint() {
    quietly(() -> {
      out.flush();
      if (file != null) {
        file.getFD().sync();
      }
    });
    return out.size() > Math.min(1 << 30, Math.max(trialBytesMin, checkpointBytes));
  }

  public synchronized void onTrial(long position) {
    quietly(() -> continueAt(position));
    tried = position;
  }

  /** Takes the file of the trial's checkpoint, unless another state was loaded meanwhile. */
  public synchronized void onLoaded(Path checkpoint) {
    if (tried >= 0) {
      quietly(() -> keep(checkpoint, tried));
    }
  }

  private void continueAt(long position) throws IOException {
    close();
    Files.createDirectories(folder);
    delete(each -> each > position);
    file = new FileOutputStream(folder.resolve(position + COMMANDS).toFile());
    out = new DataOutputStream(new BufferedOutputStream(file, 1 << 16));
  }

  private void keep(Path checkpoint, long position) throws IOException {
    try (FileChannel channel = FileChannel.open(checkpoint, StandardOpenOption.WRITE)) {
      channel.force(true);
      checkpointBytes = channel.size();
    }
    DurableMove.replace(checkpoint, folder.resolve(position + CHECKPOINT));
    delete(each -> each < position);
  }

  private void delete(LongPredicate unwanted) throws IOException {
    for (String suffix : List.of(CHECKPOINT, COMMANDS)) {
      for (long position : positions(suffix)) {
        if (unwanted.test(position)) {
          Files.delete(folder.resolve(position + suffix));
        }
      }
    }
  }

  private NavigableSet<Long> positions(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(each -> each.getFileName().toString().replace(suffix, ""))
          .filter(name -> name.matches("[0-9]{1,18}"))
          .map(Long::valueOf)
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  /**
   * Loads a checkpoint, or else makes the same state from the kept one. Returns whether it has
   * loaded.
   */
  public synchronized boolean restore(InputStream content, OrderedCommands into)
      throws IOException {
    isBegun = true;
    tried = -1;
    close();
    try (CopyingInput in = new CopyingInput(content, incoming())) {
      try {
        into.restore(new DataInputStream(new BufferedInputStream(in, 1 << 16)));
      } catch (IOException failure) {
        try {
          rebuild(in.finish(), into);
        } catch (IOException | RefusedException | UnreproducibleException e) {
          failure.addSuppressed(e);
          throw failure;
        }
        LOG.error(
            "the state was made from an older checkpoint, because the last one does not load: {}",
            failure.getMessage());
        quietly(() -> continueAt(into.state().commands));
        return false;
      }
      quietly(() -> {
        Path copy = in.finish();
        continueAt(into.state().commands);
        keep(copy, into.state().commands);
      });
      return true;
    }
  }

  private static DataInputStream open(Path path) throws IOException {
    return new DataInputStream(new BufferedInputStream(Files.newInputStream(path), 1 << 16));
  }

  private void rebuild(Path wanted, OrderedCommands into) throws IOException, RefusedException {
    long target;
    try (DataInputStream in = open(wanted)) {
      target = ReplicatedState.decode(Base.readHead(in)).commands;
      Dump.skip(in);
      target += in.readInt();
    }
    NavigableSet<Long> starts = positions(COMMANDS);
    try (DataInputStream in =
        open(
            folder.resolve(
                Objects.requireNonNullElse(positions(CHECKPOINT).floor(target), 0L)
                    + CHECKPOINT))) {
      into.restore(in);
    }
    for (long at = into.state().commands; at < target; ) {
      long end = Math.min(target, Objects.requireNonNullElse(starts.higher(at), target));
      LOG.info("repeating commands {} to {} on the last checkpoint that has loaded", at + 1, end);
      try (DataInputStream in = open(folder.resolve(at + COMMANDS))) {
        for (; at < end; at++) {
          Members then = Members.read(new ByteReader(in.readNBytes(in.readUnsignedShort())));
          Base.readLog(in).forEach(each -> into.order(each, then, true));
        }
      }
    }
    TrialLoads.requireSame(into.snapshot(), wanted);
  }

  @Override
  public synchronized void close() {
    try {
      out.close();
    } catch (IOException e) {
      LOG.debug("the commands in {} cannot be closed", folder, e);
    }
    file = null;
    out = new DataOutputStream(OutputStream.nullOutputStream());
  }
}
