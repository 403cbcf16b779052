package dev.lockstep.simulator.machine;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.ClientPush;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Delivery.Command;
import dev.lockstep.simulator.SimCrypto;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The replicated service of the simulation: registers (see {@link KvOperation}). Everything that a
 * delivery tells it goes into its state, so that a difference between replicas anywhere shows in
 * the hash.
 *
 * <p>In some runs it pushes the result of each write to a register of correct clients: to the first
 * client for even registers, to the second for odd ones. In those runs it also sets a deadline
 * after its commands, and its reads ask for the time.
 */
final class SimService {
  // Registers that no client writes.
  private static final long TIME = Long.MIN_VALUE;
  private static final long DEADLINE = Long.MIN_VALUE + 1;

  /** How far ahead it sets a deadline; 0 if it does not use the time. */
  private final long delayMicros;

  private final Map<Long, Long> registers = new HashMap<>();
  private long history;
  private long contents;
  private long executed;

  /** How often a result is pushed: 0 or 1, unless the state is forged. First byte of a snapshot. */
  private int copies;

  /** Of the next command within its batch. */
  private int position;

  /** What a state has beside its registers: it makes transfers long. */
  private final int ballast;

  /** Of the longest result that can be sent. */
  private final int resultBytes;

  /** Null unless the run has rolling checkpoints. */
  private final SimStore store;

  SimService(
      int ballast, int resultBytes, boolean pushes, long timeoutMicros, SimStore storeOrNull) {
    delayMicros = pushes ? 5 * timeoutMicros : 0;
    store = storeOrNull;
    copies = pushes ? 1 : 0;
    this.resultBytes = resultBytes;
    this.ballast = ballast;
  }

  /** Executes all commands of a batch, and adds what they push to the list. */
  List<Bytes> execute(Delivery delivery, List<ClientPush> pushes) {
    executed = delivery.instance();
    position = 0;
    note(delivery.instance());
    note(delivery.timestampMicros());
    note(delivery.nonceSeed().a() ^ delivery.nonceSeed().d());
    note(delivery.regency());
    note(delivery.leader());
    if (delayMicros > 0) {
      passTime(delivery);
    }
    List<Bytes> results = new ArrayList<>(delivery.commands().size());
    for (Command command : delivery.commands()) {
      note(command.request().digest().a());
      note(command.session());
      note(command.sequence());
      note(command.index());
      if (store != null) {
        store.change(history);
      }
      results.add(
          Bundle.execute(
              command.request(), each -> apply(new Bytes(each), pushes).array(), resultBytes));
    }
    if (store != null) {
      store.change(history);
    }
    return results;
  }

  private void passTime(Delivery delivery) {
    registers.put(TIME, delivery.timestampMicros());
    if (deadline() <= delivery.timestampMicros()) {
      registers.remove(DEADLINE);
    }
    if (!delivery.commands().isEmpty()) {
      registers.putIfAbsent(DEADLINE, delivery.timestampMicros() + delayMicros);
    }
  }

  long deadline() {
    return registers.getOrDefault(DEADLINE, Long.MAX_VALUE);
  }

  /** What a read sees, or -1. */
  long time() {
    return registers.getOrDefault(TIME, -1L);
  }

  private void note(long value) {
    history = SimCrypto.mix(history, value);
  }

  private Bytes apply(Bytes encoded, List<ClientPush> pushes) {
    int at = position++;
    KvOperation operation = KvOperation.decodeOrNull(encoded);
    if (operation == null) {
      return Bytes.EMPTY;
    }
    long old = registers.getOrDefault(operation.key(), 0L);
    long result =
        switch (operation.code()) {
          case GET, PUT -> old;
          case CAS -> old == operation.expected() ? 1 : 0;
          case ADD -> old + operation.value();
        };
    switch (operation.code()) {
      case PUT -> set(operation.key(), old, operation.value());
      case ADD -> set(operation.key(), old, result);
      case CAS -> {
        if (result == 1) {
          set(operation.key(), old, operation.value());
        }
      }
      case GET -> {}
    }
    Bytes answer = result(result, operation.replyPadding());
    if (!operation.isRead() && operation.key() < KvOperation.FIRST_BYZANTINE_KEY) {
      ClientId subscriber = World.clientId(Math.floorMod(operation.key(), 2));
      for (int index = 0; index < copies; index++) {
        pushes.add(new ClientPush(subscriber, new Message.Push(executed, at, index, answer)));
      }
    }
    return answer;
  }

  private void set(long key, long old, long value) {
    contents ^= SimCrypto.mix(key, old) ^ SimCrypto.mix(key, value);
    registers.put(key, value);
  }

  private static Bytes result(long value, int padding) {
    return new Bytes(new Encoder(8 + padding).i64(value).raw(new byte[padding]).toByteArray());
  }

  /** Answers a read; changes nothing, whatever is asked. */
  Bytes read(Request request) {
    return Bundle.execute(request, each -> read(new Bytes(each)).array(), resultBytes);
  }

  private Bytes read(Bytes encoded) {
    KvOperation operation = KvOperation.decodeOrNull(encoded);
    if (operation == null || !operation.isRead()) {
      return Bytes.EMPTY;
    }
    return result(registers.getOrDefault(operation.key(), 0L), operation.replyPadding());
  }

  /** The whole state, in one form only. */
  byte[] snapshot() {
    Encoder out = new Encoder(64 + 16 * registers.size());
    out.u8(copies).i64(history).i64(contents).i64(executed).i32(registers.size());
    out.raw(ballast());
    new TreeMap<>(registers).forEach((key, value) -> out.i64(key).i64(value));
    return store == null ? out.toByteArray() : store.checkpoint(out.toByteArray());
  }

  /** Other bytes in each state. */
  private byte[] ballast() {
    byte[] bytes = new byte[ballast];
    for (int i = 0; i + 8 <= ballast; i += 8) {
      ByteBuffer.wrap(bytes).putLong(i, history + i);
    }
    return bytes;
  }

  /** Takes up a state; returns false if these are no bytes of one. */
  boolean restore(byte[] content) {
    byte[] snapshot = store == null ? content : store.restore(content);
    ByteBuffer in = ByteBuffer.wrap(snapshot);
    registers.clear();
    if (snapshot.length < 29) {
      return false;
    }
    copies = in.get();
    history = in.getLong();
    contents = in.getLong();
    executed = in.getLong();
    int count = in.getInt();
    if (count < 0 || in.remaining() != ballast + 16L * count) {
      return false;
    }
    in.position(in.position() + ballast);
    for (int i = 0; i < count; i++) {
      registers.put(in.getLong(), in.getLong());
    }
    return true;
  }

  long lastInstance() {
    return executed;
  }

  Digest stateHash() {
    return new Digest(
        history,
        contents ^ (store == null ? 0 : store.hash()),
        executed,
        (long) copies << 32 | registers.size());
  }
}
