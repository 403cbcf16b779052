package dev.lockstep.apps.shards;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.MessageContext;
import dev.lockstep.services.command.ByteWriter;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a {@link Shard} does. The ordinal is the operation byte, so new ones go to the end. */
@NullMarked
enum Operation {
  /** The rest is a command of the service. Answers its reply, or {@link Wire#NOT_HERE}. */
  CALL(Access.READ),
  /** Answers a {@link GroupStatus}. */
  STATUS(Access.READ),
  /** A slice. Answers a flag: whether it is sealed here, and then its data. */
  FETCH(Access.READ),

  /** i64 store, name, generation, flag: whether the group owns all keys. */
  JOIN(Access.MANAGERS),
  /** No fields. The caller becomes the mover. */
  APPOINT(Access.MANAGERS),
  /** The name and the trust of another group. */
  INTRODUCE(Access.MANAGERS),
  /** A generation and a {@link Rewrite}. */
  REWRITE(Access.MANAGERS),

  /** The name of another group, and a trust with its newer views. */
  VIEWS(Access.MOVER),
  /** At the target: a plan, and i64 bytes to reserve. */
  EXPECT(Access.MOVER),
  /** At the target: a plan that is over. */
  RELEASE(Access.MOVER),
  /** At the source: a plan. */
  PLAN(Access.MOVER),
  /** At the source: a plan. Answers a flag: whether a slice was left, and then that slice. */
  SEAL(Access.MOVER),
  /** At the source: a plan. Answers a flag: whether slices were left, which now stay. */
  CANCEL(Access.MOVER),

  /** At the target: a slice, its data, the source's note. Answers a flag: the quota is exceeded. */
  ADOPT(Access.ANYBODY),
  /** At the source: a slice, and the target's note. */
  DROP(Access.ANYBODY),

  /** A slice, for {@link Move#SEALED}. */
  ATTEST_SEALED(Access.DIRECT),
  /** A slice, for {@link Move#ADOPTED}. */
  ATTEST_ADOPTED(Access.DIRECT),
  /** No fields. The statement says nothing, and only shows that the group can sign. */
  ATTEST_READY(Access.DIRECT),
  /** Answers what {@link LoadSampler} has seen. */
  LOAD(Access.DIRECT),
  /** A range. Answers i64 its size. */
  BYTES(Access.DIRECT),

  /** A range. Answers the group's claim and as {@link #HANDOVERS}, or {@link Wire#NOT_HERE}. */
  TENURE(Access.READ),
  /** A range. Answers its recent {@link Handovers}. */
  HANDOVERS(Access.READ),
  /**
   * i64 epoch, bytes command. As {@link #CALL} if the group owns the keys in that epoch. No claim
   * follows {@link Wire#NOT_HERE}, so a key table always has room for that reply.
   */
  CALL_IN_TENURE(Access.READ);

  /** How an operation is called, and by whom among those that have its {@link Shard#needs}. */
  enum Access {
    /** By any client, ordered or not. */
    READ,
    /** Ordered, as bytes fields and bytes approval; see {@link Membership#statement}. */
    MANAGERS,
    /** Ordered, by the appointed client. */
    MOVER,
    /** Ordered, by any client, because an attestation proves it. */
    ANYBODY,
    /** As a direct query or a request for an attestation. */
    DIRECT
  }

  /** The last byte is the version of the operations. */
  private static final byte[] MAGIC = {(byte) 0xff, 'S', 'H', 'R', 'D', 1};

  private static final int HEADER_BYTES = MAGIC.length + 1;
  private static final Operation[] ALL = values();

  private final Access access;

  Operation(Access access) {
    this.access = access;
  }

  Access access() {
    return access;
  }

  /** Returns null for a command that is meant for the service itself. */
  static @Nullable Operation of(byte[] command) {
    if (command.length < HEADER_BYTES
        || !Arrays.equals(command, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return null;
    }
    int code = command[MAGIC.length] & 0xff;
    return code < ALL.length ? ALL[code] : null;
  }

  /** The same, unless the group's rules do not have the operation yet. */
  static @Nullable Operation of(byte[] command, MessageContext context) {
    Operation operation = of(command);
    boolean isNew = operation != null && operation.compareTo(TENURE) >= 0;
    return isNew && !ExecutionRule.SHARD_TENURES.holdsIn(context) ? null : operation;
  }

  static byte[] argument(byte[] command) {
    return Arrays.copyOfRange(command, HEADER_BYTES, command.length);
  }

  @SuppressWarnings("EnumOrdinal") // as in the services' operations
  byte[] with(byte[] argument) {
    byte[] command = Arrays.copyOf(MAGIC, HEADER_BYTES + argument.length);
    command[MAGIC.length] = (byte) ordinal();
    System.arraycopy(argument, 0, command, HEADER_BYTES, argument.length);
    return command;
  }

  byte[] with(Consumer<ByteWriter> fields) {
    return with(Wire.encode(fields));
  }
}
