package dev.lockstep.benchmarks.floor;

import dev.lockstep.benchmarks.compare.Contestant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A client with a connection to each replica: sends every operation to all of them, and believes a
 * result that enough of them gave. Clients of one loop share its thread.
 */
public final class Link implements Contestant.Connection {
  private final Loop loop;
  private final List<Loop.Connection> replicas = new ArrayList<>();
  private final int quorum;
  private final Call[] calls;
  private long next;

  private static final class Call extends CompletableFuture<byte[]> {
    private final long number;
    private byte[] result;
    private int votes;

    Call(long number) {
      this.number = number;
    }
  }

  /** Handles what replicas say to the clients of a loop. */
  public static final class Replies implements Loop.Handler {
    /** For a new loop. */
    public Replies() {}

    @Override
    public void received(Loop.Connection from, ByteBuffer message) {
      ((Link) from.owner()).reply(message);
    }
  }

  /**
   * Connects.
   *
   * @param number names the client; each has another
   * @param quorum how many replicas must give the same result
   * @param mostCalls outstanding at a time
   */
  public Link(Loop loop, int number, List<Integer> ports, int quorum, int mostCalls)
      throws IOException {
    this.loop = loop;
    this.quorum = quorum;
    calls = new Call[Integer.highestOneBit(Math.max(1, mostCalls)) << 2];
    for (int port : ports) {
      Loop.Connection connection = loop.connect(port);
      connection.attach(this);
      replicas.add(connection);
    }
    loop.execute(
        () -> replicas.forEach(each -> each.message(5).put(Messages.CLIENT).putInt(number)));
  }

  @Override
  public CompletableFuture<byte[]> call(byte[] operation) {
    if (loop.isCurrent()) {
      return send(operation);
    }
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    loop.execute(() ->
        send(operation)
            .whenComplete((reply, failure) -> {
              if (failure == null) {
                result.complete(reply);
              } else {
                result.completeExceptionally(failure);
              }
            }));
    return result;
  }

  private Call send(byte[] operation) {
    Call call = new Call(next++);
    calls[(int) call.number & calls.length - 1] = call;
    for (Loop.Connection replica : replicas) {
      replica
          .message(9 + operation.length)
          .put(Messages.REQUEST)
          .putLong(call.number)
          .put(operation);
    }
    return call;
  }

  private void reply(ByteBuffer message) {
    long number = message.getLong();
    Call call = calls[(int) number & calls.length - 1];
    if (call == null || call.number != number) {
      // Others were faster.
      return;
    }
    byte[] result = new byte[message.remaining()];
    message.get(result);
    if (call.result == null) {
      call.result = result;
    } else if (!Arrays.equals(call.result, result)) {
      throw new IllegalStateException("replicas differ");
    }
    if (++call.votes == quorum) {
      calls[(int) number & calls.length - 1] = null;
      call.complete(result);
    }
  }

  @Override
  public void close() {
    loop.execute(() -> replicas.forEach(Loop.Connection::close));
  }
}
