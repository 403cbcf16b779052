package dev.lockstep.sql.server.commit;

import dev.lockstep.api.MessageContext;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.UnreproducibleException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers what each command committed, so that a replica notices when replaying its log gives
 * something else. The record is a ring of slots in a file beside the log. It is not synced: a slot
 * that a power failure takes is merely not compared. Service thread only.
 */
@NullMarked
public final class Outcomes implements AutoCloseable {
  static final String FILE = "sql-outcomes";

  /** The outcome of a command that has changed nothing. */
  static final long NOTHING = 0;

  /** Stands in a slot while its command is executed for the first time. */
  private static final long STARTED = 2;

  private static final Logger LOG = LoggerFactory.getLogger(Outcomes.class);
  private static final int SLOTS = 1 << 20;
  private static final int SLOT_BYTES = 2 * Long.BYTES;

  /** A command, by its position in the order and by what tells it from others at that position. */
  public record Name(long position, long key) {
    static Name of(long position, MessageContext context) {
      return new Name(position, context.random().nextLong() ^ context.timestampMicros());
    }

    @Override
    public String toString() {
      return position + "-" + HexFormat.of().toHexDigits((int) key);
    }
  }

  private final @Nullable Path file;
  private final Set<String> skipped;
  private final ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
  private @Nullable FileChannel channel;

  /**
   * @param data the replica's data folder; null if it keeps nothing
   */
  public Outcomes(@Nullable Path data, Set<String> skipped) {
    file = data == null ? null : data.resolve(FILE);
    this.skipped = Set.copyOf(skipped);
  }

  /** The outcome of a command that has committed rows with a checksum. It is odd. */
  static long committed(long checksum) {
    return checksum << 1 | 1;
  }

  boolean isSkipped(Name command) {
    return !skipped.isEmpty() && skipped.contains(command.toString());
  }

  /** How many commands up to one are skipped. Outcomes are comparable only with the same number. */
  private int skippedUpTo(Name command) {
    return (int)
        skipped.stream()
            .filter(
                name -> Long.parseLong(name.substring(0, name.indexOf('-'))) <= command.position)
            .count();
  }

  /** Called before a command is executed; returns its earlier outcome, if it has one. */
  @Nullable Long begin(Name command) {
    if (file == null) {
      return null;
    }
    try {
      slot.clear();
      boolean known =
          channel().read(slot, offset(command)) == SLOT_BYTES
              && slot.getLong(0) == tag(command, slot.getLong(Long.BYTES));
      if (known && slot.getLong(Long.BYTES) != STARTED) {
        return slot.getLong(Long.BYTES);
      }
      if (known) {
        LOG.warn(
            "this replica last ended while it executed command {}. If all replicas end there again and again: {}",
            command,
            wayOut(command));
      }
    } catch (IOException e) {
      throw new DatabaseBroken(file + " cannot be read", e);
    }
    remember(command, STARTED);
    return null;
  }

  void remember(Name command, long outcome) {
    if (file != null) {
      try {
        slot.clear().putLong(tag(command, outcome)).putLong(outcome).flip();
        channel().write(slot, offset(command));
      } catch (IOException e) {
        throw new DatabaseBroken(file + " cannot be written", e);
      }
    }
  }

  /**
   * Compares the outcome of a command with its earlier one.
   *
   * @param remembered what {@link #begin} returned
   * @throws UnreproducibleException if it differs
   */
  static void compare(Name command, @Nullable Long remembered, long outcome) {
    if (remembered != null && remembered != outcome) {
      throw new UnreproducibleException(
          "replaying command "
              + command
              + " does not give what was acknowledged, so this replica stops. If the others run, move its data folder"
              + " away and start it again; it copies their state. If all stop here: "
              + wayOut(command));
    }
  }

  public static String wayOut(Name command) {
    return "stop them, run 'lockstep sql skip DIR "
        + command
        + "' on every machine, and start them again; what the command did is then lost";
  }

  /** It covers the outcome too, so that a torn or damaged slot counts as empty. */
  private long tag(Name command, long outcome) {
    return (command.key + skippedUpTo(command)) * 0x9E3779B97F4A7C15L
        + Long.rotateLeft(outcome, 29)
        + command.position;
  }

  private static long offset(Name command) {
    return command.position % SLOTS * SLOT_BYTES;
  }

  private FileChannel channel() throws IOException {
    if (channel == null) {
      channel =
          FileChannel.open(
              Objects.requireNonNull(file),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
    }
    return channel;
  }

  @Override
  public void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      LOG.debug("{} cannot be closed", file, e);
    }
  }
}
