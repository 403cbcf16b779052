package dev.lockstep.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.MessageContext;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the {@link RunningCommand} in a mapped file. That costs no system call, and it outlasts a
 * JVM that exits without running any more code. The executing thread writes the command, and one
 * other thread writes the sample. A reader may see parts of two commands, but only of short ones.
 */
@NullMarked
public final class CommandMarker {
  private static final String FILE = "running-command";
  private static final int BYTES = 4096;
  private static final int VERSION = 1;

  // Offsets; the version is at 0.
  private static final int COMMANDS = 4;
  private static final int SERIAL = 8;
  private static final int INSTANCE = 16;
  private static final int CLIENT = 24;
  private static final int POSITION = 40;
  private static final int SAMPLED_POSITION = 44;
  private static final int SAMPLED_SERIAL = 48;
  private static final int STUCK = 56;
  private static final int STACK_LENGTH = 60;
  private static final int STACK = 64;

  private final ByteBuffer bytes;
  private long serial;

  private CommandMarker(ByteBuffer bytes) {
    this.bytes = bytes;
  }

  /** For a replica without a data directory. */
  public static CommandMarker inMemory() {
    return new CommandMarker(ByteBuffer.allocate(BYTES));
  }

  /** Whether a release after 0.4 has run in this directory. */
  public static boolean exists(Path directory) {
    return Files.exists(directory.resolve(FILE));
  }

  /** Replaces what an earlier process left. The lock of the directory's log must be held. */
  public static CommandMarker create(Path directory) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            directory.resolve(FILE),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      // Written first, so that a full disk fails here and not in a page fault.
      new Disk.ChannelFile(directory.resolve(FILE), file)
          .write(ByteBuffer.allocate(BYTES).putInt(0, VERSION), 0);
      return new CommandMarker(file.map(FileChannel.MapMode.READ_WRITE, 0, BYTES));
    }
  }

  /**
   * Reads the file of a running or ended replica. Empty if it is idle, or the file is missing or
   * invalid.
   */
  public static Optional<RunningCommand> read(Path directory) throws IOException {
    return copyOf(directory).flatMap(CommandMarker::running);
  }

  /** The instance of the command that began last, also if it has ended. */
  public static Optional<Long> lastInstance(Path directory) throws IOException {
    return copyOf(directory).map(marker -> marker.bytes.getLong(INSTANCE));
  }

  private static Optional<CommandMarker> copyOf(Path directory) throws IOException {
    if (!Files.isReadable(directory.resolve(FILE))) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(directory.resolve(FILE))) {
      ByteBuffer found = ByteBuffer.wrap(in.readNBytes(BYTES));
      return found.capacity() == BYTES && found.getInt(0) == VERSION
          ? Optional.of(new CommandMarker(found))
          : Optional.empty();
    }
  }

  /** The service begins a request with this command, or so many commands together. */
  public void enter(MessageContext context, int commands) {
    bytes.putLong(SERIAL, ++serial).putLong(INSTANCE, context.instance());
    bytes.putLong(CLIENT, context.client().getMostSignificantBits());
    bytes.putLong(CLIENT + Long.BYTES, context.client().getLeastSignificantBits());
    bytes.putInt(COMMANDS, commands);
    advanceTo(context.position());
  }

  /** The service begins another command of the same request. */
  public void advanceTo(int position) {
    bytes.putInt(POSITION, position);
    VarHandle.releaseFence(); // else the compiler may put the stores off until the command returns
  }

  /** The service has returned. */
  public void leave() {
    bytes.putInt(COMMANDS, 0);
  }

  /** Adds a sample, which counts only while that command runs. A long stack is cut. */
  public void sample(RunningCommand command, boolean stuck, String stack) {
    byte[] text = stack.getBytes(UTF_8);
    int length = Math.min(text.length, BYTES - STACK);
    bytes.put(STACK, text, 0, length).putInt(STACK_LENGTH, length).putInt(STUCK, stuck ? 1 : 0);
    VarHandle.releaseFence();
    bytes.putInt(SAMPLED_POSITION, command.position()).putLong(SAMPLED_SERIAL, command.serial());
  }

  /** Empty while the service is idle. Any thread. */
  public Optional<RunningCommand> running() {
    VarHandle.acquireFence();
    int commands = bytes.getInt(COMMANDS);
    int length = bytes.getInt(STACK_LENGTH);
    if (commands <= 0 || length < 0 || length > BYTES - STACK) {
      return Optional.empty();
    }
    long current = bytes.getLong(SERIAL);
    int position = bytes.getInt(POSITION);
    boolean sampled =
        bytes.getLong(SAMPLED_SERIAL) == current && bytes.getInt(SAMPLED_POSITION) == position;
    byte[] stack = new byte[sampled ? length : 0];
    bytes.get(STACK, stack);
    return Optional.of(
        new RunningCommand(
            current,
            bytes.getLong(INSTANCE),
            position,
            commands,
            new ClientId(bytes.getLong(CLIENT), bytes.getLong(CLIENT + Long.BYTES)),
            sampled && bytes.getInt(STUCK) != 0,
            sampled ? new String(stack, UTF_8).replaceAll("[\\p{Cc}&&[^\n]]", "?") : ""));
  }
}
