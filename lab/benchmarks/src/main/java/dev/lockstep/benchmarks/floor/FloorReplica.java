package dev.lockstep.benchmarks.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * A replica of the bare pattern: clients send to all, replica 0 proposes digests, two rounds of
 * votes, every replica replies. Nothing is authenticated or kept, no replica may fail, and nobody
 * is believed less than any other. One instance at a time.
 */
final class FloorReplica implements Loop.Handler {
  private static final int DIGEST_BYTES = 32;
  private static final int ENTRY_BYTES = 4 + 8 + DIGEST_BYTES;
  private static final int BATCH_MOST = 4096;

  private final int id;
  private final int quorum;
  private final Loop loop;
  private final MessageDigest sha;
  private final List<Loop.Connection> others = new ArrayList<>();
  private final Map<Integer, Client> clients = new HashMap<>();
  private final Queue<Request> unproposed = new ArrayDeque<>();
  private final Map<Long, Instance> instances = new HashMap<>();
  private long current;
  private boolean proposed;

  private static final class Client {
    private final int number;
    private final Loop.Connection connection;
    private final Deque<Request> waiting = new ArrayDeque<>();

    Client(int number, Loop.Connection connection) {
      this.number = number;
      this.connection = connection;
    }
  }

  private record Request(Client client, long number, int bytes, byte[] digest) {}

  /** One batch, from the first that is heard of it. */
  private static final class Instance {
    private ByteBuffer batch;
    private final List<Request> requests = new ArrayList<>();
    private byte[] digest;
    private int writes;
    private int accepts;
    private boolean written;
    private boolean accepted;
  }

  /** Starts the replica, and connects it to those before it. */
  FloorReplica(int id, List<Integer> ports, int faults) throws IOException {
    this.id = id;
    quorum = (ports.size() + faults) / 2 + 1;
    try {
      sha = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
    loop = new Loop("replica-" + id, this);
    loop.listen(ports.get(id));
    for (int other = 0; other < id; other++) {
      Loop.Connection connection = loop.connect(ports.get(other));
      others.add(connection);
      loop.execute(() -> connection.message(5).put(Messages.REPLICA).putInt(id));
    }
    loop.start();
  }

  @Override
  public void received(Loop.Connection from, ByteBuffer message) {
    byte type = message.get();
    switch (type) {
      case Messages.CLIENT -> {
        Client client = new Client(message.getInt(), from);
        clients.put(client.number, client);
        from.attach(client);
      }
      case Messages.REPLICA -> others.add(from);
      case Messages.REQUEST -> request((Client) from.owner(), message);
      case Messages.PROPOSE -> {
        Instance instance = instance(message.getLong());
        instance.batch = ByteBuffer.allocate(message.remaining()).put(message).flip();
      }
      case Messages.WRITE -> {
        Instance instance = instance(message.getLong());
        instance.writes += same(instance, message);
      }
      case Messages.ACCEPT -> {
        Instance instance = instance(message.getLong());
        instance.accepts += same(instance, message);
      }
      default -> throw new IllegalStateException("message of type " + type);
    }
  }

  private void request(Client client, ByteBuffer message) {
    int start = message.position();
    long number = message.getLong();
    int bytes = message.remaining();
    message.position(start);
    sha.update(message);
    Request request = new Request(client, number, bytes, sha.digest());
    client.waiting.add(request);
    if (id == 0) {
      unproposed.add(request);
    }
  }

  private Instance instance(long number) {
    return instances.computeIfAbsent(number, any -> new Instance());
  }

  private static int same(Instance instance, ByteBuffer message) {
    byte[] digest = new byte[DIGEST_BYTES];
    message.get(digest);
    if (instance.digest == null) {
      instance.digest = digest;
    }
    return Arrays.equals(instance.digest, digest) ? 1 : 0;
  }

  @Override
  public void handledAll() {
    do {
      if (id == 0 && !proposed && !unproposed.isEmpty()) {
        propose();
      }
    } while (advance());
  }

  private void propose() {
    int count = Math.min(unproposed.size(), BATCH_MOST);
    ByteBuffer batch = ByteBuffer.allocate(count * ENTRY_BYTES);
    for (int i = 0; i < count; i++) {
      Request request = unproposed.remove();
      batch.putInt(request.client.number).putLong(request.number).put(request.digest);
    }
    batch.flip();
    for (Loop.Connection other : others) {
      other
          .message(9 + batch.remaining())
          .put(Messages.PROPOSE)
          .putLong(current)
          .put(batch.duplicate());
    }
    instance(current).batch = batch;
    proposed = true;
  }

  /** Does what can be done for the current instance; true if it is over. */
  private boolean advance() {
    Instance instance = instances.get(current);
    if (instance == null || instance.batch == null || !isComplete(instance)) {
      return false;
    }
    if (!instance.written) {
      instance.written = true;
      sha.update(instance.batch.rewind());
      byte[] digest = sha.digest();
      if (instance.digest != null && !Arrays.equals(instance.digest, digest)) {
        throw new IllegalStateException("votes for another batch");
      }
      instance.digest = digest;
      instance.writes++;
      vote(Messages.WRITE, digest);
    }
    if (!instance.accepted && instance.writes >= quorum) {
      instance.accepted = true;
      instance.accepts++;
      vote(Messages.ACCEPT, instance.digest);
    }
    if (!instance.accepted || instance.accepts < quorum) {
      return false;
    }
    for (Request request : instance.requests) {
      request
          .client
          .connection
          .message(8 + request.bytes)
          .putLong(request.number)
          .put(new byte[request.bytes]);
    }
    instances.remove(current);
    current++;
    proposed = false;
    return true;
  }

  /** Takes the requests of a batch from what clients sent; false while some are missing. */
  private boolean isComplete(Instance instance) {
    ByteBuffer batch = instance.batch;
    while (batch.hasRemaining()) {
      Client client = clients.get(batch.getInt(batch.position()));
      Request request = client == null ? null : client.waiting.poll();
      if (request == null) {
        return false;
      }
      batch.position(batch.position() + 4);
      byte[] digest = new byte[DIGEST_BYTES];
      if (batch.getLong() != request.number || !Arrays.equals(request.digest, get(batch, digest))) {
        throw new IllegalStateException("a proposal of something else");
      }
      instance.requests.add(request);
    }
    return true;
  }

  private static byte[] get(ByteBuffer from, byte[] to) {
    from.get(to);
    return to;
  }

  private void vote(byte type, byte[] digest) {
    for (Loop.Connection other : others) {
      other.message(9 + DIGEST_BYTES).put(type).putLong(current).put(digest);
    }
  }
}
