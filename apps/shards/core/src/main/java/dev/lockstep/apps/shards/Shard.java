package dev.lockstep.apps.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.Attesting;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.DiskReserve;
import dev.lockstep.api.Executable;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Replier;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import dev.lockstep.services.kv.KeyValueService;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a service so that its group holds some key ranges of a store. All replicas of the group
 * must have the wrapper from its first command on. Commands with keys must come through a {@link
 * ShardRouter}; other commands reach the service unchanged.
 *
 * <pre>{@code
 * ServiceReplica.hosting(directory, host -> Shard.around(new KeyValueService())).start();
 * }</pre>
 */
@NullMarked
public sealed class Shard
    implements Service,
        DirectQueries,
        Attesting,
        ManagedService,
        ServiceWrapper,
        ServiceWarnings,
        ServiceHealth,
        DiskReserve,
        AccessControlled {
  /** The most data that one slice may have, so that it fits a request of 1 MiB with its proof. */
  public static final int MAX_SLICE_BYTES = 768 << 10;

  private static final int SNAPSHOT_FORMAT = 0x53484401; // "SHD", version 1
  private static final int SNAPSHOT_WITH_HANDOVERS = 0x53484402;
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Partitionable service;
  private final LongSupplier nanos;
  private final Membership membership = new Membership();
  private final Ownership ownership;
  private final LoadSampler load;
  private Approvals approvals = (statement, approval) -> false;

  /** The outgoing plan and when it last advanced. Local, and read by other threads. */
  private record Progress(Move plan, int sealed, long nanos) {}

  private volatile @Nullable Progress progress;

  // Copies of the state for other threads.
  private volatile Identity identity = Identity.NONE;
  private volatile RangeMap map = RangeMap.UNKNOWN;

  Shard(Partitionable service, LongSupplier nanos) {
    this.service = service;
    this.nanos = nanos;
    ownership = new Ownership(service, membership);
    load = new LoadSampler(nanos);
  }

  /**
   * Wraps a {@link KeyValueService} or a {@link Partitionable}. The result is a {@link
   * RequestVerifier} only if the service is one.
   *
   * @throws IllegalArgumentException for any other service, and for one with a {@link Replier},
   *     direct queries or attestations, which could not follow its keys to another group
   */
  public static Shard around(Executable service) {
    String name = service.getClass().getName();
    if (service instanceof KeyValueService store) {
      return around(new KeyValuePartitions(store));
    }
    if (!(service instanceof Partitionable partitioned)) {
      throw new IllegalArgumentException(
          "a shard runs kv or a service that implements Partitionable, but " + name + " does not");
    }
    if (service instanceof Replier
        || service instanceof DirectQueries
        || service instanceof Attesting) {
      throw new IllegalArgumentException(
          name + " implements Replier, DirectQueries or Attesting, which a shard does not support");
    }
    return service instanceof RequestVerifier
        ? new Verifying(partitioned)
        : new Shard(partitioned, System::nanoTime);
  }

  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    Operation operation = Operation.of(command);
    if (operation == null) {
      return serviceNeeds(command, kind);
    }
    return switch (operation) {
      case CALL, CALL_IN_TENURE -> serviceNeeds(serviceCommand(command), kind);
      case STATUS, TENURE, HANDOVERS, ATTEST_ADOPTED, ATTEST_READY -> List.of();
      case JOIN, APPOINT, INTRODUCE, REWRITE -> List.of(); // the managers' approval decides
      case VIEWS, EXPECT, RELEASE, PLAN, SEAL, CANCEL -> List.of(Need.all(Need.WRITE));
      case FETCH, ATTEST_SEALED -> on(Need.READ, command, in -> Move.read(in).range());
      case ADOPT, DROP -> on(Need.WRITE, command, in -> Move.read(in).range());
      case BYTES -> on(Need.READ, command, KeyRange::read);
      case LOAD -> List.of(Need.all(Need.READ)); // its samples are keys
    };
  }

  private List<Need> serviceNeeds(byte[] command, CallKind kind) {
    KeyRange keys = service instanceof AccessControlled ? null : service.keysOf(command);
    return keys == null
        ? AccessControlled.of(service, command, kind)
        : List.of(
            Need.range(kind == CallKind.ORDERED ? Need.WRITE : Need.READ, keys.from(), keys.to()));
  }

  /** The right on the range with which an operation's argument begins. */
  private static List<Need> on(String right, byte[] command, Remote.Results<KeyRange> start) {
    try {
      KeyRange keys = start.read(new ByteReader(Operation.argument(command)));
      return List.of(Need.range(right, keys.from(), keys.to()));
    } catch (RefusedException malformed) {
      return List.of(Need.all(right));
    }
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return execute(command, context, true);
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return execute(command, context, false);
  }

  private byte[] execute(byte[] command, MessageContext context, boolean ordered) {
    Operation operation = Operation.of(command, context);
    if (operation == null) {
      return service.keysOf(command) == null
          ? forward(command, context, ordered)
          : ServiceWrapper.refusal(
              "this group is a shard; use the store's folder, which 'lockstep shards init' made");
    }
    byte[] argument = Operation.argument(command);
    if (operation == Operation.CALL) {
      return call(argument, context, ordered);
    }
    try {
      ByteWriter reply = new ByteWriter().u8(Wire.OK);
      ByteReader in = new ByteReader(argument);
      Wire.require(
          ordered || operation.access() == Operation.Access.READ, "the operation must be ordered");
      if (operation == Operation.CALL_IN_TENURE) {
        return callInTenure(in.i64(), Wire.last(in, Shard::bytes), context, ordered);
      } else if (operation == Operation.TENURE) {
        return tenure(Wire.last(in, KeyRange::read), context);
      } else if (operation.access() == Operation.Access.MANAGERS) {
        configure(operation, in, context);
      } else {
        Wire.require(
            operation.access() != Operation.Access.MOVER
                || context.client().equals(membership.identity().mover()),
            "this client may not move ranges; 'lockstep shards init' appoints the one that may");
        step(operation, in, reply, context);
      }
      publish();
      return reply.toByteArray();
    } catch (RefusedException e) {
      return Wire.reply(Wire.REFUSED, String.valueOf(e.getMessage()).getBytes(UTF_8));
    }
  }

  private byte[] call(byte[] command, MessageContext context, boolean ordered) {
    KeyRange keys = service.keysOf(command);
    if (keys != null) {
      Claim elsewhere = ownership.redirect(keys);
      if (elsewhere != null) {
        return Wire.reply(Wire.NOT_HERE, Wire.encode(elsewhere::writeTo));
      }
      load.record(keys.from());
    }
    return Wire.reply(Wire.OK, forward(command, context, ordered));
  }

  private byte[] callInTenure(long epoch, byte[] command, MessageContext context, boolean ordered) {
    KeyRange keys = service.keysOf(command);
    return keys == null
            || (ownership.redirect(keys) == null
                && ownership.map().claimOfStart(keys).epoch() == epoch)
        ? call(command, context, ordered)
        : new byte[] {Wire.NOT_HERE};
  }

  private byte[] tenure(KeyRange keys, MessageContext context) {
    Claim elsewhere = ownership.redirect(keys);
    if (elsewhere != null) {
      return Wire.reply(Wire.NOT_HERE, Wire.encode(elsewhere::writeTo));
    }
    ByteWriter reply = new ByteWriter().u8(Wire.OK);
    ownership.map().claimOfStart(keys).writeTo(reply);
    Wire.list(reply, ownership.handovers(keys, context), Claim::writeTo);
    return reply.toByteArray();
  }

  private byte[] forward(byte[] command, MessageContext context, boolean ordered) {
    byte[] reply =
        ordered
            ? service.executeOrdered(command, context)
            : service.executeUnordered(command, context);
    return reply == null ? new byte[0] : reply;
  }

  private void step(Operation operation, ByteReader in, ByteWriter reply, MessageContext context)
      throws RefusedException {
    long now = context.timestampMicros();
    switch (operation) {
      case STATUS -> {
        in.end();
        ownership.status().writeTo(reply);
      }
      case FETCH ->
          Wire.optional(
              reply,
              ownership.dataOf(Wire.last(in, Move::read)),
              (data, out) -> out.bytes(data.array()));
      case HANDOVERS ->
          Wire.list(
              reply, ownership.handovers(Wire.last(in, KeyRange::read), context), Claim::writeTo);
      case VIEWS -> membership.updateViews(Wire.name(in), Wire.last(in, Shard::bytes));
      case EXPECT -> ownership.expect(Move.read(in), Wire.last(in, ByteReader::i64), now);
      case RELEASE -> ownership.release(Wire.last(in, Move::read));
      case PLAN -> ownership.plan(Wire.last(in, Move::read), now);
      case SEAL ->
          Wire.optional(reply, ownership.seal(Wire.last(in, Move::read), context), Move::writeTo);
      case CANCEL -> reply.flag(ownership.cancel(Wire.last(in, Move::read)));
      case ADOPT -> {
        ownership.adopt(
            Move.read(in), in.bytes(MAX_SLICE_BYTES), Wire.last(in, Membership::readNote), context);
        reply.flag(ownership.isOverQuota());
      }
      case DROP -> ownership.drop(Move.read(in), Wire.last(in, Membership::readNote));
      default -> throw Wire.refusal("the operation is a direct query");
    }
  }

  private static byte[] bytes(ByteReader in) throws RefusedException {
    return in.bytes(Wire.ANY);
  }

  private void configure(Operation operation, ByteReader command, MessageContext context)
      throws RefusedException {
    UUID caller = context.client();
    Identity self = membership.identity();
    byte[] fields = bytes(command);
    Wire.require(
        approvals.isApproved(
            Membership.statement(operation, self.serial(), caller, fields),
            Wire.last(command, Shard::bytes)),
        "the managers' approval is not valid, or another one was used at the same time");
    Wire.require(
        self.hasJoined() != (operation == Operation.JOIN),
        self.hasJoined() ? "it belongs to a store already" : "it belongs to no store");
    ByteReader in = new ByteReader(fields);
    String generation = self.generation();
    switch (operation) {
      case JOIN -> {
        join(in, caller);
        return;
      }
      case INTRODUCE -> membership.introduce(Wire.name(in), Wire.last(in, Shard::bytes));
      case REWRITE -> {
        generation = in.string(Wire.ANY);
        ownership.rewrite(Wire.last(in, Rewrite::read), context);
      }
      default -> in.end();
    }
    UUID mover = operation == Operation.APPOINT ? caller : self.mover();
    membership.advance(self.store(), self.name(), generation, mover);
  }

  private void join(ByteReader in, UUID caller) throws RefusedException {
    long store = in.i64();
    String name = Wire.name(in);
    String generation = in.string(Wire.ANY);
    boolean isFirst = Wire.last(in, ByteReader::flag);
    Wire.require(!name.isEmpty(), "a group needs a name");
    membership.advance(store, name, generation, caller);
    if (isFirst) {
      ownership.ownEverything();
    }
  }

  @Override
  public byte @Nullable [] answer(byte[] query, MessageContext context) {
    Operation operation = Operation.of(query);
    if (operation == Operation.LOAD) {
      return Wire.encode(load::writeTo);
    }
    KeyRange range = operation == Operation.BYTES ? argumentOrNull(query, KeyRange::read) : null;
    return range == null ? null : new ByteWriter().i64(service.bytesIn(range)).toByteArray();
  }

  @Override
  public @Nullable Statement attest(byte[] query, MessageContext context) {
    Operation operation = Operation.of(query);
    if (operation == Operation.ATTEST_READY) {
      return new Statement("shards.ready", List.of("ready"));
    }
    Move slice = operation == null ? null : argumentOrNull(query, Move::read);
    if (slice == null || !membership.identity().hasJoined()) {
      return null;
    } else if (operation == Operation.ATTEST_SEALED) {
      return ownership.attestSealed(slice);
    }
    return operation == Operation.ATTEST_ADOPTED ? ownership.attestAdopted(slice) : null;
  }

  private static <T> @Nullable T argumentOrNull(byte[] query, Remote.Results<T> fields) {
    try {
      return Wire.decode(Operation.argument(query), fields);
    } catch (RefusedException malformed) {
      return null;
    }
  }

  @Override
  public Snapshot snapshot() {
    ByteWriter state = new ByteWriter();
    membership.writeTo(state);
    ownership.writeTo(state);
    int format = ownership.hasHandovers() ? SNAPSHOT_WITH_HANDOVERS : SNAPSHOT_FORMAT;
    Snapshot rest = service.snapshot();
    return new Snapshot() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        out.write(new ByteWriter().i32(format).i32(state.size()).toByteArray());
        out.write(state.toByteArray());
        rest.writeTo(out);
      }

      @Override
      public void close() {
        rest.close();
      }
    };
  }

  @Override
  public void restore(InputStream in) throws IOException {
    try {
      ByteReader header = new ByteReader(in.readNBytes(2 * Integer.BYTES));
      int format = header.i32();
      Wire.require(
          format == SNAPSHOT_FORMAT || format == SNAPSHOT_WITH_HANDOVERS, "its format is unknown");
      int length = header.i32();
      Wire.require(length >= 0, "a length is negative");
      ByteReader state = new ByteReader(in.readNBytes(length));
      service.restore(in);
      membership.restore(state);
      ownership.restore(state, format == SNAPSHOT_WITH_HANDOVERS);
      state.end();
    } catch (RefusedException e) {
      throw new IOException("This is not a snapshot of a shard: " + e.getMessage(), e);
    }
    publish();
  }

  @Override
  public void onUnverified() {
    service.onUnverified();
  }

  @Override
  public void onVerified() {
    service.onVerified();
  }

  @Override
  public void setApprovals(Approvals approvals) {
    this.approvals = approvals;
    if (service instanceof ManagedService managed) {
      managed.setApprovals(approvals);
    }
  }

  /** Ranges may leave a full disk, but none may arrive. */
  @Override
  public boolean mayUseReserve(byte[] command) {
    Operation operation = Operation.of(command);
    if (operation == null) {
      return serviceMayUseReserve(command);
    }
    return switch (operation) {
      case CALL, CALL_IN_TENURE -> serviceMayUseReserve(serviceCommand(command));
      case STATUS, FETCH, TENURE, HANDOVERS, JOIN, APPOINT, INTRODUCE, REWRITE, VIEWS -> true;
      case RELEASE, PLAN, SEAL, CANCEL, DROP -> true;
      case EXPECT, ADOPT, ATTEST_SEALED, ATTEST_ADOPTED, ATTEST_READY, LOAD, BYTES -> false;
    };
  }

  /** Of a call; empty if that is malformed. */
  private static byte[] serviceCommand(byte[] call) {
    if (Operation.of(call) == Operation.CALL) {
      return Operation.argument(call);
    }
    byte[] command =
        argumentOrNull(
            call,
            in -> {
              in.i64();
              return bytes(in);
            });
    return command == null ? new byte[0] : command;
  }

  private boolean serviceMayUseReserve(byte[] command) {
    return service instanceof DiskReserve own && own.mayUseReserve(command);
  }

  @Override
  public Executable inner() {
    return service;
  }

  private void publish() {
    identity = membership.identity();
    map = ownership.map();
    Move plan = ownership.outgoing();
    Progress last = progress;
    if (plan == null) {
      progress = null;
    } else if (last == null
        || !last.plan().equals(plan)
        || last.sealed() != ownership.sealedCount()) {
      progress = new Progress(plan, ownership.sealedCount(), nanos.getAsLong());
    }
  }

  @Override
  public List<String> warnings() {
    return service instanceof ServiceWarnings own ? own.warnings() : List.of();
  }

  @Override
  public List<ServiceCondition> conditions(ServiceHealth.Group group) {
    Identity self = identity;
    List<ServiceCondition> all = new ArrayList<>();
    if (!self.hasJoined()) {
      all.add(
          ServiceCondition.warning(
              "the group belongs to no store yet", "Add it with 'lockstep shards init'."));
    } else if (!self.generation().equals(group.notePrefix())) {
      all.add(
          ServiceCondition.degraded(
              "the shard was restored from a backup, and clients refuse it",
              "Run 'lockstep shards reconcile'."));
    } else if (map.claims().stream().anyMatch(Claim::isLost)) {
      all.add(
          ServiceCondition.degraded(
              "a range is lost, and its keys are not served",
              "'lockstep shards reconcile' names it and the choices."));
    }
    Progress last = progress;
    if (last != null && nanos.getAsLong() - last.nanos() > STALL_NANOS) {
      // No group serves the keys of a sealed slice before its target adopts it.
      all.add(
          new ServiceCondition(
              last.sealed() > 0
                  ? ServiceCondition.Severity.DEGRADED
                  : ServiceCondition.Severity.WARNING,
              "the move to group %s has stalled with %d sealed slices"
                  .formatted(last.plan().target(), last.sealed()),
              "Run 'lockstep shards resume'."));
    }
    return all;
  }

  private static final class Verifying extends Shard implements RequestVerifier {
    Verifying(Partitionable service) {
      super(service, System::nanoTime);
    }

    /** The service's verifier sees only the service's own commands. */
    @Override
    public boolean isValid(UUID client, byte[] command) {
      Operation operation = Operation.of(command);
      return (operation != null
              && operation != Operation.CALL
              && operation != Operation.CALL_IN_TENURE)
          || ((RequestVerifier) inner())
              .isValid(client, operation == null ? command : serviceCommand(command));
    }
  }
}
