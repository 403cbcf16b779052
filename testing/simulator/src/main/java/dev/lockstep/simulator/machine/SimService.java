package dev.lockstep.simulator.machine;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.Enrolment;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VersionedService;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Delivery.Command;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Consortium;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The replicated service of the simulation: registers (see {@link KvOperation}). Everything that a
 * delivery tells it goes into its state, so that a difference between replicas anywhere shows in
 * the hash. It has every version, and where the rules allow it, one migration in three fails.
 */
class SimService implements SingleExecutable, Recoverable, VersionedService, AccessControlled {
  // Registers that no client writes.
  static final long TIME = Long.MIN_VALUE;
  static final long DEADLINE = Long.MIN_VALUE + 1;

  private static final int INSTALLS_PER_FAILURE = 10;
  private static final int HEAD_BYTES = 29;

  /** All of it but the store. */
  static final class State {
    final TreeMap<Long, Long> registers = new TreeMap<>();
    long history;
    long contents;
    long executed;

    /**
     * How often a result is pushed: 0 or 1, unless the state is forged. First byte of a snapshot.
     */
    int copies;

    State copy() {
      State copy = new State();
      copy.registers.putAll(registers);
      copy.history = history;
      copy.contents = contents;
      copy.executed = executed;
      copy.copies = copies;
      return copy;
    }
  }

  final World world;
  final ReplicaProcess process;
  State state = new State();

  private final Machine machine;
  private final int code;
  private final boolean marksReads;
  private final boolean keepsNumbers;

  /** What a state has beside its registers: it makes transfers long. */
  private final int ballast;

  /** Null unless the run has rolling checkpoints. */
  private final SimStore store;

  /** Of the states after the batches that were executed, and are not delivered yet. */
  private final TreeMap<Long, Digest> hashes = new TreeMap<>();

  /** Of the same batches: the callers that an access policy has admitted, by position. */
  private final TreeMap<Long, Map<Integer, Enrolment>> admitted = new TreeMap<>();

  /** Of the present batch. */
  private View view;

  /** The version under which it executed its last command. */
  private int inForce = 1;

  SimService(World world, Machine machine, ReplicaProcess process) {
    this.world = world;
    this.machine = machine;
    this.process = process;
    code = machine.newestVersion();
    marksReads = world.config().has(Fault.FAILED_READ);
    keepsNumbers = world.config().has(Fault.BACKUP) || !world.domains().restored().isEmpty();
    ballast = world.config().network().stateBytes();
    store =
        world.config().rolls() ? new SimStore(world.config().checkpointing().pieceBytes()) : null;
  }

  static SimService of(World world, Machine machine, ReplicaProcess process) {
    return world.config().workload().pushes()
        ? new PushingService(world, machine, process)
        : new SimService(world, machine, process);
  }

  RollingStore storeOrNull() {
    return store == null ? null : store.store();
  }

  @Override
  public boolean isQuick() {
    return world.config().network().quick();
  }

  @Override
  public boolean allowsTentativeExecution() {
    return true;
  }

  private void work(int requests) {
    for (int i = 0; i < requests; i++) {
      process.spend(1_000 * World.around(world.hardware(), world.config().network().execution()));
    }
  }

  /** Before the commands of a batch. */
  void begin(Delivery delivery) {
    hashes.put(state.executed, stateHash());
    view = delivery.view();
    if (view.hasAccessPolicy()) {
      admitted.put(delivery.instance(), new TreeMap<>());
    }
    state.executed = delivery.instance();
    note(delivery.instance());
    note(delivery.timestampMicros());
    note(delivery.nonceSeed().a() ^ delivery.nonceSeed().d());
    note(delivery.regency());
    note(delivery.leader());
    for (Command command : delivery.commands()) {
      note(command.request().digest().a());
      note(command.session());
      note(command.sequence());
      note(command.index());
    }
    changeStore();
    work(delivery.size());
  }

  private void note(long value) {
    state.history = SimCrypto.mix(state.history, value);
  }

