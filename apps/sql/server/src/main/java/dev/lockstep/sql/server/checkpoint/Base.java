package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.state.CommitParts;
import dev.lockstep.sql.server.state.Monitors;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database as it was at one moment, and all commands since. This is what checkpoints hold: who
 * takes one up does the commands again.
 *
 * <p>The service's thread adds commands; checkpoint threads read.
 */
public final class Base {
  private static final Logger LOG = LoggerFactory.getLogger(Base.class);

  /** The first four bytes of a checkpoint. Lower ones belong to an {@code EarlierDatabase}. */
  public static final int FORMAT = 7;

  /** Between two lines about work that takes long. */
  private static final long NEWS_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * A command and where it was ordered.
   *
   * @param seed of its random numbers, drawn from the context
   */
  public record Entry(byte[] command, MessageContext context, long seed) {}

  /**
   * A command that was executed.
   *
   * @param outcome see {@code Outcomes}
   * @param skipped how many commands up to it were skipped; -1 if the outcome is not known
   */
  public record Executed(Entry entry, long outcome, int skipped) {}

  private final List<byte[]> head;
  private final EngineTransaction transaction;
  private final List<TableInfo> tables;

  private final List<Executed> log = new ArrayList<>();
  private long logBytes;
  private long rows;
  private long outcomes;

  // Guarded by this.
  private int readers;
  private boolean retired;

  private volatile boolean closed;

  /**
   * @param head with the encoded state
   * @param transaction whose snapshot it is
   */
  public Base(List<byte[]> head, EngineTransaction transaction, List<TableInfo> tables) {
    this.head = head;
    this.transaction = transaction;
    this.tables = tables;
  }

  public void add(Executed executed, long rowsWritten) {
    rows += rowsWritten;
    outcomes = 31 * outcomes + executed.outcome;
    log.add(executed);
    logBytes += executed.entry.command.length + 64L;
  }

  long logBytes() {
    return logBytes;
  }

  /** About how many rows its commands have written or locked. */
  long rows() {
    return rows;
  }

  /** A checksum of what its commands have committed. */
  public long outcomes() {
    return outcomes;
  }

  /** The time since its first command. */
  long ageMicros(long nowMicros) {
    return log.isEmpty() ? 0 : Math.abs(nowMicros - log.get(0).entry.context.timestampMicros());
  }

  /** The state as of the last command. On the service's thread. */
  public Snapshot snapshot() {
    List<Executed> entries = List.copyOf(log);
    synchronized (this) {
      readers++;
    }
    return new Snapshot() {
      private boolean over;

      @Override
      public void writeTo(OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to, 1 << 16));
        out.writeInt(FORMAT);
        out.writeInt(CommitParts.lengthOf(head));
        for (byte[] piece : head) {
          out.write(piece);
        }
        try {
          // One at a time: they share the connection.
          synchronized (transaction) {
            Dump.write(transaction, tables, out);
          }
        } catch (SQLException e) {
          throw new IOException("the database cannot be read: " + e.getMessage(), e);
        }
        writeLog(out, entries);
        out.flush();
      }

      @Override
      public void close() {
        if (!over) {
          over = true;
          leave();
        }
      }
    };
  }

  public static void writeLog(DataOutputStream out, List<Executed> entries) throws IOException {
    out.writeInt(entries.size());
    for (Executed each : entries) {
      write(out, each.entry);
      out.writeLong(each.outcome);
      out.writeInt(each.skipped);
    }
  }

  private void leave() {
    boolean last;
    synchronized (this) {
      readers--;
      last = readers == 0 && retired;
      notifyAll();
    }
    if (last) {
      end();
    }
  }

  /** It is not needed any more, but by those who read it. */
  public void retire() {
    boolean last;
    synchronized (this) {
      retired = true;
      last = readers == 0;
    }
    if (last) {
      end();
    }
  }

  /** Waits until nobody reads it, and ends it. Definitions cannot be made while tables are read. */
  void retireAndAwait() {
    synchronized (this) {
      retired = true;
      Monitors.await(this, () -> readers == 0);
    }
    end();
  }

  /** Whether its transaction has ended. */
  boolean isClosed() {
    return closed;
  }

  /** Returns when the transaction has ended, even if another thread is ending it. */
  private void end() {
    synchronized (transaction) {
      if (!closed) {
        transaction.rollback();
        closed = true;
      }
    }
  }

  private static void write(DataOutputStream out, Entry entry) throws IOException {
    MessageContext context = entry.context;
    out.writeLong(context.batch().numberFloor());
    out.writeInt(entry.command.length);
    out.write(entry.command);
    out.writeLong(context.client().getMostSignificantBits());
    out.writeLong(context.client().getLeastSignificantBits());
    out.writeLong(context.session());
    out.writeLong(context.sequence());
    out.writeInt(context.position());
    out.writeLong(context.instance());
    out.writeLong(context.regency());
    out.writeInt(context.leader());
    out.writeLong(context.timestampMicros());
    out.writeLong(entry.seed);
  }

  /** Where a checkpoint begins: the encoded common state, then the rows. */
  public static byte[] readHead(DataInputStream in) throws IOException {
    int format = in.readInt();
    if (format != FORMAT) {
      throw new IOException(
          "the state has the format " + format + ", but this release reads formats 1 to " + FORMAT);
    }
    int length = in.readInt();
    if (length < 0 || length > 1 << 30) {
      throw new IOException("the state is impossibly long");
    }
    return in.readNBytes(length);
  }

  public static List<Executed> readLog(DataInputStream in) throws IOException {
    int count = in.readInt();
    List<Executed> log = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long floor = in.readLong();
      int length = in.readInt();
      if (length < 0 || length > 1 << 28) {
        throw new IOException("a command of the state is impossibly long");
      }
      byte[] command = in.readNBytes(length);
      UUID client = new UUID(in.readLong(), in.readLong());
      long session = in.readLong();
      long sequence = in.readLong();
      int position = in.readInt();
      MessageContext.BatchContext batch =
          new MessageContext.BatchContext(
                  in.readLong(), in.readLong(), in.readInt(), in.readLong(), 0)
              .withNumberFloor(floor);
      MessageContext context = new MessageContext(batch, client, session, sequence, position);
      Entry entry = new Entry(command, context, in.readLong());
      log.add(new Executed(entry, in.readLong(), in.readInt()));
    }
    return log;
  }

  /** Does the commands since a state, which may take as long as they took at first. */
  public static void doAgain(int self, List<Executed> log, Consumer<Executed> doing) {
    long toldAt = System.nanoTime();
    for (int i = 0; i < log.size(); i++) {
      doing.accept(log.get(i));
      if (System.nanoTime() - toldAt > NEWS_NANOS) {
        toldAt = System.nanoTime();
        LOG.info("replica {}: {} of {} commands since its state are done", self, i + 1, log.size());
      }
    }
  }
}
