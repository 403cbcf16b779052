package dev.lockstep.benchmarks.floor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Connections over loopback TCP on one thread. A message is its length (four bytes) and its bytes.
 * All that is sent to a connection while arrived messages are handled leaves with one write.
 */
public final class Loop implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int LENGTH_BYTES = 4;

  /** What is done with messages; called on the loop's thread only. */
  public interface Handler {
    /** Handles one message: the bytes from the buffer's position to its limit, valid until then. */
    void received(Connection from, ByteBuffer message);

    /** Everything that had arrived was handled. */
    default void handledAll() {}
  }

  private final Handler handler;
  private final Selector selector;
  private final Thread thread;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final List<Connection> unsent = new ArrayList<>();
  private volatile boolean closed;

  /** A loop that {@link #start} sets going. */
  public Loop(String name, Handler handler) throws IOException {
    this.handler = handler;
    selector = Selector.open();
    thread = new Thread(this::run, name);
    thread.setDaemon(true);
  }

  /** Begins to handle messages. */
  public void start() {
    thread.start();
  }

  /** Accepts connections on this port of the loopback interface. Before {@link #start}. */
  public void listen(int port) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1024);
    server.configureBlocking(false);
    server.register(selector, SelectionKey.OP_ACCEPT);
  }

  /** Connects to a port of the loopback interface; from any thread. */
  public Connection connect(int port) throws IOException {
    SocketChannel channel =
        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    Connection connection = new Connection(channel);
    execute(() -> register(connection));
    return connection;
  }

  /** Whether the caller runs on the loop's thread. */
  public boolean isCurrent() {
    return Thread.currentThread() == thread;
  }

  /** Runs a task on the loop's thread, soon. */
  public void execute(Runnable task) {
    tasks.add(task);
    if (!isCurrent() && woken.compareAndSet(false, true)) {
      selector.wakeup();
    }
  }

  private void register(Connection connection) {
    try {
      connection.channel.configureBlocking(false);
      connection.channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      connection.key = connection.channel.register(selector, SelectionKey.OP_READ, connection);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void run() {
    try {
      while (!closed) {
        woken.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          task.run();
        }
        handler.handledAll();
        for (Connection connection : unsent) {
          connection.flush();
        }
        unsent.clear();
        if (tasks.isEmpty()) {
          selector.select(this::ready);
        } else {
          selector.selectNow(this::ready);
        }
      }
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
      selector.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void ready(SelectionKey key) {
    try {
      if (key.isAcceptable()) {
        SocketChannel channel = ((ServerSocketChannel) key.channel()).accept();
        if (channel != null) {
          register(new Connection(channel));
        }
        return;
      }
      Connection connection = (Connection) key.attachment();
      if (key.isWritable()) {
        connection.flush();
      }
      if (key.isValid() && key.isReadable()) {
        connection.read();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    closed = true;
    selector.wakeup();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** One connection. All methods are for the loop's thread. */
  public final class Connection {
    private final SocketChannel channel;
    private SelectionKey key;
    private ByteBuffer in = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private boolean listed;
    private Object owner;

    private Connection(SocketChannel channel) {
      this.channel = channel;
    }

    /** Whatever the handler has attached; null before. */
    public Object owner() {
      return owner;
    }

    /** Attaches something for the handler. */
    public void attach(Object to) {
      owner = to;
    }

    /**
     * Begins a message.
     *
     * @param bytes its length
     * @return where exactly that many bytes are to be put at once
     */
    public ByteBuffer message(int bytes) {
      if (out.remaining() < LENGTH_BYTES + bytes) {
        int needed = out.position() + LENGTH_BYTES + bytes;
        ByteBuffer larger = ByteBuffer.allocateDirect(Integer.highestOneBit(needed) << 1);
        out = larger.put(out.flip());
      }
      if (!listed) {
        listed = true;
        unsent.add(this);
      }
      return out.putInt(bytes);
    }

    /** Ends the connection. */
    public void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void flush() {
      listed = false;
      if (key == null || !key.isValid()) {
        return;
      }
      out.flip();
      try {
        channel.write(out);
      } catch (IOException e) {
        // The other end has gone; so does this one.
        close();
        return;
      }
      boolean all = !out.hasRemaining();
      out.compact();
      key.interestOps(all ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
    }

    private void read() {
      int count;
      try {
        count = channel.read(in);
      } catch (IOException e) {
        // As good as an orderly end.
        count = -1;
      }
      if (count < 0) {
        close();
        return;
      }
      in.flip();
      int limit = in.limit();
      while (in.remaining() >= LENGTH_BYTES) {
        int length = in.getInt(in.position());
        int end = in.position() + LENGTH_BYTES + length;
        if (end > limit) {
          if (LENGTH_BYTES + length > in.capacity()) {
            ByteBuffer larger =
                ByteBuffer.allocateDirect(Integer.highestOneBit(LENGTH_BYTES + length) << 1);
            in = larger.put(in);
            return;
          }
          break;
        }
        in.position(in.position() + LENGTH_BYTES).limit(end);
        handler.received(this, in);
        in.limit(limit).position(end);
      }
      in.compact();
    }
  }
}
