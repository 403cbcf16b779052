package dev.lockstep.apps.etcd.store;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DiskReserve;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.StateSize;
import dev.lockstep.api.VersionedService;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.StoreStatus;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The replicated store. Commands and replies are the messages of {@code store.proto}. After a batch
 * with events it pushes {@link Hints} to the subscribed gateways. It takes version 2 of its rules
 * with the first batch under version 2 of the group's, when no replica of release 0.3 is left.
 */
@NullMarked
public final class EtcdService
    implements BatchExecutable,
        Recoverable,
        Replier,
        ManagedService,
        StateSize,
        ServiceWarnings,
        ServiceHealth,
        VersionedService,
        DiskReserve,
        AccessControlled {

  /** The newest version. {@link EtcdRule} says what each one changes. */
  public static final int VERSION = 3;

  /** The right to compact the history of all keys. */
  public static final String COMPACT = "compact";

  private final List<Long> restores;

  private final List<Integer> restoredVersions;

  private final Supplier<Versions> versions;
  private StoreState state;
  private Approvals approvals = (statement, approval) -> false;

  /** The first revision of a batch with events, until the first of its replies; else 0. */
  private long hintFrom;

  private volatile StoreStatus published;
  private volatile boolean ignoresRetention;
  private volatile boolean reclaims;

  /** Called by the replica. */
  public EtcdService(ServiceHost host) {
    restores = host.restores();
    restoredVersions = host.restoredVersions();
    versions = () -> host.isStoreOnDisk() ? new DiskVersions(host.store()) : new HeapVersions();
    state =
        new StoreState(
            AccessRules.initial(
                StoreParameters.check(host.parameters()),
                StoreParameters.retention(host.parameters())),
            versions.get());
    published = state.status();
  }

  @Override
  public int version() {
    return VERSION;
  }

  @Override
  public void setApprovals(Approvals given) {
    approvals = given;
  }

  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    try {
      return Needs.of(Command.parseFrom(command));
    } catch (InvalidProtocolBufferException malformed) {
      return kind.defaultNeeds();
    }
  }

  @Override
  public byte[][] executeOrdered(byte[][] commands, List<MessageContext> contexts) {
    if (ExecutionRule.ETCD_RETENTION.holdsUnder(approvals.rulesVersion())) {
      state.upgradeRules();
    }
    MessageContext first = contexts.get(0);
    state.keys.indexHeaders(EtcdRule.INDEXED_HEADERS.holdsUnder(first.serviceVersion()));
    if (EtcdRule.JUMP_AFTER_RESTORE.holdsUnder(first.serviceVersion())) {
      long count = restores.stream().filter(after -> after < first.instance()).count();
      // Clients may hold the long revisions of an earlier restore, which an older backup lacks.
      boolean isShort =
          EtcdRule.SHORT_JUMP.holdsUnder(first.serviceVersion())
              && restoredVersions.stream().limit(count).allMatch(EtcdRule.SHORT_JUMP::holdsUnder);
      state.afterRestores(count, first.timestampMicros(), isShort);
    }
    long before = state.keys.revision();
    state.beginBatch(first.timestampMicros());
    if (state.keys.isOnDisk()) {
      state.keys.prefetch(PutKey.of(commands));
    }
    byte[][] replies = new byte[commands.length][];
    long spent = 0;
    Map<UUID, Long> spentByClient = new HashMap<>();
    for (int i = 0; i < commands.length; i++) {
      UUID client = contexts.get(i).client();
      Allowance allowance = new Allowance(spent, spentByClient.getOrDefault(client, 0L));
      replies[i] = execute(commands[i], contexts.get(i), allowance);
      spent += allowance.cost();
      spentByClient.merge(client, allowance.cost(), Long::sum);
    }
    state.endBatch();
    hintFrom = state.keys.revision() != before ? before + 1 : 0;
    ignoresRetention = state.hasFirstRules() && History.isOn(state.retention());
    publish();
    return replies;
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return execute(command, context, new Allowance());
  }

  private byte[] execute(byte[] command, MessageContext context, Allowance allowance) {
    return new Execution(state, context, allowance, approvals).run(command).toByteArray();
  }

  @Override
  public byte[] reply(MessageContext context, byte[] command, byte[] result, Outbox outbox) {
    if (hintFrom != 0) {
      Hints.push(state, hintFrom, context.permissionsOrNull() != null, outbox);
      hintFrom = 0;
    }
    return result;
  }

  /** Ticks are among them, because leases expire and history is freed only with batches. */
  @Override
  public boolean mayUseReserve(byte[] command) {
    try {
      Command parsed = Command.parseFrom(command);
      return switch (parsed.getKindCase()) {
        case RANGE, TIME_TO_LIVE, LEASES, CHECK_WATCH, EVENTS, GET_POLICY -> true;
        case DELETE, COMPACT, REVOKE, KEEP_ALIVE, TICK, SET_POLICY -> true;
        case TXN -> !RequestChecks.mayPut(parsed.getTxn());
        case PUT, GRANT, IMPORT_PART, KIND_NOT_SET -> false;
      };
    } catch (InvalidProtocolBufferException malformed) {
      return false;
    }
  }

  @Override
  public Snapshot snapshot() {
    return state.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    if (state.keys.isOnDisk()) {
      // The replica has replaced their keys already, and the heap need not hold them twice.
      state.leases = new Leases();
    }
    state = StoreState.read(in, versions.get());
    publish();
  }

  private void publish() {
    published = state.status();
    reclaims = !state.hasFirstRules() && History.isOn(state.retention()) && !published.getFull();
  }

  @Override
  public long stateBytes() {
    return published.getUsedBytes();
  }

  @Override
  public OptionalLong quotaBytes() {
    return OptionalLong.of(published.getQuotaBytes());
  }

  @Override
  public boolean reclaimsSpace() {
    return reclaims;
  }

  @Override
  public String quotaRemedy() {
    return "Delete keys and compact, or see 'lockstep etcd retention' and 'lockstep etcd quota'.";
  }

  @Override
  public List<ServiceCondition> conditions(Group group) {
    StoreStatus status = published;
    if (status.getImporting()) {
      return List.of(
          ServiceCondition.degraded(
              "the store serves nothing during an import",
              "Wait for 'lockstep etcd import', or run it again if it has failed."));
    }
    return status.getFull()
        ? List.of(ServiceCondition.degraded("the store is full", quotaRemedy()))
        : List.of();
  }

  @Override
  public List<String> warnings() {
    return ignoresRetention
        ? List.of("the store's retention has no effect before 'lockstep upgrade DIR'")
        : List.of();
  }
}