  private void changeStore() {
    if (store != null) {
      store.change(state.history);
    }
  }

  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    return List.of(Consortium.needOf(command));
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    if (context.permissionsOrNull() != null) {
      admitted
          .get(context.instance())
          .put(context.position(), context.permissionsOrNull().enrolment());
    }
    KvOperation operation = KvOperation.decodeOrNull(new Bytes(command));
    if (operation != null && operation.isRead() && marksReads) {
      context.markAsRead();
      if (machine.failsRead()) {
        world.figures().happened("read-failed");
        throw new OutOfMemoryError("this machine's heap is tight");
      }
      return executeUnordered(command, context);
    }
    if (keepsNumbers) {
      state.registers.put(World.NUMBER_REGISTER, context.nextNumber(number()));
    }
    note(context.serviceVersion());
    inForce = context.serviceVersion();
    changeStore();
    if (store != null) {
      note(store.call(state.history, context));
    }
    if (operation == null) {
      return new byte[0];
    }
    long old = state.registers.getOrDefault(operation.key(), 0L);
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
    return result(result, operation.replyPadding());
  }

  private void set(long key, long old, long value) {
    state.contents ^= SimCrypto.mix(key, old) ^ SimCrypto.mix(key, value);
    state.registers.put(key, value);
  }

  private static byte[] result(long value, int padding) {
    return ByteBuffer.allocate(8 + padding).putLong(value).array();
  }

  /** Changes nothing, whatever is asked. */
  @Override
  public byte[] executeUnordered(byte[] query, MessageContext context) {
    work(1);
    KvOperation operation = KvOperation.decodeOrNull(new Bytes(query));
    return operation == null || !operation.isRead()
        ? new byte[0]
        : result(state.registers.getOrDefault(operation.key(), 0L), operation.replyPadding());
  }

  // ---- versions

  @Override
  public int oldestVersion() {
    return machine.oldestVersion();
  }

  @Override
  public int version() {
    return code;
  }

  @Override
  public void onUpgrade(int version) {
    note(version);
    changeStore();
    if (store != null) {
      store.onUpgrade(version);
    }
    if (view.rulesVersion() >= RulesVersion.FOURTH
        && code != Machine.CORRECTED_CODE
        && Math.floorMod(world.config().seed() + view.serviceVersion(), 3) == 0) {
      world.figures().happened("migration-failed");
      throw new IllegalStateException("half of the state is migrated");
    }
  }

  // ---- the state

  @Override
  public Snapshot snapshot() {
    State then = state.copy();
    return new Snapshot() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        out.write(encode(world.flaw().checkpointsDeliveredState() ? then : state));
      }

      @Override
      public boolean revert() {
        replace(then.copy());
        return true;
      }
    };
  }

  private void replace(State next) {
    state = next;
    if (store != null) {
      store.onReplaced();
    }
  }

  /** The whole state, in one form only. */
  private byte[] encode(State of) {
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + ballast + 16 * of.registers.size());
    out.put((byte) of.copies)
        .putLong(of.history)
        .putLong(of.contents)
        .putLong(of.executed)
        .putInt(of.registers.size());
    // Other bytes in each state.
    for (int i = 0; i + 8 <= ballast; i += 8) {
      out.putLong(HEAD_BYTES + i, of.history + i);
    }
    out.position(HEAD_BYTES + ballast);
    of.registers.forEach((key, value) -> out.putLong(key).putLong(value));
    return out.array();
  }

  /** A state of others takes its time, and sometimes fails for no reason that lies in it. */
  @Override
  public void restore(InputStream content) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(content.readAllBytes());
    long late = state.history;
    replace(new State());
    inForce = 1;
    process.spend(1_000 * World.around(world.hardware(), world.config().network().install()));
    boolean fails =
        process.isListening()
            && (machine.failsInstall()
                || (!world.isHealed() && world.storage().nextInt(INSTALLS_PER_FAILURE) == 0));
    if (fails) {
      world.figures().happened("install-failed");
    }
    if ((fails || !read(in)) && world.flaw().noticesFailedInstalls()) {
      throw new IOException("this is no state of the service");
    }
    if (process.isListening() && !world.flaw().installsInTurn()) {
      state.contents ^= late;
    }
  }

  private boolean read(ByteBuffer in) {
    if (in.remaining() < HEAD_BYTES) {
      return false;
    }
    state.copies = in.get();
    state.history = in.getLong();
    state.contents = in.getLong();
    state.executed = in.getLong();
    int count = in.getInt();
    if (count < 0 || in.remaining() != ballast + 16L * count) {
      return false;
    }
    in.position(in.position() + ballast);
    for (int i = 0; i < count; i++) {
      state.registers.put(in.getLong(), in.getLong());
    }
    return true;
  }

  // ---- for the checkers

  long number() {
    return state.registers.getOrDefault(World.NUMBER_REGISTER, 0L);
  }

  long deadline() {
    return state.registers.getOrDefault(DEADLINE, Long.MAX_VALUE);
  }

  /** Of the last batch, or -1 if it does not use the time. */
  long time() {
    return state.registers.getOrDefault(TIME, -1L);
  }

  int versionInForce() {
    return inForce;
  }

  long lastInstance() {
    return state.executed;
  }

  Digest stateHash() {
    return new Digest(
        state.history,
        state.contents ^ (store == null ? 0 : store.hash()),
        state.executed,
        (long) state.copies << 32 | state.registers.size());
  }

  /** Whose commands it has got in a batch that is delivered now; null without an access policy. */
  Map<Integer, Enrolment> takeAdmittedOrNull(long instance) {
    return admitted.remove(instance);
  }

  /** The hash of the state after a batch that is delivered now. Later ones may have run ahead. */
  Digest takeHashAfter(long instance) {
    Digest hash = instance == state.executed ? stateHash() : hashes.get(instance);
    hashes.headMap(instance, true).clear();
    return hash;
  }
}
